import { collect, DATABASE_BEHIND, type Database, hasLostCommits } from '@tranca/client/internal'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { inBatches, LONG_WORK } from './batches.ts'
import { confirmMissing, countOf, isInScope, missingOf, refuseTwoTables } from './missing.ts'

/** Runs `sequence databases --accept ID --nothing-lost`: frees the numbers in doubt that a changed database lacks. */
export async function returnHeld(
  context: Context,
  found: Database,
  evidence: string,
  yes: boolean | undefined,
): Promise<void> {
  const { out, texts, namespace, owner, timeoutMs: deadlineMs } = context
  const database = String(found.database)
  const ranges = missingOf([found])
  if (hasLostCommits(found)) throw usage(texts.get('databases.hasLost', { database, name: ranges[0]!.name }))
  // Read the reservation ids before asking, so that the answer cannot free a number that was reserved again since.
  const { rows } = await context.withAdmin((admin) =>
    collect(admin, { op: 'sequence.inDoubt', namespace }, 'numbers'),
  )
  const numbers = rows
    .filter(({ document }) => document === DATABASE_BEHIND)
    .filter(({ name, scope, value }) =>
      ranges.some(
        (one) => one.name === name && one.from <= value && value <= one.to && isInScope(one, scope),
      ),
    )
    .map(({ name, scope, value, id }) => ({ name, scope, value, id }))
  if (numbers.length > 0) {
    refuseTwoTables(context, found)
    const question = texts.get('databases.askNothingLost', { database, count: countOf(ranges) })
    await confirmMissing(context, ranges, question, yes)
    await context.withSession(
      (session) =>
        inBatches(numbers, (number) =>
          session.request({ op: 'sequence.rollback', owner, ...number, evidence }, { deadlineMs }),
        ),
      LONG_WORK,
    )
  }
  const count = numbers.length
  out.data({ database: found.database, count, numbers }, () => out.say('databases.returned', { count }))
}
