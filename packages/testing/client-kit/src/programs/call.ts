import { namesOf, type OwnerName, type Take, type Want } from './program.ts'

/**
 * One request to take something, and then its handle.
 *
 * The model counts time in rounds. A round ends when the program has come to rest. Within a round, things may happen in any order.
 */
export class Call {
  readonly id: number
  readonly owner: OwnerName
  readonly task: string
  readonly want: Want
  readonly waitMs: number
  readonly isBlock: boolean
  readonly isBundle: boolean
  /** What it competes for. */
  readonly keys: ReadonlySet<string>
  readonly began: number
  readonly beganMs: number
  /** The round of its answer. */
  answered = Number.POSITIVE_INFINITY
  /** The last round in which it may hold or wait. A call whose caller has left may do so at any later time. */
  over = Number.POSITIVE_INFINITY
  state: 'asking' | 'granted' | 'released' | 'failed' = 'asking'
  isCanceled = false
  /** It had a reason to wait at the end of some round. */
  hasWaited = false
  /** It was granted before something that ends it, such as the release of its owner. */
  mustBeLost = false
  /** The error codes that such an event explains. If there is one, only the handle can say whether it is held. */
  readonly excuses = new Set<string>()
  /** The round of its first downgrade. */
  downgraded = Number.POSITIVE_INFINITY
  /** The enclosing blocks that the client names as proofs, because they run in the same task. */
  proofs: readonly Call[] = []
  token = 0
  /** Of a number. */
  value = ''
  confirms: boolean | undefined

  constructor(id: number, take: Take, task: string, round: number, nowMs: number) {
    const { want } = take
    this.id = id
    this.owner = take.owner
    this.task = task
    this.want = want
    this.waitMs = take.waitMs
    this.isBlock = take.block
    this.isBundle = take.bundle
    this.keys = new Set(
      want.kind === 'lock' ? namesOf(want) : [want.kind === 'code' ? `code ${want.name}` : want.kind],
    )
    this.began = round
    this.beganMs = nowMs
  }

  get name(): string {
    return `h${this.id}`
  }

  /** Nothing but its own release can have ended it, and that has not begun. */
  get isCertain(): boolean {
    return this.state === 'granted' && this.excuses.size === 0
  }

  /** A lock that this call holds itself. Everything else is held by the owner. */
  get isOwnHolder(): boolean {
    return this.want.kind === 'lock' && !this.want.reentrant
  }

  get asksExclusive(): boolean {
    return this.want.kind === 'lock' && this.want.mode === 'exclusive'
  }

  /** It asked for an exclusive lock, and no downgrade has begun. */
  get isExclusive(): boolean {
    return this.asksExclusive && this.downgraded === Number.POSITIVE_INFINITY
  }

  hasHolderOf(other: Call): boolean {
    return this.owner === other.owner && !this.isOwnHolder && !other.isOwnHolder
  }

  /** The keys that both want. */
  common(other: Call): string[] {
    return [...this.keys].filter((key) => other.keys.has(key))
  }
}

export function permitsOf(calls: readonly Call[]): number {
  return calls.reduce((sum, { want }) => sum + (want.kind === 'permits' ? want.count : 0), 0)
}

export function unitsOf(calls: readonly Call[]): number {
  const byUser = new Map<string, number>()
  for (const { want } of calls) {
    if (want.kind === 'license') byUser.set(want.user, Math.max(want.units, byUser.get(want.user) ?? 0))
  }
  return [...byUser.values()].reduce((sum, units) => sum + units, 0)
}
