import { pagesOf } from '@tranca/client/internal'
import type { GapSeen } from '@tranca/settlement/inutnfe'
import type { Context } from '../context.ts'
import type { ScopeOptions } from './sequence-options.ts'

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
