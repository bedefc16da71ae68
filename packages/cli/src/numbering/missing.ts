import type { Database } from '@tranca/client/internal'
import { withoutBlankEnds } from '@tranca/protocol'
import { confirm } from '../confirm.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { Output } from '../output.ts'

// A range of numbers that the cluster has issued, and that a database's table of numbers lacks.

export type Missing = Database['missing'][number] & { readonly database: number }
type Scope = Partial<Missing['scope']>

/** Returns the databases' missing numbers for one sequence and scope, or all of them if no name is given. */
export function missingOf(databases: readonly Database[], name?: string, scope: Scope = {}): Missing[] {
  return databases
    .flatMap(({ database, missing }) => missing.map((one) => ({ ...one, database })))
    .filter((one) => (name === undefined || one.name === name) && isInScope(one, scope))
}

/** Returns true if a range is in the given scope. An omitted company, branch or period matches any. */
export function isInScope({ scope }: Missing, asked: Scope): boolean {
  return (['company', 'branch', 'period'] as const).every((part) => {
    const given = asked[part]
    return given === undefined || withoutBlankEnds(given) === withoutBlankEnds(scope[part])
  })
}

export function countOf(ranges: readonly { readonly count: number }[]): number {
  return ranges.reduce((sum, { count }) => sum + count, 0)
}

export function showMissing(out: Output, ranges: readonly Missing[]): void {
  out.table(
    ['id', 'name', 'company', 'branch', 'period', 'from', 'to', 'state'],
    ranges.map(({ database, name, scope, from, to, inDoubt }) => [
      String(database),
      name,
      scope.company,
      scope.branch,
      scope.period,
      from,
      to,
      out.word(inDoubt ? 'number.inDoubt' : 'number.confirmed'),
    ]),
  )
}

/** Throws while two tables claim one database's id, because a number that one of them lacks may be in the other. */
export function refuseTwoTables({ texts }: Context, { database, twinMs }: Database): void {
  if (twinMs !== undefined) throw usage(texts.get('databases.twoTables', { database: String(database) }))
}

/** Shows the missing numbers, and asks for confirmation. Only a person can check them against the documents. */
export async function confirmMissing(
  context: Context,
  ranges: readonly Missing[],
  question: string,
  yes: boolean | undefined,
): Promise<void> {
  const { io, texts } = context
  // Print the list on stderr with the question, because standard output is for the result.
  if (yes !== true) showMissing(new Output({ ...io, stdout: io.stderr }, texts, 'table'), ranges)
  await confirm(context, question, yes)
}
