import { EarlierLeaders, type Ends } from './earlier-leaders.ts'
import { limits } from './limits.ts'
import type { ShortLease } from './machine.ts'
import type { AddressMessage, Claim, LeaseAnswer } from './messages.ts'
import type { AddressState, Obstacle } from './state.ts'

/**
 * The effects that the caller must execute. It answers each order to the machine with `did`. There is only one at a
 * time.
 */
export type Effect =
  | { readonly kind: 'send'; readonly to: number; readonly message: AddressMessage }
  /** Who answers at the address? */
  | { readonly kind: 'probe' }
  /** The address is at this machine until `leasedMs` of this clock; if the helper fails, until `untilMs` at most. */
  | {
      readonly kind: 'renew'
      readonly untilMs: number
      readonly leasedMs: number
      readonly short?: ShortLease
    }
  | { readonly kind: 'drop' }

export type Order = Exclude<Effect['kind'], 'send'>

/** The result of an order. */
export type Outcome =
  /**
   * `hardware`: the hardware address that answers; absent: none. `own`: the hardware address of this machine's
   * interface.
   */
  | { readonly kind: 'probe'; readonly hardware?: string | undefined; readonly own: string }
  /**
   * The result of taking or keeping the virtual address. `announceFailure` says why the address could not be announced
   * to the network. `keepsShortLease` is true if the helper process enforces the short lease that was asked for.
   */
  | { readonly kind: 'renew'; readonly announceFailure?: string | undefined; readonly keepsShortLease?: true }
  | { readonly kind: 'drop' }
  | { readonly kind: Order; readonly obstacle: Obstacle; readonly reason: string }

export interface KeeperOptions {
  readonly self: number
  readonly lifetimeMs: number
  /** Shorter than the lifetime. Only for a machine whose helper enforces it, and whose probes can see another owner. */
  readonly leaseMs?: number | undefined
  /**
   * Returns this member's `host:port`, as reachable from the machine of `leader`. That machine extends its short lease
   * on the virtual IP address by opening an empty TCP connection there, and each such connection must be reported to
   * `AddressKeeper.knocked`. Without this option, the member neither asks for a short lease nor relies on one.
   */
  readonly knockAt?: ((leader: number) => string | undefined) | undefined
  readonly nowMs: number
  /**
   * The term of the last log entry on this member's disk. So after a restart, it still knows which leaders are too old.
   */
  readonly term: () => number
  /** All other members. */
  readonly others: () => readonly number[]
  /** Whether these members and this one are a majority of the voters. */
  readonly isMajority: (members: ReadonlySet<number>) => boolean
}

/** Why a leader names no lease: its helper answers late, or its renewals have had gaps. */
export type LeaseDoubt = 'lateHelper' | 'gaps'

/** The last answer of one member to this leader. */
interface Heard {
  readonly holds: boolean
  readonly able: boolean
  readonly sees: string | undefined
  readonly knockAt?: string | undefined
}

/**
 * Decides when this machine may have the virtual IP address. The class does no I/O and reads no clock: each call gets
 * the current time, and returns the actions (`Effect`) that the caller must carry out.
 *
 * Two machines never have the address at the same time, because of three rules:
 *
 * 1. A leader has the address for at most `lifetimeMs` (the lifetime) without a renewal. The lifetime begins when the
 *    leader **asks** a majority whether they follow it.
 * 2. A member that follows a leader no longer follows leaders of lower terms. It tells the new leader which leaders it
 *    followed before, and when.
 * 3. A new leader first asks a majority. So it learns of each leader that may have the address. It takes the address
 *    only after one of these events: the old leader says that it dropped the address; the process of the old leader is
 *    gone and nobody answers at the address; the lease that the old leader named has ended, and since then nobody
 *    has answered at the address; or the lifetime has passed. A lease is a leader's promise to drop the address
 *    before the lifetime ends. A short lease counts like a lease, but begins again with each "knock": an empty TCP
 *    connection from the old leader's helper process.
 *
 * The rules compare only the speed of clocks, never their time.
 */
export class AddressKeeper {
  readonly #lifetimeMs: number
  readonly #leaseMs: number | undefined
  /** Time between two questions while the address is here. */
  readonly #renewalMs: number
  readonly #others: KeeperOptions['others']
  readonly #isMajority: KeeperOptions['isMajority']
  readonly #knockAt: KeeperOptions['knockAt']
  readonly #term: KeeperOptions['term']
  readonly #earlier: EarlierLeaders
  /** Hardware addresses of the members, from their own messages. */
  readonly #hardware = new Map<number, string>()
  /** When a process ended last that may have had the address. */
  #orphanedMs = Number.NEGATIVE_INFINITY
  /** The term in which this member leads and may have the address; 0: none. */
  #led = 0
  #round = 0
  /** The moments of the questions of the last lifetime. Older questions do not count. */
  readonly #asked = new Map<number, Ends & { readonly askedMs: number }>()
  /** The followers of this leader, with the latest question that each of them answered. */
  readonly #yes = new Map<number, number>()
  /** The end of the lease that each of them has granted, and the latest one that a majority has. */
  readonly #granted = new Map<number, number>()
  #leasedMs = 0
  /**
   * For each follower, by its id: the end of the short lease on the virtual address that it has granted to this leader.
   */
  readonly #grantedShort = new Map<number, number>()
  /**
   * The `host:port` of each other member, to which the helper process must connect to extend the short lease on the
   * virtual address. The list is set whenever this leader asks its followers for a short lease.
   */
  #knockAtOthers: readonly string[] = []
  /**
   * True if the helper process, which adds and removes the virtual IP address, said at the last renewal that it drops
   * the address when the short lease ends. Only the helper for Linux can do that.
   */
  #helperKeepsShortLease = false
  /** The latest question that a majority has confirmed, and until when this leader names no lease because of a gap. */
  #confirmedMs = 0
  #unsteadyUntilMs = 0
  /** The latest question that named no lease because of a doubt. */
  #doubted: { readonly doubt: LeaseDoubt; readonly atMs: number } | undefined
  readonly #heard = new Map<number, Heard>()
  #nextAskMs = 0
  #nextProbeMs = 0
  /** The latest probe began then, and nobody answered it. No process has gone since. */
  #freeSinceMs: number | undefined
  #probeBeganMs = 0
  /** The latest probe that somebody answered began then. */
  #occupiedMs = Number.NEGATIVE_INFINITY
  /**
   * The hardware address that answers at the address, `''`: none. Seen after the leader of this term took the address.
   */
  #sees: string | undefined
  #lookedFor = 0
  #lookSinceMs = 0
  #own: string | undefined
  #order: Order | undefined
  #orderedMs = 0
  /** The address may be at this machine until this moment; 0: it is not here. */
  #untilMs = 0
  #nextUntilMs = 0
  #mustDrop = false
  #obstacle: Obstacle | undefined
  #reason: string | undefined
  #state: AddressState = 'none'
  #sinceMs: number
  #effects: Effect[] = []

  constructor(options: KeeperOptions) {
    this.#lifetimeMs = options.lifetimeMs
    const { leaseMs, lifetimeMs } = options
    this.#leaseMs = leaseMs
    this.#renewalMs =
      leaseMs === undefined ? lifetimeMs / limits.renewalsPerLifetime : leaseMs / limits.renewalsPerLease
    this.#others = options.others
    this.#isMajority = options.isMajority
    this.#knockAt = options.knockAt
    this.#term = options.term
    this.#earlier = new EarlierLeaders({
      self: options.self,
      lifetimeMs,
      startedMs: options.nowMs,
      reliesOnLeases: leaseMs !== undefined,
      acceptsKnocks: options.knockAt !== undefined,
      others: options.others,
      hasDropped: (member) => this.#heard.get(member)?.holds === false,
    })
    this.#sinceMs = options.nowMs
    // An earlier process may have left the address at this machine.
    this.#mustDrop = true
    this.#untilMs = options.nowMs + options.lifetimeMs
  }

  get state(): AddressState {
    return this.#state
  }

  /** The start of this state. */
  get sinceMs(): number {
    return this.#sinceMs
  }

  /** The address may be at this machine until this moment, or longer if it is renewed; 0: it is not here. */
  get untilMs(): number {
    return this.#untilMs
  }

  /** The reason of the problem, in the words of the system. */
  get reason(): string | undefined {
    return this.#reason
  }

  /** The members that see the address at this machine, where it is. */
  get seenBy(): readonly number[] {
    if (this.#state !== 'held') return []
    return [...this.#heard]
      .filter(([, { sees }]) => sees !== undefined && sees === this.#own)
      .map(([id]) => id)
  }

  /** A different hardware address that another member sees, although the address is here: two machines have it. */
  get duplicate(): string | undefined {
    if (this.#state !== 'held') return undefined
    return [...this.#heard.values()].find(({ sees }) => sees && sees !== this.#own)?.sees
  }

  /** The members whose machines could take the address. */
  get able(): readonly number[] {
    return [...this.#heard].filter(([, { able }]) => able).map(([id]) => id)
  }

  /** Why the next leader would now wait for the lifetime of the address, and not for its lease. */
  leaseDoubt(nowMs: number): LeaseDoubt | undefined {
    const isInForce = this.#doubted !== undefined && nowMs < this.#doubted.atMs + this.#lifetimeMs
    return this.#state === 'held' && isInForce ? this.#doubted?.doubt : undefined
  }

  get #leads(): boolean {
    return this.#led > 0
  }

  /** The latest moment for the next `tick`. */
  get dueMs(): number {
    if (!this.#leads) return this.#nextProbeMs
    return Math.min(this.#nextAskMs, this.#mayProbe ? this.#nextProbeMs : this.#nextAskMs)
  }

  /**
   * This member stands for election. It looks now whether the address is free, so that it need not do so as a leader.
   */
  stand(nowMs: number): Effect[] {
    if (!this.#leads) this.#nextProbeMs = nowMs
    return this.#next(nowMs)
  }

  /** This member leads, and has committed an entry of its term. */
  lead(term: number, nowMs: number): Effect[] {
    if (term < this.#term() || term === this.#led) return this.#done()
    this.#led = term
    this.#asked.clear()
    this.#yes.clear()
    this.#granted.clear()
    this.#grantedShort.clear()
    this.#leasedMs = 0
    this.#unsteadyUntilMs = 0
    this.#heard.clear()
    this.#earlier.forgetReports()
    if ((this.#freeSinceMs ?? 0) + limits.freeMs <= nowMs) this.#freeSinceMs = undefined
    const isLookedAt = this.#freeSinceMs !== undefined || this.#order === 'probe'
    this.#nextProbeMs = isLookedAt ? Math.min(this.#nextProbeMs, nowMs + limits.retryMs) : nowMs
    this.#become(this.#obstacle ?? 'probing', nowMs)
    this.#ask(nowMs)
    return this.#next(nowMs)
  }

  /** This member no longer leads. */
  follow(nowMs: number): Effect[] {
    this.#giveUp('none', nowMs)
    return this.#next(nowMs)
  }

  /** This member is about to hand leadership over, and drops the address first. */
  leave(nowMs: number): Effect[] {
    this.#giveUp('leaving', nowMs)
    return this.#next(nowMs)
  }

  /**
   * The machine of a member reports that the process has ended. The helper there drops the address.
   *
   * @param sinceMs this moment was before the end, or between the end and the next start. A report can arrive late,
   * when the member runs again and has taken the address again. `-Infinity`: nobody knows such a moment.
   */
  gone(member: number, sinceMs: number, nowMs: number): Effect[] {
    this.#earlier.gone(member, sinceMs)
    if (this.#leads && this.#heard.get(member)?.holds === false) {
      // It said before that it has dropped the address, so its end changes nothing.
      this.#heard.set(member, { holds: false, able: false, sees: undefined })
      return this.#next(nowMs)
    }
    this.#heard.delete(member)
    // The address is dropped when nobody answers there. Earlier probes do not show this.
    this.#orphanedMs = nowMs
    this.#freeSinceMs = undefined
    if (this.#leads && this.#state !== 'held') this.#nextProbeMs = nowMs
    return this.#next(nowMs)
  }

  /**
   * Records that this member has accepted a TCP connection, by which the old leader may have extended its short lease
   * on the virtual IP address. The result of a probe (a check of who answers at the address) may let this member take
   * the address. So report any connection that was waiting when a probe began before passing the probe's result to
   * `did`.
   */
  knocked(nowMs: number): void {
    this.#earlier.knocked(nowMs)
  }

  receive(from: number, message: AddressMessage, nowMs: number): Effect[] {
    if (message.hardware !== undefined) this.#hardware.set(from, message.hardware)
    if (message.kind === 'claim') this.#claimed(from, message, nowMs)
    else this.#answered(from, message, nowMs)
    return this.#next(nowMs)
  }

  did(outcome: Outcome, nowMs: number): Effect[] {
    this.#order = undefined
    if (outcome.kind === 'renew') this.#helperKeepsShortLease = 'keepsShortLease' in outcome
    if ('obstacle' in outcome) this.#refused(outcome, nowMs)
    else if (outcome.kind === 'probe') this.#probed(outcome, nowMs)
    else if (outcome.kind === 'drop') this.#dropped(nowMs)
    else if (this.#leads && !this.#hasEnded(nowMs) && this.#state !== 'held') {
      this.#become('held', nowMs)
      this.#freeSinceMs = undefined
      // The other members learn this at once, and check whether they see the address here.
      this.#nextAskMs = nowMs
    }
    return this.#next(nowMs)
  }

  tick(nowMs: number): Effect[] {
    return this.#next(nowMs)
  }

  /** Other messages leave now. A renewal that is almost due shares their packets, and the next one waits a moment for that. */
  heartbeat(nowMs: number): Effect[] {
    if (this.#state !== 'held' || nowMs < this.#nextAskMs - limits.askEarlyMs) return this.#done()
    this.#ask(nowMs)
    this.#nextAskMs += limits.askLateMs
    return this.#next(nowMs)
  }

  /** Throws an error if the state is impossible. Tests and simulators call it after each step. */
  checkInvariants(nowMs: number): void {
    if (this.#state === 'held' && !this.#leads)
      throw new Error('the address is held by one that does not lead')
    if (this.#untilMs > nowMs + this.#lifetimeMs)
      throw new Error('the address is held for more than a lifetime')
  }

  #claimed(from: number, claim: Claim, nowMs: number): void {
    const follows = claim.term === this.#term() && claim.term !== this.#led
    if (follows) {
      if (this.#leads) this.#giveUp('none', nowMs)
      this.#earlier.follow(from, claim, nowMs)
    }
    if (claim.held) this.#freeSinceMs = undefined
    if (claim.held && claim.term !== this.#lookedFor) {
      // Results from before the address was taken are out of date.
      this.#lookedFor = claim.term
      this.#lookSinceMs = nowMs
      this.#nextProbeMs = nowMs
      this.#sees = undefined
    }
    const message: LeaseAnswer = {
      kind: 'answer',
      term: claim.term,
      round: claim.round,
      follows,
      holds: this.#mayHold(nowMs),
      ...this.#earlier.reportTo(from, nowMs),
      knockAt: this.#knockAt?.(from),
      remembersMs: this.#earlier.remembersMs(nowMs),
      able: this.#obstacle === undefined,
      hardware: this.#own,
      sees: this.#sees,
    }
    this.#effects.push({ kind: 'send', to: from, message })
  }

  #answered(from: number, answer: LeaseAnswer, nowMs: number): void {
    const asked = this.#asked.get(answer.round)
    if (!this.#leads || answer.term !== this.#led || asked === undefined) return
    if (!answer.follows) {
      // As a rule, its disk is about to store the first entry of this term.
      const pauseMs = Math.min(limits.askAgainMs, limits.askSoonMs * this.#asked.size)
      if (this.#state !== 'held') this.#nextAskMs = Math.min(this.#nextAskMs, nowMs + pauseMs)
      return
    }
    this.#heard.set(from, {
      holds: answer.holds,
      able: answer.able,
      sees: answer.sees,
      knockAt: answer.knockAt,
    })
    this.#yes.set(from, Math.max(asked.askedMs, this.#yes.get(from) ?? 0))
    this.#granted.set(from, Math.max(asked.leasedMs, this.#granted.get(from) ?? 0))
    this.#grantedShort.set(from, Math.max(asked.shortMs, this.#grantedShort.get(from) ?? 0))
    this.#noteGap(nowMs)
    this.#earlier.learn(from, answer, nowMs)
    if (answer.holds && this.#state !== 'held')
      this.#nextAskMs = Math.min(this.#nextAskMs, nowMs + limits.retrySoonMs)
  }

  #ask(nowMs: number): void {
    const round = ++this.#round
    // The only voter has no successor to hurry for.
    const wantedMs = this.#isMajority(new Set()) ? undefined : this.#leaseMs
    const doubt = wantedMs === undefined ? undefined : this.#doubt(nowMs)
    if (doubt !== undefined) this.#doubted = { doubt, atMs: nowMs }
    const leaseMs = doubt === undefined ? wantedMs : undefined
    const leasedMs = nowMs + (leaseMs ?? this.#lifetimeMs)
    const knockAt = leaseMs === undefined ? undefined : this.#whereToKnock(nowMs)
    const isShort = knockAt !== undefined
    if (isShort) this.#knockAtOthers = knockAt
    this.#asked.set(round, {
      askedMs: nowMs,
      leasedMs,
      shortMs: isShort ? nowMs + limits.shortLeaseMs : leasedMs,
    })
    for (const [old, { askedMs }] of this.#asked) {
      if (askedMs <= nowMs - this.#lifetimeMs) this.#asked.delete(old)
    }
    const held = this.#state === 'held'
    const message: Claim = {
      kind: 'claim',
      term: this.#led,
      round,
      held,
      leaseMs,
      isShort,
      hardware: this.#own,
    }
    for (const to of this.#others()) this.#effects.push({ kind: 'send', to, message })
    this.#nextAskMs = nowMs + (held ? this.#renewalMs : limits.askAgainMs)
  }

  /**
   * Returns the `host:port` of each other member, to which this leader's helper process connects to extend the short
   * lease on the virtual IP address. Returns undefined if the helper could not reach them all. The leader must then ask
   * for no short lease, because it would lose the address the next time that its server process stalls.
   */
  #whereToKnock(nowMs: number): string[] | undefined {
    if (this.#state !== 'held' || !this.#helperKeepsShortLease) return undefined
    const addresses = this.#others().map((id) => {
      const isThere = nowMs - (this.#yes.get(id) ?? Number.NEGATIVE_INFINITY) < limits.shortLeaseMs
      return isThere ? this.#heard.get(id)?.knockAt : undefined
    })
    return addresses.every((address) => address !== undefined) ? addresses : undefined
  }

  #noteGap(nowMs: number): void {
    const confirmedMs = this.#agreedMs(this.#yes, nowMs) ?? this.#confirmedMs
    const isLate =
      confirmedMs > this.#confirmedMs && nowMs - this.#confirmedMs > limits.unsteadyRenewals * this.#renewalMs
    if (isLate && (this.#state === 'held' || this.#state === 'lost'))
      this.#unsteadyUntilMs = nowMs + limits.unsteadyMs
    this.#confirmedMs = confirmedMs
  }

  /** A helper that does not answer may not drop the address either. */
  #doubt(nowMs: number): LeaseDoubt | undefined {
    if (nowMs < this.#unsteadyUntilMs) return 'gaps'
    const isLate =
      this.#order !== undefined && nowMs - this.#orderedMs >= limits.helperDoubtRenewals * this.#renewalMs
    return isLate ? 'lateHelper' : undefined
  }

  /** The latest of the members' moments that a majority has reached; `undefined`: there is none. */
  #agreedMs(byMember: ReadonlyMap<number, number>, ownMs: number): number | undefined {
    if (this.#isMajority(new Set())) return ownMs
    const moments = [...new Set(byMember.values())].sort((a, b) => b - a)
    return moments.find((atMs) => {
      return this.#isMajority(new Set([...byMember].filter(([, yesMs]) => yesMs >= atMs).map(([id]) => id)))
    })
  }

  #mayHold(nowMs: number): boolean {
    return this.#untilMs > nowMs || this.#mustDrop || this.#order === 'renew' || this.#order === 'drop'
  }

  #hasEnded(nowMs: number): boolean {
    return Math.min(this.#untilMs, this.#leasedMs) <= nowMs
  }

  /**
   * No other machine can have the address, as far as a majority knows. If somebody answered there after the end of the
   * lease, that helper has failed. Then only the lifetime counts: one of many probes would get lost sooner or later.
   */
  #isFree(nowMs: number): boolean {
    return this.#earlier.droppedMs(nowMs).some((droppedMs) => {
      if (droppedMs === Number.NEGATIVE_INFINITY) return true
      return this.#freeSinceMs !== undefined && droppedMs <= this.#freeSinceMs && this.#occupiedMs < droppedMs
    })
  }

  get #mayProbe(): boolean {
    return this.#order === undefined && this.#state !== 'held' && this.#state !== 'leaving'
  }

  /** The next order to the machine, if one is due; one at a time. */
  #next(nowMs: number): Effect[] {
    if (this.#leads) {
      const leasedMs = this.#agreedMs(this.#granted, nowMs + this.#lifetimeMs) ?? 0
      this.#leasedMs = Math.max(this.#leasedMs, leasedMs)
    }
    if (this.#state === 'held' && this.#hasEnded(nowMs)) {
      this.#become('lost', nowMs)
      this.#mustDrop = true
      this.#freeSinceMs = undefined
      this.#nextProbeMs = nowMs
    }
    if (this.#leads && nowMs >= this.#nextAskMs) this.#ask(nowMs)
    if (this.#leads && this.#mayProbe) {
      const ahead = this.#earlier.droppedMs(nowMs).filter((droppedMs) => this.#probeBeganMs < droppedMs)
      this.#nextProbeMs = Math.min(this.#nextProbeMs, ...ahead)
    }
    if (this.#order === undefined) {
      this.#orderedMs = nowMs
      if (this.#mustDrop) this.#give({ kind: 'drop' })
      else if (this.#leads && this.#mayRenew(nowMs)) {
        this.#untilMs = this.#nextUntilMs
        this.#give({ kind: 'renew', untilMs: this.#untilMs, leasedMs: this.#leasedMs, ...this.#shortLease() })
      } else if (this.#mayProbe && nowMs >= this.#nextProbeMs) {
        this.#probeBeganMs = nowMs
        this.#nextProbeMs = nowMs + (this.#leads ? limits.retryMs : limits.lookMs)
        this.#give({ kind: 'probe' })
      }
    }
    return this.#done()
  }

  #shortLease(): { short?: ShortLease } {
    if (this.#knockAt === undefined) return {}
    const untilMs = this.#agreedMs(this.#grantedShort, this.#leasedMs) ?? 0
    return { short: { untilMs, knockAt: this.#knockAtOthers } }
  }

  #mayRenew(nowMs: number): boolean {
    const confirmedMs = this.#agreedMs(this.#yes, nowMs)
    if (confirmedMs === undefined) return false
    this.#nextUntilMs = confirmedMs + this.#lifetimeMs
    // The kernel counts whole seconds, so at least one must be left.
    if (this.#nextUntilMs < nowMs + this.#lifetimeMs / 2) return false
    if (this.#state === 'held') return this.#nextUntilMs >= this.#untilMs + this.#renewalMs / 2
    // The first renewal must be able to come in time.
    if (this.#leasedMs < nowMs + 2 * this.#renewalMs) return false
    return this.#freeSinceMs !== undefined && this.#isFree(nowMs)
  }

  #probed(outcome: Extract<Outcome, { own: string }>, nowMs: number): void {
    const { hardware } = outcome
    this.#own = outcome.own
    this.#obstacle = undefined
    this.#reason = undefined
    if (this.#probeBeganMs >= this.#lookSinceMs) this.#sees = hardware ?? ''
    if (hardware !== undefined) this.#occupiedMs = this.#probeBeganMs
    // A leader that ended after this probe began may still have had the address.
    const isOld = this.#probeBeganMs < this.#orphanedMs
    this.#freeSinceMs = hardware === undefined && !isOld ? this.#probeBeganMs : undefined
    if (!this.#leads) return this.#state === 'leaving' ? undefined : this.#become('none', nowMs)
    if (this.#state === 'held') return
    if (hardware === undefined) {
      if (isOld) this.#nextProbeMs = nowMs
      if (this.#state !== 'lost') this.#become('probing', nowMs)
      return
    }
    const isMember = [...this.#hardware.values()].includes(hardware)
    this.#nextProbeMs = nowMs + (isMember ? limits.retrySoonMs : limits.retryMs)
    this.#become(isMember || !this.#isFree(nowMs) ? 'probing' : 'taken', nowMs)
    if (this.#state === 'taken') this.#reason = `${hardware} answers at the address, but belongs to no member`
  }

  #dropped(nowMs: number): void {
    this.#mustDrop = false
    this.#untilMs = 0
    if (this.#state === 'leaving') this.#become('none', nowMs)
  }

  #refused({ kind, obstacle, reason }: Extract<Outcome, { obstacle: Obstacle }>, nowMs: number): void {
    this.#obstacle = obstacle
    this.#reason = reason
    this.#freeSinceMs = undefined
    this.#nextProbeMs = nowMs + limits.retryMs
    // If this process cannot drop the address, it ends with its lifetime.
    this.#mustDrop = kind === 'renew'
    this.#become(obstacle, nowMs)
  }

  #giveUp(state: 'none' | 'leaving', nowMs: number): void {
    if (!this.#leads && this.#state !== 'leaving') return
    this.#led = 0
    this.#mustDrop ||= this.#untilMs > 0
    this.#nextProbeMs = nowMs + limits.lookMs
    this.#become(this.#mustDrop || this.#order === 'renew' ? state : (this.#obstacle ?? 'none'), nowMs)
  }

  #become(state: AddressState, nowMs: number): void {
    if (state === this.#state) return
    this.#state = state
    this.#sinceMs = nowMs
  }

  #give(effect: Exclude<Effect, { kind: 'send' }>): void {
    this.#order = effect.kind
    this.#effects.push(effect)
  }

  #done(): Effect[] {
    const effects = this.#effects
    this.#effects = []
    return effects
  }
}
