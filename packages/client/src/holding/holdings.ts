import { delayMaxMs } from '../limits.ts'
import type { AnyRequest, RequestOf, ResultOf } from '../operations.ts'
import { type Clock, systemClock } from '../runtime/clock.ts'
import { unrefClock } from '../runtime/unref.ts'
import { type AskHeld, HeldCheck } from './held-check.ts'
import { type Granted, Holding } from './holding.ts'
import { type HeldKind, lossError, notHeldCodes } from './loss.ts'

export interface HoldingsOptions {
  readonly clock: Clock
  readonly signal: AbortSignal
  /** Returns true if the session is certain to be still alive in the cluster at this moment. */
  readonly isGuaranteed: () => boolean
  /** Asks the cluster which grants the session still holds. If this function is absent, no such check is made. */
  readonly ask?: AskHeld
}

/**
 * The time at which a request was first sent, and the value of `Holdings.epoch` at that time. That counter increases
 * whenever the session may have lost a lock or another grant.
 */
export interface FirstSent {
  readonly atMs: number
  /**
   * The value of {@link Holdings.epoch}, the counter of session resumes and loss events, when the request was first
   * sent.
   */
  readonly epoch: number
}

type OfOwner = Map<string, Set<Holding>>

/**
 * The registry of all locks, licenses and other grants that the program holds through one session. It notifies the
 * holder of a grant when that grant is lost.
 */
export class Holdings {
  readonly clock: Clock
  readonly sessionSignal: AbortSignal
  /**
   * True once the session may have requested a shared lock. Until then, all its locks are exclusive, and a release
   * request can omit the lock mode.
   */
  hasShared = false
  readonly #isGuaranteed: () => boolean
  readonly #check: HeldCheck | undefined
  /** All tracked grants, keyed first by owner, and then by the kind and key of the resource. */
  readonly #owners = new Map<string, OfOwner>()
  /**
   * The owners that held resources at the time of the previous `owner.keep` request. With that request, a program lists
   * its owners that are still alive. An owner in this set loses its resources if the next request does not list it.
   */
  #atLastKeep: ReadonlySet<OfOwner> = new Set()
  #epoch = 0
  #lastResponseFirstSent: FirstSent | undefined
  #end: { readonly error: unknown } | undefined

  constructor({ clock, signal, isGuaranteed, ask }: HoldingsOptions) {
    this.clock = clock
    this.sessionSignal = signal
    this.#isGuaranteed = isGuaranteed
    this.#check = ask && new HeldCheck(clock, ask, (holding, key) => this.#lose(holding, key, 'unknown'))
  }

  /**
   * A counter that increases each time the session resumes after a broken connection, and with each event that reports
   * a lost grant. If it has increased since a request was sent, that request's grant may have been lost before the
   * response arrived.
   */
  get epoch(): number {
    return this.#epoch
  }

  /**
   * Starts to track a new grant, and returns its state object. Call this while the response that granted it is being
   * handled, because it uses the send time that {@link done} has stored for that request.
   */
  add(granted: Granted): Holding {
    const { kind, owner, keys, isFirst, expiresInMs } = granted
    const holding = new Holding(granted, this)
    const sent = this.#lastResponseFirstSent
    for (let at = 0; at < keys.length; at++) {
      if (isFirst?.(at)) this.#loseOlder(granted, keys[at]!)
    }
    if (this.#end !== undefined) {
      holding.lose(this.#end.error)
      return holding
    }
    if (keys.length === 0) return holding
    const ofOwner: OfOwner = this.#owners.get(owner) ?? new Map()
    this.#owners.set(owner, ofOwner)
    for (const key of keys) {
      const slot = slotOf(kind, key)
      ofOwner.set(slot, (ofOwner.get(slot) ?? new Set<Holding>()).add(holding))
    }
    if (expiresInMs !== undefined) this.#expireAt(holding, (sent?.atMs ?? this.clock.now()) + expiresInMs)
    if (sent !== undefined && sent.epoch !== this.#epoch) this.#check?.add(holding)
    return holding
  }

  holdsCode(owner: string, code: string): boolean {
    return this.#of(owner, 'code', code) !== undefined
  }

  isGuaranteed(holding: Holding): boolean {
    return this.#isGuaranteed() && this.clock.now() < holding.expiresMs
  }

  remove(holding: Holding): void {
    for (const key of holding.granted.keys) this.#removeKey(holding, key)
    this.#check?.remove(holding)
  }

  /**
   * Updates the client's record of held locks and other grants after the cluster has executed a request. Also stores
   * when the request was first sent, for {@link add} to use with the grants in the response.
   */
  done(request: AnyRequest, sent?: FirstSent): void {
    if (request.op === 'owner.keep') this.#applyOwnerKeep(request.owners)
    else this.givesUp(request)
    this.#lastResponseFirstSent = sent
    if (sent?.epoch !== this.#epoch) this.#check?.answered(request)
  }

  /**
   * Marks the grants that a request ends as no longer held: a license, reserved numbers, record codes, or everything of
   * one owner. This is called when the response arrives. If the request releases grants of other async tasks (as
   * `owner.release` does), this is also called earlier, when the request is sent. The second call then covers the
   * grants that arrived in between.
   */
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

  /**
   * Handles a `lock.release` that the program has sent as a raw request. If the owner's hold count for a name has
   * dropped to zero, the lock objects for that name are marked as lost.
   */
  released({ owner, names, token }: RequestOf<'lock.release'>, { counts }: ResultOf<'lock.release'>): void {
    for (const [at, name] of names.entries()) {
      if (counts[at] !== 0) continue
      const all = [...(this.#of(owner, 'lock', name) ?? [])]
      const ofCall = all.find(({ granted }) => granted.isOfCall && granted.lockToken === token)
      for (const holding of ofCall ? [ofCall] : all.filter(({ granted }) => !granted.isOfCall))
        this.#lose(holding, name, 'ownerReleased')
    }
  }

  /**
   * Handles a request that the cluster has refused. The refusal may reveal that a license or a lock was lost, and that
   * the client missed the event for that loss.
   */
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

  /** Marks a license as lost after the cluster has revoked it. */
  revoked({ owner, reason, grant }: { owner: string; reason: string; grant?: number | undefined }): void {
    this.#epoch++
    this.#loseKey(owner, 'license', grant!, reason)
  }

  /**
   * Checks all grants with the cluster after the session has resumed on a new connection. Loss events from the time
   * without a connection are never delivered.
   *
   * @param repeated the commands that are sent again on the new connection
   */
  resumed(repeated: readonly AnyRequest[] = []): void {
    this.#epoch++
    this.#check?.postpone(repeated)
    for (const holding of this.#all()) this.#check?.add(holding)
  }

  /**
   * Moves the expiry of each reserved number earlier by `sleptMs` after this machine was suspended. The cluster's clock
   * kept running while the local clock was stopped.
   */
  slept(sleptMs: number): void {
    for (const holding of this.#all()) {
      if (holding.timer !== undefined) this.#expireAt(holding, holding.expiresMs - sleptMs)
    }
  }

  /**
   * Marks all grants as lost with the given error. It is called when the session has
   * ended, or is being closed.
   */
  end(error: unknown): void {
    if (this.#end !== undefined) return
    this.#end = { error }
    this.#check?.stop()
    const all = this.#all()
    this.#owners.clear()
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

  #applyOwnerKeep(owners: readonly string[]): void {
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

  /**
   * Marks the owner's earlier grants of a resource as lost. It is called when a new grant shows that, according to the
   * cluster, the owner did not hold the resource before. For a lock, only grants with a smaller fencing token count as
   * earlier, because responses can arrive out of order after a reconnection.
   */
  #loseOlder({ owner, kind, lockToken = Number.POSITIVE_INFINITY }: Granted, key: string | number): void {
    const some = this.#of(owner, kind, key)
    if (some === undefined) return
    for (const holding of [...some]) {
      const { isOfCall, lockToken: older = 0 } = holding.granted
      if (!isOfCall && older < lockToken) this.#lose(holding, key, 'unknown')
    }
  }

  /**
   * Marks a grant as lost because one of its keys was lost. The other names of a lock with several names stay tracked,
   * because the cluster keeps them locked until the lock is released.
   */
  #lose(holding: Holding, key: string | number, reason: string): void {
    this.#removeKey(holding, key)
    if (holding.isOpen) holding.lose(lossError(holding.granted.kind, key, reason))
  }

  #removeKey(holding: Holding, key: string | number): void {
    const { kind, owner } = holding.granted
    const ofOwner = this.#owners.get(owner)
    const slot = slotOf(kind, key)
    const some = ofOwner?.get(slot)
    this.#stopTimer(holding)
    if (ofOwner === undefined || !some?.delete(holding)) return
    if (some.size === 0) ofOwner.delete(slot)
    if (ofOwner.size === 0) this.#owners.delete(owner)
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

/**
 * Returns the registry of grants for a caller. A caller without the field `holdings` gets a simple registry that
 * receives no loss events, and only reacts to the caller's abort signal.
 */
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
    isGuaranteed: () => !signal.aborted,
  })
  ofOtherCallers.set(caller, holdings)
  if (signal.aborted) holdings.end(signal.reason)
  else signal.addEventListener('abort', () => holdings.end(signal.reason), { once: true })
  return holdings
}
