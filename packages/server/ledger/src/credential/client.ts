import { count, flag, list, ms, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'

// The stored certificates and tokens of one client name, and the rule that decides which of them are refused. The rule
// uses no clock: once a name is revoked, only the certificates and tokens that an administrator records afterwards are
// accepted.

const entryShape = record({
  serial: text,
  keyId: text,
  role: text,
  endMs: ms,
  atMs: ms,
  isRevoked: flag,
  /**
   * The number of times that an administrator has changed `isRevoked`, not counting revocations of the whole client
   * name. A restore uses it to decide which of two states of a credential is newer.
   */
  changes: count,
  /**
   * The key id of the certificate authority that signed this certificate. Absent for a token, and until a client has
   * presented the certificate.
   */
  issuer: optional(text),
})

export const clientShape = rowOf({
  /** The certificates and tokens of this client name, the oldest first. */
  entries: list(entryShape),
  /** The last revocation of the whole client name. `count` is the number of times that the name was revoked. */
  revocation: optional(record({ count, atMs: ms, by: text, reason: text })),
})

export type Entry = TypeOf<typeof entryShape>
export type ClientRow = TypeOf<typeof clientShape>

/** The fields that distinguish one certificate or token from the others with the same client name. */
export interface CredentialId {
  readonly serial: string
  /** The id of the certificate's key. Empty for a token, and if the key is not known. */
  readonly keyId: string
}

/** The limit on the certificates and tokens that are stored for one client name. */
const ENTRIES_MAX = 64

export const NEW_CLIENT: ClientRow = { entries: [] }

/**
 * Returns true if two credentials have the same serial number or the same key. A renewed certificate has a new serial
 * number but the same key, so it is accepted or revoked together with the previous one.
 */
export function isSame(one: CredentialId, other: CredentialId): boolean {
  return one.serial === other.serial || (one.keyId !== '' && one.keyId === other.keyId)
}

export function isRefused({ entries, revocation }: ClientRow, shown: CredentialId): boolean {
  const known = entries.filter((entry) => isSame(entry, shown))
  return known.length === 0 ? revocation !== undefined : known.some((entry) => entry.isRevoked)
}

export function hasRevoked({ entries, revocation }: ClientRow): boolean {
  return revocation !== undefined || entries.some((entry) => entry.isRevoked)
}

export function withState(row: ClientRow, shown: CredentialId, isRevoked: boolean): ClientRow {
  const entries = row.entries.map((entry) => {
    const changes = isSame(entry, shown) && entry.isRevoked !== isRevoked
    return changes ? { ...entry, isRevoked, changes: entry.changes + 1 } : entry
  })
  return { ...row, entries }
}

/**
 * Adds a certificate or token to a client's list, or fills in the entry that has its serial number. If the list is
 * full, one entry is dropped. The first choice is a redundant entry: a revoked one if the whole client name is revoked,
 * or a valid one if it is not. The second choice is an expired entry.
 *
 * @returns the new row, or the limit on entries if no entry can be dropped
 */
export function withEntry(row: ClientRow, shown: Omit<Entry, 'isRevoked' | 'changes'>): ClientRow | number {
  const { serial, keyId, role, endMs, atMs, issuer } = shown
  const known = row.entries.find((entry) => entry.serial === serial)
  if (known !== undefined) {
    const whole = {
      ...known,
      keyId: known.keyId || keyId,
      role: role || known.role,
      endMs: known.endMs || endMs,
      ...(issuer && { issuer }),
    }
    return { ...row, entries: row.entries.map((entry) => (entry === known ? whole : entry)) }
  }
  const added = {
    serial,
    keyId,
    role,
    endMs,
    atMs,
    isRevoked: isRefused(row, shown),
    changes: 0,
    ...(issuer && { issuer }),
  }
  if (row.entries.length < ENTRIES_MAX) return { ...row, entries: [...row.entries, added] }
  const spare =
    row.entries.find((entry) => entry.isRevoked === (row.revocation !== undefined)) ??
    row.entries.find((entry) => hasEnded(entry, atMs))
  if (spare === undefined) return ENTRIES_MAX
  return { ...row, entries: [...row.entries.filter((entry) => entry !== spare), added] }
}

export function hasEnded({ endMs }: Entry, wallMs: number): boolean {
  return endMs > 0 && endMs < wallMs
}

/**
 * Merges the credentials of one client name from two states of a cluster. The newer decision of an administrator wins.
 * If neither is newer, the revocation wins.
 */
export function merged(one: ClientRow, other: ClientRow): ClientRow {
  const [count = 0, otherCount = 0] = [one.revocation?.count, other.revocation?.count]
  if (count !== otherCount) return count > otherCount ? one : other
  const entries = new Map(one.entries.map((entry) => [entry.serial, entry]))
  for (const entry of other.entries) {
    const known = entries.get(entry.serial)
    const isLater =
      !known || entry.changes > known.changes || (entry.changes === known.changes && entry.isRevoked)
    if (isLater) entries.set(entry.serial, entry)
  }
  // Check whether the two merged copies of the cluster's state have revoked the client name at different times. A
  // credential that one copy accepts may then predate the other copy's revocation, so all credentials are revoked.
  const isForked = one.revocation?.atMs !== other.revocation?.atMs
  return {
    ...one,
    entries: [...entries.values()].map((entry) => (isForked ? { ...entry, isRevoked: true } : entry)),
  }
}
