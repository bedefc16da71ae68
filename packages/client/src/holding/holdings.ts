import { type Clock, systemClock } from '../clock.ts'
import { defaultLimits, delayMaxMs } from '../limits.ts'
import type { AnyRequest, RequestOf, ResultOf } from '../operations.ts'
import { unrefClock } from '../unref.ts'
import { type AskHeld, HeldCheck } from './held-check.ts'
import { type Granted, Holding } from './holding.ts'
import { LockQueue } from './lock-queue.ts'
import { type HeldKind, lossError, notHeldCodes } from './loss.ts'

export interface HoldingsOptions {
  readonly clock: Clock
  readonly signal: AbortSignal
  /** Calls that may wait for other tasks of their own owner. */
  readonly queuedMax: number
  /** Whether the session is guaranteed now. */
  readonly isGuaranteed: () => boolean
  /** Absent: the cluster cannot be asked. */
  readonly ask?: AskHeld
}

/** A request as it was when it left for the first time. */
export interface FirstSent {
  readonly atMs: number
  /** See {@link Holdings.epoch}. */
  readonly epoch: number
}

type OfOwner = Map<string, Set<Holding>>

/** Everything that the program holds through one session, so that each loss reaches its holder. */
export class Holdings {
  readonly clock: Clock
  readonly sessionSignal: AbortSignal
  readonly lockQueue: LockQueue
  /** A shared lock may have been asked for. Until then all grants are exclusive, and a release need not name its mode. */
  hasShared = false
  readonly #isGuaranteed: () => boolean
  readonly #check: HeldCheck | undefined
  /** By owner, then by kind and key. */
  readonly #owners = new Map<string, OfOwner>()
  /** By owner: see {@link Granted.isPlain}. */
  readonly #plainLocks = new Map<string, Set<Holding>>()
  /** By token, because an older member names only that in the event of a revoked license. */
  readonly #licenses = new Map<number, Set<Holding>>()
  /** The owners that held something at the last `owner.keep`: the next one releases them unless it names them. */
  #atLastKeep: ReadonlySet<OfOwner> = new Set()
  #epoch = 0
  #answered: FirstSent | undefined
  #end: { readonly error: unknown } | undefined

  constructor({ clock, signal, queuedMax, isGuaranteed, ask }: HoldingsOptions) {
    this.clock = clock
    this.sessionSignal = signal
    this.#isGuaranteed = isGuaranteed
    this.lockQueue = new LockQueue(queuedMax, (owner, name) => {
      // A lock that is held alone is the oldest of its name.
      const [oldest] = this.#of(owner, 'lock', name) ?? []
      return oldest?.granted
    })
    this.#check = ask && new HeldCheck(clock, ask, (holding, key) => this.#lose(holding, key, 'unknown'))
  }

  /**
   * Grows with each resume and each event of a loss. If it has grown since a request left, the grant may have ended before its
   * answer came.
   */
  get epoch(): number {
    return this.#epoch
  }

  /** Call it while the answer is handled: see {@link done}. */
  add(granted: Granted): Holding {
    const { kind, owner, keys, token, isFirst, expiresInMs } = granted
    const holding = new Holding(granted, this)
    const sent = this.#answered
    for (let at = 0; at < keys.length; at++) {
      if (isFirst?.(at)) this.#loseOlder(granted, keys[at]!)
    }
    if (this.#end !== undefined) {
      holding.lose(this.#end.error)
      return holding
    }
    const ofOwner: OfOwner = this.#owners.get(owner) ?? new Map()
    this.#owners.set(owner, ofOwner)
    for (const key of keys) {
      const slot = slotOf(kind, key)
      ofOwner.set(slot, (ofOwner.get(slot) ?? new Set<Holding>()).add(holding))
    }
    if (granted.isPlain)
      this.#plainLocks.set(owner, (this.#plainLocks.get(owner) ?? new Set<Holding>()).add(holding))
    if (token !== undefined)
      this.#licenses.set(token, (this.#licenses.get(token) ?? new Set<Holding>()).add(holding))
    if (expiresInMs !== undefined) this.#expireAt(holding, (sent?.atMs ?? this.clock.now()) + expiresInMs)
    if (sent !== undefined && sent.epoch !== this.#epoch) this.#check?.add(holding)
    return holding
  }

  holdsPlainLock(owner: string): boolean {
    return this.#plainLocks.has(owner)
  }

  holdsCode(owner: string, code: string): boolean {
    return this.#of(owner, 'code', code) !== undefined
  }

  isGuaranteed(holding: Holding): boolean {
    return this.#isGuaranteed() && this.clock.now() < holding.expiresMs
  }

  remove(holding: Holding): void {
    for (const key of holding.granted.keys) this.#removeKey(holding, key)
    if (holding.granted.isPlain) this.#removePlain(holding)
    this.#check?.remove(holding)
  }

  /** The cluster has done a request. Grants that are added next come from it. */
  done(request: AnyRequest, sent?: FirstSent): void {
    if (request.op === 'owner.keep') this.#kept(request.owners)
    else this.givesUp(request)
    this.#answered = sent
    if (sent?.epoch !== this.#epoch) this.#check?.answered(request)
  }

  /** What the request gives up is held no more: when it leaves, and again at its answer for what was granted in between. */
  givesUp(request: AnyRequest): void {
    switch (request.op) {
      case 'owner.release':
        return this.#loseOwner(request.owner)
      case 'code.releaseAll':
        return this.#loseOwner(request.owner, 'code')
      case 'code.release':
        return this.#loseKey(request.owner, 'code', request.code, 'ownerReleased')
      case 'license.checkin':
        return this.#giveBack(request.owner, 'license', request.grant)
      case 'sequence.confirm':
      case 'sequence.link':
      case 'sequence.rollback':
        return this.#giveBack(request.owner, 'reservation', request.id ?? 0)
      case 'sequence.settle':
        for (const { id } of request.numbers) this.#giveBack(request.owner, 'reservation', id)
        return
      default:
    }
  }

  /** The program has released locks by a plain request. Their objects end with the last count. */
  released({ owner, names }: RequestOf<'lock.release'>, { counts }: ResultOf<'lock.release'>): void {
    for (const [at, name] of names.entries()) {
      if (counts[at] === 0) this.#loseKey(owner, 'lock', name, 'ownerReleased')
    }
  }

  /** A refusal may show that something has ended, and that its event was missed. */
  refused(request: AnyRequest, cause: string): void {
    this.#check?.answered(request)
    if (cause === notHeldCodes.license && 'owner' in request && 'grant' in request) {
      this.#loseKey(request.owner, 'license', request.grant, 'unknown')
    } else if (cause === notHeldCodes.lock && request.op === 'lock.downgrade') {
      for (const name of request.names) {
        for (const holding of this.#of(request.owner, 'lock', name) ?? []) this.#check?.add(holding)
      }
    }
  }

  taken({ kind, name, owner }: { kind: string; name: string; owner: string }): void {
    this.#epoch++
    this.#loseKey(owner, kind as HeldKind, name, 'forced')
  }

  /** The licenses of a bundle share a token. An older member does not say which of them is meant. */
  revoked(event: { owner: string; token: number; reason: string; grant?: number | undefined }): void {
    const { owner, token, reason, grant } = event
    this.#epoch++
    for (const holding of [...(this.#licenses.get(token) ?? [])]) {
      const key = holding.granted.keys[0]!
      if (holding.granted.owner === owner && key === (grant ?? key)) this.#lose(holding, key, reason)
    }
  }

  /**
   * Events that were due while there was no connection never come.
   *
   * @param repeated the commands that are sent again
   */
  resumed(repeated: readonly AnyRequest[] = []): void {
    this.#epoch++
    this.#check?.postpone(repeated)
    for (const holding of this.#all()) this.#check?.add(holding)
  }

  /** The cluster's time has gone on while this machine's stood still. */
  slept(sleptMs: number): void {
    for (const holding of this.#all()) {
      if (holding.timer !== undefined) this.#expireAt(holding, holding.expiresMs - sleptMs)
    }
  }

  /** The session has ended, or is being closed. */
  end(error: unknown): void {
    if (this.#end !== undefined) return
    this.#end = { error }
    this.#check?.stop()
    this.lockQueue.end(error)
    const all = this.#all()
    this.#owners.clear()
    this.#licenses.clear()
    for (const holding of all) this.#stopTimer(holding)
    for (const holding of all) holding.lose(error)
  }

  #of(owner: string, kind: HeldKind, key: string | number): Set<Holding> | undefined {
    return this.#owners.get(owner)?.get(slotOf(kind, key))
  }

  #all(owner?: string): Set<Holding> {
    const all = new Set<Holding>()
    for (const ofOwner of owner === undefined ? this.#owners.values() : [this.#owners.get(owner)]) {
      for (const some of ofOwner?.values() ?? []) for (const holding of some) all.add(holding)
    }
    return all
  }

  #kept(owners: readonly string[]): void {
    const alive = new Set(owners)
    for (const [owner, ofOwner] of [...this.#owners]) {
      if (!alive.has(owner) && this.#atLastKeep.has(ofOwner)) this.#loseOwner(owner)
    }
    this.#atLastKeep = new Set(this.#owners.values())
  }

  #giveBack(owner: string, kind: HeldKind, key: number): void {
    for (const holding of this.#of(owner, kind, key) ?? []) holding.giveBack()
  }

  #loseOwner(owner: string, only?: HeldKind): void {
    if (only === undefined) this.#plainLocks.delete(owner)
    for (const holding of this.#all(owner)) {
      const { kind, keys } = holding.granted
      if (only !== undefined && kind !== only) continue
      for (const key of keys) this.#lose(holding, key, 'ownerReleased')
    }
  }

  #loseKey(owner: string, kind: HeldKind, key: string | number, reason: string): void {
    const some = this.#of(owner, kind, key)
    if (some !== undefined) for (const holding of [...some]) this.#lose(holding, key, reason)
  }

  /** After a resume, the answer of a later grant of a lock can come before that of the first. Only an older token proves a loss. */
  #loseOlder({ owner, kind, lockToken = Number.POSITIVE_INFINITY }: Granted, key: string | number): void {
    const some = this.#of(owner, kind, key)
    if (some === undefined) return
    for (const holding of [...some]) {
      if ((holding.granted.lockToken ?? 0) < lockToken) this.#lose(holding, key, 'unknown')
    }
  }

  /** The other names of a lock stay in the table: the cluster has them until the lock is released. */
  #lose(holding: Holding, key: string | number, reason: string): void {
    this.#removeKey(holding, key)
    const { kind, keys, isPlain } = holding.granted
    if (isPlain && keys.length === 1) this.#removePlain(holding)
    if (holding.isOpen) holding.lose(lossError(kind, key, reason))
  }

  #removePlain(holding: Holding): void {
    const { owner } = holding.granted
    const plain = this.#plainLocks.get(owner)
    if (plain?.delete(holding) && plain.size === 0) this.#plainLocks.delete(owner)
  }

  #removeKey(holding: Holding, key: string | number): void {
    const { kind, owner, token = 0 } = holding.granted
    const ofToken = this.#licenses.get(token)
    if (ofToken?.delete(holding) && ofToken.size === 0) this.#licenses.delete(token)
    const ofOwner = this.#owners.get(owner)
    const slot = slotOf(kind, key)
    const some = ofOwner?.get(slot)
    this.#stopTimer(holding)
    if (ofOwner === undefined || !some?.delete(holding) || some.size > 0) return
    ofOwner.delete(slot)
    if (ofOwner.size === 0) this.#owners.delete(owner)
    if (kind === 'lock') this.lockQueue.freed(owner, key as string)
  }

  #expireAt(holding: Holding, expiresMs: number): void {
    this.#stopTimer(holding)
    holding.expiresMs = expiresMs
    holding.timer = this.clock.setTimer(
      () => this.#lose(holding, holding.granted.keys[0]!, 'expired'),
      Math.min(delayMaxMs, Math.max(0, expiresMs - this.clock.now())),
    )
  }

  #stopTimer(holding: Holding): void {
    if (holding.timer !== undefined) this.clock.clearTimer(holding.timer)
    holding.timer = undefined
  }
}

function slotOf(kind: HeldKind, key: string | number): string {
  return `${kind} ${key}`
}

const ofOtherCallers = new WeakMap<object, Holdings>()

/** A caller that is no `Session` gets a table that hears only of its end. */
export function holdingsOf(caller: {
  readonly signal: AbortSignal
  readonly holdings?: Holdings | undefined
}): Holdings {
  const known = caller.holdings ?? ofOtherCallers.get(caller)
  if (known !== undefined) return known
  const { signal = new AbortController().signal } = caller
  const holdings = new Holdings({
    clock: unrefClock(systemClock),
    signal,
    queuedMax: defaultLimits.outstandingMax,
    isGuaranteed: () => !signal.aborted,
  })
  ofOtherCallers.set(caller, holdings)
  if (signal.aborted) holdings.end(signal.reason)
  else signal.addEventListener('abort', () => holdings.end(signal.reason), { once: true })
  return holdings
}
