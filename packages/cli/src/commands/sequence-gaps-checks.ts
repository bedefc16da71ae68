import { collect, pagesOf } from '@tranca/client/internal'
import type { GapSeen } from '@tranca/settlement/inutnfe'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import type { ScopeOptions } from './sequence-options.ts'

/**
 * Warns, and returns true, if the last `sequence reconcile` found differences in the company and branch of one of these
 * gaps. The cluster does not report which numbers differ, so a document may have a number of the gap. A person at a
 * terminal must agree before the export goes on.
 */
export async function checkDifferences(
  context: Context,
  name: string,
  gaps: readonly Pick<GapSeen, 'scope'>[],
): Promise<boolean> {
  const { namespace, io, out, texts } = context
  const { rows } = await context.withAdmin((admin) =>
    collect(admin, { op: 'sequence.reconciliations', namespace, prefix: name }, 'reconciliations'),
  )
  const hasDifferences = rows
    .filter((row) => row.name === name && row.differences > 0)
    .some((row) => gaps.some(({ scope }) => scope.company === row.company && scope.branch === row.branch))
  if (!hasDifferences) return false
  out.warn('gaps.documentsDiffer')
  if (io.ask !== undefined && out.form === 'table')
    await confirm(context, texts.get('gaps.exportAnyway'), false)
  return true
}

/**
 * Warns if a gap is not shown only because `--company` or `--branch` was left out. An omitted option selects the
 * counters without a company or branch, but people take it for "all".
 */
export async function warnOfOmittedScope(context: Context, name: string, given: ScopeOptions): Promise<void> {
  if (given.company !== undefined && given.branch !== undefined) return
  const { namespace, out } = context
  const matches = ({ scope }: Pick<GapSeen, 'scope'>): boolean =>
    (['company', 'branch', 'period'] as const).every((key) => (given[key] ?? scope[key]) === scope[key])
  await context.withAdmin(async (admin) => {
    for await (const { gaps, stranded = [] } of pagesOf(admin, { op: 'sequence.gaps', namespace, name })) {
      if ([...gaps, ...stranded].some(matches)) return out.warn('gaps.omittedScope', { name, namespace })
    }
  })
}
