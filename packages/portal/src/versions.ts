import { createHash } from 'node:crypto'
import { sql } from 'kysely'
import { refusal } from './refusals.ts'
import type { Tx } from './store/store.ts'

// A form names what it has shown, so that its save does not undo the change of a colleague.

/** The version of values that have no counter. */
export function digestOf(values: unknown): string {
  return createHash('sha256').update(JSON.stringify(values)).digest('hex').slice(0, 16)
}

/**
 * @param seen undefined: the caller writes over whatever is there
 * @param now what is there now, for people; its names are those of the audit's details
 * @throws HttpError `changedMeanwhile`
 */
export function mustBeAsSeen<T extends string | number>(
  what: string,
  field: 'version' | 'seen',
  seen: T | undefined,
  present: T,
  now: Readonly<Record<string, string | number | undefined>> = {},
): void {
  if (seen === undefined || seen === present) return
  const facts = Object.entries(now).filter(([, value]) => value !== undefined)
  const detail = { field, value: String(seen), expected: String(present), now: Object.fromEntries(facts) }
  const shown = facts.length === 0 ? '' : `; now ${facts.map((fact) => fact.join(' ')).join(', ')}`
  throw refusal('changedMeanwhile', `somebody has changed ${what} meanwhile${shown}`, detail)
}

/** Until the transaction ends, other writers of this subject wait. A row that does not exist yet cannot be locked. */
export async function lockWriters(tx: Tx, subject: 'contracts' | 'desk'): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext(${subject}))`.execute(tx)
}
