import type { ServerEvent } from '@tranca/protocol'
import { AddressBook } from './address-book.ts'
import type { Clock } from './clock.ts'
import { Dialer, type DialOptions } from './dialer.ts'
import { DueTimer } from './due-timer.ts'
import { type AddressReports, ConnectionError, RefusedError } from './errors.ts'
import type { LastMark } from './last-mark.ts'
import { LeaderSilence } from './leader-silence.ts'
import type { Limits } from './limits.ts'
import type { Answer, LeaderHint, Link, LinkOwner } from './link.ts'
import type { AnyOperation } from './operations.ts'
import type { Spot } from './spot.ts'
import { Standbys } from './standbys.ts'
import { compareTerms, isReplaced } from './terms.ts'

/** A node that was named is dialed at once, unless it has failed this often since the last good leader. */
const hintedFailuresMax = 3

/** The user of the connection to the leader: a session or an admin connection. */
export interface SearchOwner {
  /** A node that reports to be the leader is connected and has answered hello. */
  onLeader(link: Link): void
  /** The leader's connection is gone, or its node is no longer the leader. The search for another one has begun. */
  onLeaderGone(error: Error): void
  onAnswer(link: Link, answer: Answer): void
  onEvent(event: ServerEvent): void
  /** No leader is connected, and a node does not accept the credentials. With `detail.isFinal`, none will. */
  onDenied?(refusal: RefusedError): void
  /** The operation that was requested under this id. */
  operationOf(id: number): AnyOperation | undefined
  /** A request waits for an answer, so silence is worth a ping. */
  isWaiting(): boolean
  /** A request was sent that only this node can answer, even if it is no longer the leader. */
  isBound(): boolean
  /** The owner will send a request within a moment, but lets other clients go first. Its mark waits for that request. */
  isIdle?(): boolean
  /** Until then a standby connection is enough to find the next leader: no ping and no dial. `start` asks again. */
  passiveUntilMs?(): number | undefined
}

export interface SearchOptions extends DialOptions {
  readonly addresses: readonly string[]
  /** A connection gets a ping after this much silence, even without a request. */
  readonly keepAliveMs: number
  /** While a leader serves, a connection to each other member stays open. */
  readonly standby: boolean
  /** Takes the marks of the cluster. Each new leader is shown the last one. */
  readonly lastMark?: LastMark
}

/**
 * Keeps a connection to the leader of a cluster.
 *
 * While the leader is unknown, all addresses are dialed in parallel. A follower that answers is kept for a
 * while: it names the leader as soon as there is one, so that nobody waits for a poll. While the leader is
 * silent, the others are asked beside it, and the first node that says it leads takes its place: a frozen
 * node keeps no calls.
 *
 * With `standby`, connections to the other members stay open while a leader serves. The next leader then only has to
 * say that it leads: no TLS handshake is needed at the moment when all clients would need one. If any member names a leader
 * of a higher term, the present one is left at once, because a machine without power closes no connection.
 */
export class LeaderSearch implements LinkOwner {
  readonly #options: SearchOptions
  readonly #clock: Clock
  readonly #limits: Limits
  readonly #owner: SearchOwner
  readonly #book: AddressBook
  readonly #spots: ReadonlyMap<string, Spot>
  readonly #silence: LeaderSilence
  readonly #dialer: Dialer
  #leader: Link | undefined
  /** The cluster of the first leader: the others must belong to it too. */
  #clusterId: string | undefined
  #status: 'seeking' | 'following' | 'suspecting' | 'closed' = 'seeking'
  #hint: LeaderHint | undefined
  #hintUntilMs = Number.POSITIVE_INFINITY
  #scoutsUntilMs = Number.POSITIVE_INFINITY
  /** When the search for a leader began. */
  #soughtMs: number
  #wasPassive = false
  /** When followers are asked to relay, unless a leader is reached before. */
  #relayAtMs: number
  readonly #standbys: Standbys
  #pingAtMs = Number.POSITIVE_INFINITY
  /** Where the leader has said that the next one is. */
  #next: string | undefined
  /** When the leader itself is tried again, while a follower relays. */
  #directAtMs = 0
  readonly #timer: DueTimer

  constructor(owner: SearchOwner, options: SearchOptions) {
    this.#owner = owner
    this.#options = options
    this.#clock = options.clock
    this.#limits = options.limits
    this.#soughtMs = options.clock.now()
    this.#relayAtMs = this.#soughtMs + options.limits.relayAfterMs
    this.#book = new AddressBook(options.addresses, options.limits.addressesMax, () => this.#leader?.address)
    this.#spots = this.#book.entries
    this.#silence = new LeaderSilence(options.limits, options.keepAliveMs, () => owner.isWaiting())
    this.#timer = new DueTimer(options.clock, () => this.#pump())
    this.#dialer = new Dialer(this, options)
    this.#standbys = new Standbys({
      spots: this.#spots,
      clock: options.clock,
      limits: options.limits,
      random: options.random,
      dial: (spot) => this.#dial(spot),
      drop: (spot) => this.#dialer.drop(spot),
    })
  }

  get leader(): Link | undefined {
    return this.#leader
  }

  /** The last known node and address of the leader, connected or not. */
  get leaderHint(): LeaderHint | undefined {
    return this.#hint
  }

  /** All known addresses; the given ones come first. */
  get addresses(): string[] {
    return [...this.#spots.keys()]
  }

  start(): void {
    this.#pump()
  }

  close(gently = false): void {
    if (this.#status === 'closed') return
    this.#status = 'closed'
    this.#timer.set(Number.POSITIVE_INFINITY)
    this.#leader?.close(gently)
    this.#leader = undefined
    for (const spot of this.#spots.values()) this.#dialer.drop(spot)
  }

  /** The last report of each address, for the message of an error. */
  describe(): string {
    return this.#book.describe()
  }

  reports(): AddressReports {
    return this.#book.reports()
  }

  /** The leader's own node refused a request because it does not lead. */
  depose(link: Link, hint: LeaderHint | undefined): void {
    if (link !== this.#leader) return
    const error = new ConnectionError(link.address, 'the node leads no longer')
    link.close()
    this.#loseLeader(link, error, true)
    if (hint !== undefined && hint.node !== link.node) this.#follow(hint)
    this.#pump()
  }

  /** The connection is useless, but its node may still be the leader: dial again. */
  renew(link: Link, reason: string): void {
    if (link !== this.#leader) return
    const error = new ConnectionError(link.address, reason)
    link.close()
    this.#loseLeader(link, error, true)
    this.#pump()
  }

  /** Call this when a request has been sent: from now on, silence is suspicious. */
  touch(nowMs: number): void {
    if (this.#timer.dueMs > nowMs + this.#limits.probeMs) this.#timer.set(nowMs + this.#limits.probeMs)
  }

  /** The leader works for the owner: earlier failures of the search are forgotten. */
  settle(): void {
    for (const spot of this.#spots.values()) {
      spot.failures = 0
      spot.slowAnswers = 0
    }
  }

  onReady(link: Link): void {
    const cluster = link.welcome?.cluster
    const spot = this.#spots.get(link.address)
    if (spot !== undefined) spot.node = link.node
    if (this.#clusterId === undefined || cluster === this.#clusterId) {
      this.#book.learnAll(link.welcome?.members ?? [])
      this.onNews(link)
      return
    }
    // Its sessions are not ours. A request to it would look as if our session had been lost.
    link.close()
    this.#fail(link, new ConnectionError(link.address, `belongs to another cluster, ${cluster}`))
    this.#pump()
  }

  operationOf(link: Link, id: number): AnyOperation | undefined {
    return link === this.#leader ? this.#owner.operationOf(id) : undefined
  }

  onNews(link: Link): void {
    if (this.#status === 'closed') return
    if (link === this.#leader) {
      if (!link.leads) this.depose(link, link.leader)
      return
    }
    const current = this.#leader
    if (link.leads) this.#maybeAdopt(link)
    else if (current !== undefined && this.#mustLeave(current, link)) this.depose(current, link.leader)
    else if (!this.#isStale(link) && link.leader !== undefined) this.#follow(link.leader)
    this.#pump()
  }

  onAnswer(link: Link, answer: Answer): void {
    if (link === this.#leader) this.#owner.onAnswer(link, answer)
  }

  onEvent(link: Link, event: ServerEvent): void {
    if (event.event === 'members') this.#onMembers(link, event.members)
    else if (event.event === 'mark') this.#onMark(event.mark)
    else if (event.event === 'handOver') this.#expect(link, event)
    else if (link === this.#leader) this.#owner.onEvent(event)
  }

  /**
   * Any sign of life of the leader ends the search for another one. Dials that have begun go on for a while: on a busy machine
   * the leader is soon silent again. If each silence cost all nodes new TLS handshakes, these would keep them busy for ever.
   */
  onHeard(link: Link): void {
    if (this.#status !== 'suspecting' || link !== this.#leader) return
    this.#status = 'following'
    this.#silence.noteFalseAlarm(this.#clock.now())
    this.#scoutsUntilMs = this.#clock.now() + this.#limits.scoutMs
  }

  onClosed(link: Link, error: Error): void {
    if (this.#status === 'closed') return
    if (link === this.#leader) this.#loseLeader(link, error, false)
    else this.#fail(link, error)
    this.#pump()
  }

  /** The leader hands over in a moment: the connection to the next one stands when it is needed. */
  #expect(link: Link, { node, address }: { readonly node: number; readonly address: string }): void {
    if (link !== this.#leader || address === link.address) return
    const spot = this.#book.ready().find((one) => one.link.node === node) ?? this.#book.learn(address)
    if (spot === undefined) return
    this.#next = spot.address
    this.#scoutsUntilMs = this.#clock.now() + this.#limits.scoutMs
    if (spot.link === undefined) this.#dial(spot)
    this.#pump()
  }

  /**
   * The next leader is known, and the connection to it is there or on its way. To dial the others as well would only cost: all
   * clients do this at the same time, and a TLS handshake costs a node more than anything else.
   *
   * A connection that stands by is as good: its node names the next leader. The lost one is dialed again sooner,
   * because perhaps nothing but the connection is gone. Without TLS that costs nothing, and is done at once.
   */
  #waitForNext(lost: string, isRefused: boolean): void {
    const next = this.#next === undefined ? undefined : this.#spots.get(this.#next)
    this.#next = undefined
    const isExpected = next?.link !== undefined
    if (!isExpected && !this.#isStoodBy()) return
    const { handOverMs, electionMs } = this.#limits
    for (const spot of this.#spots.values()) {
      const isLost = !isExpected && spot.address === lost
      if (spot === next || (isLost && (isRefused || this.#options.transport.isPlain))) continue
      spot.dueMs = Math.max(spot.dueMs, this.#clock.now() + (isLost ? electionMs : handOverMs))
    }
  }

  /** A second connection to the leader falls silent with the first, and cannot name the next leader. */
  #isStoodBy(): boolean {
    return this.#options.standby && this.#book.ready().some(({ link }) => link.node !== this.#leader?.node)
  }

  #onMembers(link: Link, addresses: readonly string[]): void {
    this.#book.learnAll(addresses)
    if (link !== this.#leader) return
    this.#standbys.members = new Set(addresses)
    this.#pump()
  }

  #mustLeave(current: Link, witness: Link): boolean {
    return isReplaced(current, witness) && !this.#owner.isBound()
  }

  /** Its node names a leader from before the present one. */
  #isStale(link: Link): boolean {
    return this.#leader !== undefined && compareTerms(link, this.#leader) < 0
  }

  #maybeAdopt(link: Link): void {
    if (this.#isStale(link)) return
    const current = this.#leader
    const isShorter = current?.isRelayed === true && !link.isRelayed && link.node === current.node
    if (current !== undefined) {
      // Without terms, a leader that answers decides: the other node may be the one that is out of date.
      const isWanted = this.#status === 'suspecting' || isShorter || isReplaced(current, link)
      if (!isWanted || (this.#owner.isBound() && !this.#silence.isSilent(current, this.#clock.now()))) {
        // If nobody asks anything, only a ping shows that it hangs.
        if (link.node !== current.node && current.pingedMs === undefined) current.ping()
        return
      }
      const error = new ConnectionError(current.address, `${link.address} leads${isShorter ? '' : ' now'}`)
      current.close()
      this.#leader = undefined
      this.#owner.onLeaderGone(error)
    }
    const spot = this.#spots.get(link.address)
    if (spot?.link === link) {
      spot.link = undefined
      spot.lastError = undefined
    }
    this.#leader = link
    // A new dial would add a handshake to the work that makes this leader slow.
    if (this.#clusterId !== undefined && this.#isStoodBy()) this.#silence.noteNewLeader(this.#clock.now())
    this.#clusterId = link.welcome?.cluster
    this.#standbys.members = new Set(link.welcome?.members)
    this.#status = 'following'
    this.#next = undefined
    this.#hint = { node: link.node, address: link.leader?.address ?? link.address }
    this.#hintUntilMs = Number.POSITIVE_INFINITY
    this.#scoutsUntilMs = this.#clock.now() + this.#limits.scoutMs
    this.#directAtMs = this.#clock.now() + this.#limits.directMs
    this.#dropDials()
    this.#standbys.begin()
    const mark = this.#options.lastMark?.bytes
    if (mark !== undefined && this.#owner.isIdle?.()) link.showMarkWithRequest(mark)
    else if (mark !== undefined) link.showMark(mark)
    this.#owner.onLeader(link)
  }

  #onMark(mark: Uint8Array): void {
    const { lastMark } = this.#options
    if (lastMark !== undefined) lastMark.bytes = mark
  }

  /** Follows a node's hint: dials at once if there is no connection to the named node yet. */
  #follow(hint: LeaderHint): void {
    if (this.#leader !== undefined && this.#leader.node === hint.node) return
    const news = hint.node !== this.#hint?.node
    this.#hint = hint
    if (hint.address === undefined) return
    const now = this.#clock.now()
    for (const spot of this.#spots.values()) {
      const link = spot.link
      if (link?.status !== 'ready' || link.node !== hint.node) continue
      // It is connected and will report itself that it leads. If that report is lost, a new hello asks for it.
      if (this.#hintUntilMs === Number.POSITIVE_INFINITY) this.#hintUntilMs = now + this.#limits.hintGraceMs
      return
    }
    if (this.#status === 'following') this.#beginSuspicion()
    const spot = this.#book.learn(hint.address)
    if (spot !== undefined && spot.link === undefined && spot.failures < (news ? hintedFailuresMax : 1))
      this.#dial(spot)
  }

  #loseLeader(link: Link, error: Error, refused: boolean): void {
    this.#leader = undefined
    this.#dialer.expectMove(link)
    if (this.#status !== 'suspecting' || this.#soughtMs > this.#clock.now()) this.#beginSearch()
    this.#status = 'seeking'
    this.#hintUntilMs = Number.POSITIVE_INFINITY
    this.#scoutsUntilMs = Number.POSITIVE_INFINITY
    if (this.#hint?.node === link.node) this.#hint = undefined
    for (const spot of this.#spots.values()) {
      if (spot.address !== link.address) {
        if (refused) continue
        spot.failures = 0
        spot.dueMs = 0
        continue
      }
      spot.lastError = error
      // A node may accept and then refuse, or break again and again. Do not ask it in a tight loop.
      if (refused || spot.failures > 0) this.#dialer.postpone(spot)
      else {
        spot.failures = 1
        spot.dueMs = 0
      }
    }
    this.#waitForNext(link.address, refused)
    this.#owner.onLeaderGone(error)
  }

  #fail(link: Link, error: Error): void {
    const spot = this.#spots.get(link.address)
    if (spot === undefined || spot.link !== link) return
    spot.link = undefined
    spot.lastError = error
    this.#standbys.postpone(spot, this.#clock.now())
    this.#dialer.postpone(spot)
    const now = this.#clock.now()
    // Others will say at once who leads. To try again and again would only take processor time from them.
    if (this.#isStoodBy()) spot.dueMs = Math.max(spot.dueMs, now + this.#limits.handOverMs)
    // Its answer will hardly change within a moment.
    if (!(error.cause instanceof RefusedError)) return
    spot.dueMs = now + this.#limits.refusedMs
    if (error.cause.code === 'denied' && this.#leader === undefined) this.#owner.onDenied?.(error.cause)
  }

  #dial(spot: Spot): void {
    const now = this.#clock.now()
    const relay = this.#status !== 'following' && now >= this.#relayAtMs
    if (!this.#dialer.dial(spot, relay)) this.#standbys.postpone(spot, now)
  }

  /** A handshake that has begun goes on if its connection may stand by: it would only be done again. */
  #dropDials(): void {
    for (const spot of this.#spots.values()) {
      const { link } = spot
      if (link === undefined || link.status === 'ready') continue
      if (!this.#options.standby || !link.isReached || link.relay) this.#dialer.drop(spot)
    }
  }

  /** Does all work that is due, and sets the single timer for the next work. */
  #pump(): void {
    if (this.#status === 'closed') return
    const now = this.#clock.now()
    let dueMs = Number.POSITIVE_INFINITY
    if (this.#leader !== undefined) dueMs = this.#watchLeader(this.#leader, now)
    if (this.#leader === undefined || this.#status === 'suspecting') {
      if (this.#adoptScout()) return this.#pump()
      dueMs = Math.min(dueMs, this.#listenOrSeek(now))
    } else {
      const directMs = this.#tryDirectly(this.#leader, now)
      const othersMs = this.#options.standby
        ? this.#standbys.keep(this.#leader, { nowMs: now, scoutsUntilMs: this.#scoutsUntilMs })
        : this.#dismissScouts(now)
      dueMs = Math.min(dueMs, directMs, othersMs)
    }
    this.#timer.set(dueMs)
  }

  #listenOrSeek(nowMs: number): number {
    const untilMs = this.#owner.passiveUntilMs?.() ?? nowMs
    if (nowMs < untilMs && this.#isStoodBy()) {
      this.#wasPassive = true
      return untilMs
    }
    // Nothing was tried meanwhile, so that time is no reason for a relay.
    if (this.#wasPassive) this.#beginSearch()
    return Math.min(this.#pingStandbys(nowMs), this.#seek(nowMs))
  }

  /** Another one that reported that it leads while the leader of before still answered. False: there is none. */
  #adoptScout(): boolean {
    const silent = this.#leader?.node
    const claims = this.#book.ready().filter(({ link }) => link.leads && link.node !== silent)
    const [next] = claims.sort((one, other) => compareTerms(other.link, one.link))
    if (next !== undefined) this.#maybeAdopt(next.link)
    return next !== undefined && this.#leader === next.link
  }

  /** Pings a silent leader, and begins to search elsewhere if the ping gets no answer. */
  #watchLeader(link: Link, nowMs: number): number {
    const dueMs = this.#silence.watch(link, nowMs)
    if (dueMs === undefined && this.#status === 'following') this.#suspect(link)
    return dueMs ?? Number.POSITIVE_INFINITY
  }

  #beginSuspicion(): void {
    this.#status = 'suspecting'
    this.#beginSearch()
  }

  #beginSearch(afterMs = 0): void {
    this.#wasPassive = false
    this.#soughtMs = this.#clock.now() + afterMs
    this.#relayAtMs = this.#soughtMs + this.#limits.relayAfterMs
    if (this.#options.standby) this.#pingAtMs = this.#soughtMs + this.#limits.electionMs
  }

  /** A connection that stood by may be gone without a word, such as after a long sleep of this machine: it is asked. */
  #pingStandbys(nowMs: number): number {
    if (nowMs < this.#pingAtMs) return this.#pingAtMs
    this.#pingAtMs = Number.POSITIVE_INFINITY
    for (const { link } of this.#book.ready()) link.ping()
    return this.#pingAtMs
  }

  /**
   * A connection that stands by tells if another member leads, so dials can wait. If the leader is only busy, the handshakes of
   * all its clients would keep it so.
   */
  #suspect(leader: Link): void {
    this.#dialer.expectMove(leader)
    this.#status = 'suspecting'
    this.#beginSearch(this.#isStoodBy() ? this.#limits.busyLeaderMs * this.#silence.patience : 0)
    for (const spot of this.#spots.values()) {
      spot.failures = 0
      spot.dueMs = this.#soughtMs
    }
  }

  /** Dials the addresses whose time has come; returns the time of the next check. */
  #seek(nowMs: number): number {
    const { dialsMax, scoutMs } = this.#limits
    let dueMs = Number.POSITIVE_INFINITY
    let dials = 0
    const hintDue = nowMs >= this.#hintUntilMs
    for (const spot of this.#spots.values()) {
      const link = spot.link
      if (link === undefined) continue
      const ready = link.status === 'ready'
      const misled = ready && hintDue && link.node === this.#hint?.node
      // Not from the dial: after a handshake that took long, it would be dropped as soon as it is there.
      const quietMs = Math.max(link.heardMs, this.#soughtMs)
      const untilMs = ready ? quietMs + scoutMs : this.#dialer.deadlineOf(spot, link)
      // It names a leader that is not reached from here: perhaps it is reached from there.
      const mayRelay = ready && !link.relay && link.leader !== undefined && !this.#book.isReached(link.leader)
      if (mayRelay) dueMs = Math.min(dueMs, Math.max(nowMs, this.#relayAtMs))
      if (nowMs >= untilMs || misled || (mayRelay && nowMs >= this.#relayAtMs)) {
        if (ready) {
          this.#dialer.drop(spot)
          spot.dueMs = 0
        } else this.#dialer.giveUp(spot, link)
      } else {
        dueMs = Math.min(dueMs, untilMs)
        if (!ready) dials++
      }
    }
    if (hintDue) this.#hintUntilMs = Number.POSITIVE_INFINITY
    else dueMs = Math.min(dueMs, this.#hintUntilMs)
    for (const spot of this.#spots.values()) {
      if (spot.link !== undefined || dials >= dialsMax) continue
      if (spot.dueMs <= nowMs) {
        this.#dial(spot)
        dials++
        dueMs = Math.min(dueMs, spot.link ? this.#dialer.deadlineOf(spot, spot.link) : spot.dueMs)
      } else dueMs = Math.min(dueMs, spot.dueMs)
    }
    return dueMs
  }

  /** A follower that relays is a detour: the leader itself is tried once in a while. */
  #tryDirectly(leader: Link, nowMs: number): number {
    if (!leader.isRelayed) return Number.POSITIVE_INFINITY
    if (nowMs >= this.#directAtMs) {
      this.#directAtMs = nowMs + this.#limits.directMs
      const spot = this.#hint?.address === undefined ? undefined : this.#book.learn(this.#hint.address)
      if (spot !== undefined && spot.link === undefined) {
        this.#scoutsUntilMs = nowMs + this.#limits.scoutMs
        this.#dial(spot)
      }
    }
    return this.#directAtMs
  }

  #dismissScouts(nowMs: number): number {
    let some = false
    for (const spot of this.#spots.values()) if (spot.link !== undefined) some = true
    if (!some) return Number.POSITIVE_INFINITY
    if (nowMs < this.#scoutsUntilMs) return this.#scoutsUntilMs
    for (const spot of this.#spots.values()) {
      this.#dialer.drop(spot)
    }
    return Number.POSITIVE_INFINITY
  }
}
