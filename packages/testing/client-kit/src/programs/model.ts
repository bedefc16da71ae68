import { type Call, permitsOf, unitsOf } from './call.ts'
import { isDetectable, mayBeInCycle } from './deadlock.ts'
import { permitsTotal, roundingMs, unitsTotal } from './program.ts'
import { fact, type View } from './view.ts'

/**
 * The codes with which a handle says that it was lost before its release. `notReserved`: another has confirmed its number
 * since. `inDoubt`: the number has outlived its session, so its rollback needs evidence.
 */
export const lossCodes = ['notHolder', 'unknownGrant', 'reservationLost', 'notReserved', 'inDoubt']

/** Something that may take things away, or end waits, until the round is over. */
interface Disturbance {
  readonly hits: (call: Call) => boolean
  readonly codes: readonly string[]
}

/**
 * Checks the results of a generated program against docs/lock-rules.md, docs/number-rules.md and docs/cluster-rules.md.
 * It does not predict results. Each check returns a complaint if the rules cannot explain a result, or else undefined.
 */
export class Model {
  readonly calls: Call[] = []
  round = 0
  #disturbances: Disturbance[] = []
  readonly #confirmed = new Map<string, Call>()
  readonly #issued = new Set<string>()
  readonly #followsHints: boolean

  /** @param followsHints the program may last until a cycle that rests on a hint is refused */
  constructor(followsHints: boolean) {
    this.#followsHints = followsHints
  }

  get asking(): Call[] {
    return this.calls.filter(({ state }) => state === 'asking')
  }

  /** Those that the program has not released, and that were not lost before this round. */
  get live(): Call[] {
    return this.calls.filter(({ state, over }) => state === 'granted' && over >= this.round)
  }

  began(call: Call): void {
    this.calls.push(call)
    for (const { hits, codes } of this.#disturbances)
      if (hits(call)) for (const code of codes) call.excuses.add(code)
  }

  /** @param isSure what is granted by now is certainly lost */
  disturb(hits: Disturbance['hits'], codes: readonly string[], isSure = true): void {
    this.#disturbances.push({ hits, codes })
    for (const call of this.calls.filter(hits)) {
      for (const code of codes) call.excuses.add(code)
      if (isSure && call.state === 'granted') call.mustBeLost = true
    }
  }

  granted(call: Call, token: number, value: string): string | undefined {
    const certain = this.calls.filter(({ isCertain }) => isCertain)
    Object.assign(call, { state: 'granted', answered: this.round, token, value })
    if (!call.isCertain) return undefined
    if (permitsOf([...certain, call]) > permitsTotal) return 'more permits are held than the semaphore has'
    if (unitsOf([...certain, call]) > unitsTotal) return 'more units are held than the key allows'
    if (this.#confirmed.has(value)) return `the number ${value} was confirmed before`
    const rival = certain.find((other) => excludes(other, call))
    if (rival !== undefined) return `${call.name} was granted while ${rival.name} is held`
    return call.want.kind === 'lock' ? this.#judgeToken(call) : undefined
  }

  failed(call: Call, code: string, nowMs: number): string | undefined {
    const isExplained =
      call.excuses.has(code) || isErrorOfProof(call, code) || this.#explains(call, code, nowMs)
    Object.assign(call, { state: 'failed', answered: this.round })
    return isExplained ? undefined : `nothing explains the error ${code} of ${call.name}`
  }

  confirmed(handle: Call): string | undefined {
    const first = this.#confirmed.getOrInsert(handle.value, handle)
    return first === handle ? undefined : `the number ${handle.value} was confirmed twice`
  }

  /** A number of the fast sequence. */
  issued(value: string): string | undefined {
    if (this.#issued.has(value)) return `the number ${value} was issued twice`
    this.#issued.add(value)
    return undefined
  }

  /**
   * Whether the program is at rest. If so, the round ends.
   *
   * @param held the handles that say that they are held
   * @param isStuck no task can go on unless a call ends
   */
  rest(view: View, held: readonly Call[], nowMs: number, isStuck: boolean): string | undefined {
    const waiting = this.#rightlyWaiting(held, nowMs)
    const idle = this.asking.find((call) => !waiting.has(call))
    const complaint =
      this.#judgeHandles(held) ??
      judgeFacts(view, held) ??
      judgeModes(view, held) ??
      this.#judgeLeftovers(view) ??
      (idle && `${idle.name} waits without a reason`) ??
      (isStuck && waiting.size > 0 && isDetectable([...waiting], held, this.#followsHints)
        ? 'a deadlock is not refused'
        : undefined)
    if (complaint !== undefined) return complaint
    for (const call of this.calls) {
      if (waiting.has(call)) call.hasWaited = true
      else if (!held.includes(call) && !(call.state === 'failed' && call.isCanceled))
        call.over = Math.min(call.over, this.round)
    }
    this.round++
    this.#disturbances = []
    return undefined
  }

  /** The other calls that want some of the same, and that may have held or waited since this one began. */
  #rivals(call: Call): Call[] {
    return this.calls.filter(
      (other) => other !== call && other.over >= call.began && other.common(call).length > 0,
    )
  }

  #judgeToken(call: Call): string | undefined {
    const own = this.#rivals(call).filter((other) => other.hasHolderOf(call))
    if ([...call.keys].some((name) => !own.some(({ keys }) => keys.has(name)))) {
      const later = this.calls.find(
        (other) => other.want.kind === 'lock' && other.answered < call.began && other.token >= call.token,
      )
      return later && `the token of ${call.name} is not larger than that of ${later.name}`
    }
    const [first, ...others] = this.calls.filter(
      (other) => other !== call && other.hasHolderOf(call) && other.common(call).length > 0,
    )
    const isAgain =
      first?.isCertain &&
      others.length === 0 &&
      first.isExclusive === first.asksExclusive &&
      first.keys.size === call.keys.size
    if (!isAgain || first.asksExclusive !== call.asksExclusive || first.token === call.token) return undefined
    return `${call.name} takes the lock of ${first.name} again, and has another token`
  }

  #explains(call: Call, code: string, nowMs: number): boolean {
    const { want, waitMs } = call
    const busy = { lock: 'held', code: 'codeHeld', permits: 'noPermits', license: 'exhausted', number: '' }[
      want.kind
    ]
    switch (code) {
      case 'canceled':
        return call.isCanceled
      case 'invalid':
      case 'malformed':
        return call.keys.size === 0
      case 'permitsExceedTotal':
        return permitsOf([call]) > permitsTotal
      case 'timeout':
        return (
          waitMs > 0 &&
          nowMs - call.beganMs >= waitMs - roundingMs &&
          (call.hasWaited || this.#isContested(call))
        )
      case 'deadlock':
        return waitMs !== 0 && mayBeInCycle(call, this.calls, nowMs)
      case 'upgrade':
        return this.#upgrades(call).some((name) =>
          this.#rivals(call).some((other) => !other.hasHolderOf(call) && other.keys.has(name)),
        )
      default:
        // An upgrade never waits, also not for the other names of its list.
        return (
          code === busy &&
          (waitMs === 0 || this.#upgrades(call).length > 0) &&
          (call.hasWaited || this.#isContested(call))
        )
    }
  }

  /** The names that the call may have found shared by its own owner. */
  #upgrades(call: Call): string[] {
    const own = call.asksExclusive ? this.#rivals(call).filter((other) => other.hasHolderOf(call)) : []
    return own.flatMap((other) => (other.isExclusive ? [] : other.common(call)))
  }

  /** Whether something may have stood in the way of the call. */
  #isContested(call: Call): boolean {
    const { want, owner } = call
    const rivals = this.#rivals(call)
    const before = rivals.filter((other) => other.isCertain && other.answered < call.began)
    const mayQueue = (other: Call) => other.waitMs !== 0 && (other.answered >= call.began || other.isCanceled)
    switch (want.kind) {
      case 'lock': {
        const isOwn = (name: string) => before.some((other) => givesAgain(other, call, name))
        const bars = (other: Call) =>
          mayQueue(other) ||
          (!other.hasHolderOf(call) &&
            (call.asksExclusive || (other.asksExclusive && other.downgraded >= call.began)))
        return rivals.some((other) => bars(other) && !other.common(call).every(isOwn))
      }
      case 'code':
        return rivals.some((other) => other.owner !== owner)
      case 'permits':
        return permitsOf([...rivals, call]) > permitsTotal
      case 'license':
        return needsUnits(call, before) && unitsOf([...rivals, call]) > unitsTotal
      case 'number':
        return false
    }
  }

  #judgeHandles(held: readonly Call[]): string | undefined {
    // Skip the calls that locked an empty list of names. They hold no lock that could be lost, so it does not matter
    // whether the client reports them as held.
    const calls = this.calls.filter(({ keys }) => keys.size > 0)
    const silent = calls.find((call) => call.isCertain && !held.includes(call))
    if (silent !== undefined) return `${silent.name} says that it is not held, and nothing has ended it`
    const stale = calls.find(
      (call) =>
        held.includes(call) && (call.state !== 'granted' || call.mustBeLost || call.over < this.round),
    )
    return stale && `${stale.name} has ended, and says that it is held`
  }

  #judgeLeftovers({ queued, confirmed }: View): string | undefined {
    const { asking } = this
    for (const [key, length] of queued) {
      if (length > asking.filter(({ keys }) => keys.has(key)).length)
        return `the queue of ${key} has a request whose call has ended`
    }
    const missing = [...this.#confirmed.keys()].find((value) => !confirmed.has(value))
    if (missing !== undefined) return `the number ${missing} was confirmed, and the cluster does not know it`
    const unasked = [...confirmed].find(
      (value) => !this.calls.some((call) => call.value === value && call.confirms),
    )
    return unasked && `the number ${unasked} is confirmed, and the program did not confirm it`
  }

  /** The calls that wait for a holder, and those that stand behind them in a queue. */
  #rightlyWaiting(held: readonly Call[], nowMs: number): Set<Call> {
    const mayWait = this.asking.filter(
      ({ waitMs, beganMs, isCanceled }) => !isCanceled && (waitMs < 0 || nowMs < beganMs + waitMs),
    )
    const needs = (call: Call, name: string) =>
      call.want.kind !== 'lock' || !held.some((other) => givesAgain(other, call, name))
    const waitsForHolder = (call: Call): boolean => {
      const { want } = call
      if (want.kind === 'permits')
        return want.count <= permitsTotal && permitsOf([...held, call]) > permitsTotal
      if (want.kind === 'license') return unitsOf([...held, call]) > unitsTotal && needsUnits(call, held)
      const bars = (other: Call) => !other.hasHolderOf(call) && (call.asksExclusive || other.isExclusive)
      return held.some((other) => bars(other) && other.common(call).length > 0)
    }
    const standsBehind = (call: Call, other: Call) =>
      (call.want.kind !== 'license' || needsUnits(call, held)) &&
      other.common(call).some((name) => needs(call, name))
    const waiting = new Set(mayWait.filter(waitsForHolder))
    for (const other of waiting) for (const call of mayWait) if (standsBehind(call, other)) waiting.add(call)
    return waiting
  }
}

function needsUnits(call: Call, held: readonly Call[]): boolean {
  return unitsOf([...held, call]) > unitsOf(held)
}

/** Whether the re-entrant lock `held` lets the call take this name at once. */
function givesAgain(held: Call, call: Call, name: string): boolean {
  return held.hasHolderOf(call) && held.keys.has(name) && (held.isExclusive || !call.asksExclusive)
}

/** A block fails with the loss of a lock that it names as a proof, and is invalid if that lock is of another connector. */
function isErrorOfProof({ proofs }: Call, code: string): boolean {
  return proofs.some(({ excuses }) => excuses.has(code) || (code === 'invalid' && excuses.has('closed')))
}

function excludes(one: Call, other: Call): boolean {
  if (one.common(other).length === 0) return false
  if (one.want.kind === 'number') return one.value === other.value
  if (one.hasHolderOf(other)) return false
  return one.want.kind === 'code' || one.isExclusive || other.isExclusive
}

/** A name is exclusive while any handle of it is. */
function judgeModes({ exclusive }: View, held: readonly Call[]): string | undefined {
  const said = new Set(held.filter(({ isExclusive }) => isExclusive).flatMap((call) => factsOf(call, held)))
  const shared = [...said].find((lock) => !exclusive.has(lock))
  const extra = [...exclusive].find((lock) => !said.has(lock))
  if (shared !== undefined) return `the ${shared} is shared, and a handle has it exclusively`
  return extra && `the ${extra} is exclusive, and its handles are shared`
}

/** The cluster has what the handles say, and nothing else. */
function judgeFacts({ facts }: View, held: readonly Call[]): string | undefined {
  const said = new Set([fact.units(unitsOf(held)), ...held.flatMap((call) => factsOf(call, held))])
  const extra = [...facts].find((one) => !said.has(one))
  const missing = [...said].find((one) => !facts.has(one))
  if (extra === undefined) return missing && `the handles have ${missing}, and the cluster has not`
  return `the cluster has ${extra}, and the handles have ${missing ?? 'not'}`
}

function factsOf({ want, owner, keys, value }: Call, held: readonly Call[]): string[] {
  switch (want.kind) {
    case 'lock':
      return [...keys].map((name) => fact.lock(owner, name))
    case 'code':
      return [fact.code(owner, want.name)]
    case 'permits':
      return [fact.permits(owner, permitsOf(held.filter((other) => other.owner === owner)))]
    case 'license':
      return [fact.license(owner, want.user)]
    case 'number':
      return [fact.number(owner, value)]
  }
}
