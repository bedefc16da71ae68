import { createHash } from 'node:crypto'
import { sql } from 'kysely'
import { refusal } from './refusals.ts'
import type { Tx } from './store/store.ts'

// Checks against lost updates. A form sends back the version that it showed, so that saving it cannot undo a
// colleague's change.

/** Returns a digest that serves as the version of values without a version counter. */
export function digestOf(values: unknown): string {
  return createHash('sha256').update(JSON.stringify(values)).digest('hex').slice(0, 16)
}

/**
 * Refuses a change if the stored value is no longer the one that the caller has seen.
 *
 * @param seen the value that the caller saw, or undefined to skip the check
 * @param now the present values for the message, named as in the audit's details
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

/**
 * Makes other writers of this subject wait until the transaction ends. Row locks would not cover rows that do not exist
 * yet.
 */
export async function lockWriters(tx: Tx, subject: 'contracts' | 'desk'): Promise<void> {
  await sql`select pg_advisory_xact_lock(hashtext(${subject}))`.execute(tx)
}
