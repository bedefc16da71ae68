import { createHash } from 'node:crypto'
import { canonicalize } from '@tranca/license-key'
import { sql } from 'kysely'
import type { Db, Tx } from './store/store.ts'
import type { Tables } from './store/tables.ts'

/** One action, for the audit. */
export interface AuditEntry {
  /** The address of the person who acted, or `cluster`, `desk` or `service` for a program. */
  readonly by: string
  readonly action: string
  readonly customer?: string
  /** The installation, contract or person that the action was about. */
  readonly target?: string
  /** The details of the action. Their values may be texts, integers and booleans. */
  readonly detail?: Readonly<Record<string, unknown>>
}

type Line = Tables['audit']

/** The arbitrary id of the advisory lock that a writer of the audit holds until its transaction ends. */
const AUDIT_LOCK = 7_301

/**
 * Writes a line of the audit. Each line holds the hash of the one before: a line that is changed, taken out or put in later
 * is found by `checkAudit`.
 */
export async function record(tx: Tx, entry: AuditEntry, nowMs: number): Promise<void> {
  await sql`select pg_advisory_xact_lock(${AUDIT_LOCK})`.execute(tx)
  const last = await tx
    .selectFrom('audit')
    .select(['seq', 'hash'])
    .orderBy('seq', 'desc')
    .limit(1)
    .executeTakeFirst()
  const line = {
    seq: (last?.seq ?? 0) + 1,
    atMs: nowMs,
    doneBy: entry.by,
    action: entry.action,
    customer: entry.customer ?? '',
    target: entry.target ?? '',
    detail: canonicalize(written(entry.detail ?? {})),
  }
  await tx
    .insertInto('audit')
    .values({ ...line, hash: hashOf(line, last?.hash ?? '') })
    .execute()
}

export interface AuditCheck {
  readonly isWhole: boolean
  readonly lines: number
  /** The first line that is not as it was written. */
  readonly brokenAt?: number
}

const CHUNK = 1_000

/** Reads all lines and compares their hashes. */
export async function checkAudit(db: Db): Promise<AuditCheck> {
  let before = ''
  let seq = 0
  for (;;) {
    const lines = await db
      .selectFrom('audit')
      .selectAll()
      .where('seq', '>', seq)
      .orderBy('seq')
      .limit(CHUNK)
      .execute()
    for (const line of lines) {
      if (line.seq !== seq + 1 || line.hash !== hashOf(line, before)) {
        return { isWhole: false, lines: seq, brokenAt: seq + 1 }
      }
      before = line.hash
      seq = line.seq
    }
    if (lines.length < CHUNK) return { isWhole: true, lines: seq }
  }
}

function hashOf(
  { seq, atMs, doneBy, action, customer, target, detail }: Omit<Line, 'hash'>,
  before: string,
): string {
  const text = JSON.stringify([before, seq, atMs, doneBy, action, customer, target, detail])
  return createHash('sha256').update(text).digest('hex')
}

/** Prepares a value for canonical JSON, which allows no `undefined` and only one Unicode form of each letter. */
function written(value: unknown): unknown {
  if (typeof value === 'string') return value.normalize('NFC').replace(/\p{Surrogate}/gu, '\uFFFD')
  if (Array.isArray(value)) return value.map(written)
  if (typeof value !== 'object' || value === null) return value
  const members = Object.entries(value).filter(([, member]) => member !== undefined && member !== null)
  return Object.fromEntries(members.map(([name, member]) => [name, written(member)]))
}
