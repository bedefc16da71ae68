/**
 * The kinds of data with which a namespace's memory use can grow. Each kind is limited separately, so the other kinds
 * keep working when one is refused.
 */
export const kinds = [
  'sessions',
  'requests',
  'licenses',
  'locks',
  'codes',
  'semaphores',
  'sequences',
  'counters',
  'numbers',
  'gaps',
  'reports',
  'checks',
] as const
export type Kind = (typeof kinds)[number]
/**
 * The kind of data that a request would add to a namespace. `periods` is the next period of a counter already in use.
 * That is normal work, so a memory limit on `counters` does not refuse it.
 */
export type Growth = Kind | 'periods'

/**
 * The estimated heap bytes of one row of each type, not counting its names. The estimates decide which requests are
 * refused, so they must not change within a feature level. `test/capacity-heap.test.ts` compares them with a real heap.
 */
export const rowBytes = {
  namespace: 1_500,
  session: 1_800,
  answer: 400,
  /** The estimated bytes for each additional number in a stored response. */
  answered: 100,
  /**
   * The estimated bytes for each lock in a request for many locks, while the request waits or its response is stored.
   */
  line: 8,
  waiter: 600,
  /**
   * A waiting lock request lists the names of the locks that its caller already holds. This is the estimated memory for
   * each such name, in bytes, without the name's text.
   */
  heldName: 60,
  claim: 500,
  /** The estimated bytes for each token in the proofs and hints of a waiting lock request. */
  namedToken: 250,
  /** The estimated bytes of the index of one call's locks. */
  call: 250,
  holding: 350,
  /**
   * The estimated bytes of a reserved number. A reservation may become a number in doubt (one that may or may not have
   * been used), so this estimate must not be smaller than `doubt`.
   */
  reservation: 550,
  grant: 1_200,
  lock: 250,
  code: 50,
  semaphore: 250,
  sequence: 650,
  counter: 650,
  freeBlock: 800,
  freeRange: 80,
  doubt: 400,
  suspects: 400,
  suspect: 150,
  gap: 650,
  report: 350,
  authorization: 1_500,
  claims: 600,
  closure: 350,
  database: 2_500,
  confirmed: 1_500,
} as const

/** The estimated heap bytes of one character in a string, which takes up to two bytes. */
export const CHARACTER_BYTES = 2

/** The memory totals and the map of all namespaces, which each `Namespace` updates when its rows change. */
export interface Totals {
  usedBytes: number
  reportedBytes: number
  readonly byName: Map<string, Namespace>
}

/**
 * The rows of one namespace, and an estimate of their memory. The object exists only while the namespace has rows, and
 * is not itself stored in checkpoints.
 */
export class Namespace {
  readonly name: string
  /** The rows that this namespace has in each `NamespaceTable`, indexed by the table's number. */
  readonly parts: unknown[] = []
  readonly bytes = Object.fromEntries(kinds.map((kind) => [kind, 0])) as Record<Kind, number>
  totalBytes = 0
  /**
   * The additional bytes of stored responses and owner leases that memory reports include, beyond the fixed estimates.
   * No command's result depends on this value, so any release may compute it differently.
   */
  reportedBytes = 0
  sessionCount = 0
  /**
   * The number of sessions that exist only to hold a lock or licenses for a fixed time (a lock lease, or seats),
   * independently of any process. They are included in `sessionCount`.
   */
  leaseCount = 0
  /**
   * The number of open number reservations in this namespace that are bound to an application's database. That database
   * records in its table `tranca_numbers` whether the number was used.
   */
  boundCount = 0
  readonly #totals: Totals

  constructor(name: string, totals: Totals) {
    this.name = name
    this.#totals = totals
    totals.usedBytes += rowBytes.namespace
  }

  report(bytes: number): void {
    this.reportedBytes += bytes
    this.#totals.reportedBytes += bytes
  }

  /**
   * Returns the estimated bytes of one kind of data in this namespace, for the leader's memory limits and for reports
   * to administrators.
   */
  sizeOf(kind: Kind): number {
    return this.bytes[kind] + (kind === 'requests' ? this.reportedBytes : 0)
  }

  /**
   * Adds the bytes of a row to the namespace's memory estimate, and removes the namespace when the estimate reaches
   * zero.
   *
   * @param bytes negative when a row is removed. The amount must then equal the one charged when the row was added.
   */
  charge(kind: Kind, bytes: number): void {
    this.bytes[kind] += bytes
    this.totalBytes += bytes
    this.#totals.usedBytes += bytes
    if (this.totalBytes > 0) return
    this.#totals.byName.delete(this.name)
    this.#totals.usedBytes -= rowBytes.namespace
  }
}
