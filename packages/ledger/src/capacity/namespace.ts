/** What a namespace can have more and more of. Each kind is refused by itself, so the others go on. */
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
/** The next period of a counter in use is work, so a limit of `counters` does not refuse it. */
export type Growth = Kind | 'periods'

/**
 * Estimates of the heap that one row takes, without its names. They decide results, so they are frozen with their feature level.
 * `test/capacity-heap.test.ts` compares them with a real heap.
 */
export const rowBytes = {
  namespace: 1_500,
  session: 1_800,
  answer: 400,
  /** Each further number in an answer. */
  answered: 100,
  /** Each line of a long request for locks, in its answer or while it waits. */
  line: 8,
  waiter: 600,
  claim: 500,
  holding: 350,
  /** A reservation counts at least as much as the doubt that it may become. */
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

/** A character takes up to two bytes. */
export const CHARACTER_BYTES = 2

/** What the index needs of all namespaces together. */
export interface Totals {
  usedBytes: number
  reportedBytes: number
  readonly byName: Map<string, Namespace>
}

/** The rows of one namespace, and the memory that they take. It exists while it has any. Nothing of it is stored. */
export class Namespace {
  readonly name: string
  /** Its part of each `NamespaceTable`, by the number of that table. */
  readonly parts: unknown[] = []
  readonly bytes = Object.fromEntries(kinds.map((kind) => [kind, 0])) as Record<Kind, number>
  totalBytes = 0
  /** What answers and leases take beyond their charge. It decides no result, so any release may count it in another way. */
  reportedBytes = 0
  sessionCount = 0
  /** Reservations that a database records. */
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

  /** For the leader and for people. */
  sizeOf(kind: Kind): number {
    return this.bytes[kind] + (kind === 'requests' ? this.reportedBytes : 0)
  }

  /** @param bytes below zero when a row goes; it must then be as large as when the row came */
  charge(kind: Kind, bytes: number): void {
    this.bytes[kind] += bytes
    this.totalBytes += bytes
    this.#totals.usedBytes += bytes
    if (this.totalBytes > 0) return
    this.#totals.byName.delete(this.name)
    this.#totals.usedBytes -= rowBytes.namespace
  }
}
