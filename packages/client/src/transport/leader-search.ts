import type { ServerEvent } from '@tranca/protocol'
import { type AddressReports, ConnectionError, RefusedError } from '../errors.ts'
import type { Limits } from '../limits.ts'
import type { AnyOperation } from '../operations.ts'
import type { Clock } from '../runtime/clock.ts'
import { DueTimer } from '../runtime/due-timer.ts'
import { AddressBook } from './address-book.ts'
import { Dialer, type DialOptions } from './dialer.ts'
import type { Endpoint } from './endpoint.ts'
import type { LastMark } from './last-mark.ts'
import { LeaderSilence } from './leader-silence.ts'
import type { LeaderHint, Link, LinkOwner, NodeAnswer } from './link.ts'
import { Standbys } from './standbys.ts'
import { compareTerms, isReplaced } from './terms.ts'

/**
 * When a node is newly reported as the leader, the client dials it without backoff, unless this many attempts to
 * connect to it have already failed. The failures are counted since the client last had a working leader.
 */
const hintedFailuresMax = 3

/** The callbacks of the object that uses the connection to the leader: a session or an admin client. */
export interface SearchOwner {
  /**
   * Called when a connection to the leader is ready: the node has answered `hello` and reports that it is the leader.
   */
  onLeader(link: Link): void
  /**
   * Called when the connection to the leader is lost, or its node is no longer the leader. The search for the next
   * leader has already started.
   */
  onLeaderGone(error: Error): void
  onAnswer(link: Link, answer: NodeAnswer): void
  onEvent(event: ServerEvent): void
  /**
   * Called when a node rejects the client's credentials while no leader is connected. If `detail.isFinal` is true, no
   * other node will accept them either.
   */
  onDenied?(refusal: RefusedError): void
  /** Returns the operation of the pending request with this id, which is needed to decode the response. */
  operationOf(id: number): AnyOperation | undefined
  /** Returns true while a request is waiting for a response. A silent leader is then pinged sooner. */
  isWaiting(): boolean
  /**
   * Returns true while a pending request can be answered only by the connected node, even if that node is no longer the
   * leader.
   */
  isBound(): boolean
  /**
   * Returns true if the session is idle and delays its first request to a new leader, so that other clients are served
   * first. The session's mark (signed record of the cluster's progress) is then sent with that request instead of
   * immediately.
   */
  isIdle?(): boolean
  /**
   * Returns the time until which the search for a leader stays passive, provided that a standby connection to a
   * follower is open. A passive search only listens: it sends no pings and opens no connections. If the time changes,
   * call the search's `start`.
   */
  passiveUntilMs?(): number | undefined
}

export interface SearchOptions extends DialOptions {
  readonly addresses: readonly string[]
  /** The idle time after which the connection to the leader is pinged, even if no request is pending. */
  readonly keepAliveMs: number
  /** If true, a standby connection to each other member stays open while the client is connected to the leader. */
  readonly standby: boolean
  /**
   * The store for the last mark (signed record of the cluster's progress) that the cluster has sent. The client sends
   * this mark to each new leader.
   */
  readonly lastMark?: LastMark
}

/**
 * Finds the leader of a cluster and maintains a connection to it.
 *
 * While the leader is unknown, all addresses are dialed in parallel. A connection to a follower is kept for a while,
 * because the follower reports the leader as soon as one is elected, so no polling is needed. While the leader is
 * unresponsive, its connection stays open and the other nodes are asked too. The first node that reports itself as
 * leader replaces it, so a frozen node does not block calls.
 *
 * With `standby`, connections to the other members stay open while the leader works. The next leader then only has to
 * announce itself, and no TLS handshake is needed at the moment when all clients would need one. If any member reports
 * a leader of a higher term, the client leaves the current leader immediately, because a machine that has lost power
 * does not close its connections.
 *
 * A client that reaches only the cluster's virtual IP address, which moves with the leader, has no standby connections.
 * While the leader is unresponsive, the client probes that address with empty TCP connections instead (see
 * `knocker.ts`).
 */
export class LeaderSearch implements LinkOwner {
  readonly #options: SearchOptions
  readonly #clock: Clock
  readonly #limits: Limits
  readonly #owner: SearchOwner
  readonly #book: AddressBook
  readonly #endpoints: ReadonlyMap<string, Endpoint>
  readonly #silence: LeaderSilence
  readonly #dialer: Dialer
  #leader: Link | undefined
  /**
   * The cluster id of the first leader that the client connected to. Nodes with a different cluster id are rejected.
   */
  #clusterId: string | undefined
  #status: 'seeking' | 'following' | 'suspecting' | 'closed' = 'seeking'
  #hint: LeaderHint | undefined
  #hintUntilMs = Number.POSITIVE_INFINITY
  #spareLinksUntilMs = Number.POSITIVE_INFINITY
  /** The time at which the current search for a leader started. */
  #searchStartMs: number
  #wasPassive = false
  /**
   * The time from which followers are asked to relay the client's connection to the leader, if no leader has been
   * reached by then.
   */
  #relayAtMs: number
  readonly #standbys: Standbys
  #pingAtMs = Number.POSITIVE_INFINITY
  /** The address of the next leader, as the current leader announced it before a planned hand-over. */
  #nextLeaderAddress: string | undefined
  /**
   * The time of the next attempt to connect directly to the leader, while the connection is relayed through a follower.
   */
  #directAtMs = 0
  readonly #timer: DueTimer

  constructor(owner: SearchOwner, options: SearchOptions) {
    this.#owner = owner
    this.#options = options
    this.#clock = options.clock
    this.#limits = options.limits
    this.#searchStartMs = options.clock.now()
    this.#relayAtMs = this.#searchStartMs + options.limits.relayAfterMs
    this.#book = new AddressBook(options.addresses, options.limits.addressesMax, () => this.#leader?.address)
    this.#endpoints = this.#book.entries
    this.#silence = new LeaderSilence(options.limits, options.keepAliveMs, () => owner.isWaiting())
    this.#timer = new DueTimer(options.clock, () => this.#pump())
    this.#dialer = new Dialer(this, options)
    this.#standbys = new Standbys({
      endpoints: this.#endpoints,
      clock: options.clock,
      limits: options.limits,
      random: options.random,
      dial: (endpoint) => this.#dial(endpoint),
      drop: (endpoint) => this.#dialer.drop(endpoint),
    })
  }

  get leader(): Link | undefined {
    return this.#leader
  }

  /** The node id and address of the last known leader, whether or not the client is connected to it. */
  get leaderHint(): LeaderHint | undefined {
    return this.#hint
  }

  /** All known node addresses. The configured addresses are first. */
  get addresses(): string[] {
    return [...this.#endpoints.keys()]
  }

  start(): void {
    this.#pump()
  }

  close(gently = false): void {
    if (this.#status === 'closed') return
    this.#status = 'closed'
    this.#timer.set(Number.POSITIVE_INFINITY)
    this.#dialer.stopKnocking()
    this.#leader?.close(gently)
    this.#leader = undefined
    for (const endpoint of this.#endpoints.values()) this.#dialer.drop(endpoint)
  }

  /** Returns one text with the last status or error of each node address, for use in an error message. */
  describe(): string {
    return this.#book.describe()
  }

  reports(): AddressReports {
    return this.#book.reports()
  }

  /**
   * Closes the connection to a node that is no longer the leader, for example after it refused a request for that
   * reason, and searches for the new leader. `hint` is the new leader, if it was reported.
   */
  depose(link: Link, hint: LeaderHint | undefined): void {
    if (link !== this.#leader) return
    const error = new ConnectionError(link.address, 'the node leads no longer')
    link.close()
    this.#loseLeader(link, error, true)
    if (hint !== undefined && hint.node !== link.node) this.#follow(hint)
    this.#pump()
  }

  /** Closes an unusable connection to the leader and connects again. The same node may still be the leader. */
  renew(link: Link, reason: string): void {
    if (link !== this.#leader) return
    const error = new ConnectionError(link.address, reason)
    link.close()
    this.#loseLeader(link, error, true)
    this.#pump()
  }

  /**
   * Schedules a check, at most `limits.probeMs` from now, of whether the leader has responded. Call it whenever a
   * request has been sent.
   */
  touch(nowMs: number): void {
    if (this.#timer.dueMs > nowMs + this.#limits.probeMs) this.#timer.set(nowMs + this.#limits.probeMs)
  }

  /** Resets the failure counters of all node addresses. Call it when the leader has served a request. */
  settle(): void {
    for (const endpoint of this.#endpoints.values()) {
      endpoint.failures = 0
      endpoint.slowAnswers = 0
    }
  }

  onReady(link: Link): void {
    const cluster = link.welcome?.cluster
    const endpoint = this.#endpoints.get(link.address)
    if (endpoint !== undefined) endpoint.node = link.node
    if (this.#clusterId === undefined || cluster === this.#clusterId) {
      this.#book.learnAll(link.welcome?.members ?? [])
      this.onNews(link)
      return
    }
    // Reject a node of a different cluster. That cluster does not have this client's session, so its response would
    // wrongly indicate that the session is lost.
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

  onAnswer(link: Link, answer: NodeAnswer): void {
    if (link === this.#leader) this.#owner.onAnswer(link, answer)
  }

  onEvent(link: Link, event: ServerEvent): void {
    if (event.event === 'members') this.#onMembers(link, event.members)
    else if (event.event === 'mark') this.#onMark(event.mark)
    else if (event.event === 'handOver') this.#prepareHandOver(link, event)
    else if (link === this.#leader) this.#owner.onEvent(event)
  }

  /**
   * Handles bytes received on a connection. If they come from a leader that was suspected of having failed, the search
   * for another leader ends. The connections that the search has opened stay open for a while, because a busy leader
   * will soon be silent again, and repeated TLS handshakes would overload all nodes.
   */
  onHeard(link: Link): void {
    if (this.#status !== 'suspecting' || link !== this.#leader) return
    this.#status = 'following'
    this.#dialer.stopKnocking()
    this.#silence.noteFalseAlarm(this.#clock.now())
    this.#spareLinksUntilMs = this.#clock.now() + this.#limits.scoutMs
  }

  onClosed(link: Link, error: Error): void {
    if (this.#status === 'closed') return
    if (link === this.#leader) this.#loseLeader(link, error, false)
    else this.#fail(link, error)
    this.#pump()
  }

  /**
   * Handles the leader's announcement of a hand-over. Connects to the announced next leader now, so that the connection
   * is ready when it is needed.
   */
  #prepareHandOver(link: Link, { node, address }: { readonly node: number; readonly address: string }): void {
    if (link !== this.#leader || address === link.address) return
    const endpoint = this.#book.ready().find((one) => one.link.node === node) ?? this.#book.learn(address)
    if (endpoint === undefined) return
    this.#nextLeaderAddress = endpoint.address
    this.#spareLinksUntilMs = this.#clock.now() + this.#limits.scoutMs
    if (endpoint.link === undefined) this.#dial(endpoint)
    this.#pump()
  }

  /**
   * Postpones new connection attempts after the loss of the leader, if an existing connection will reveal the next
   * leader. That is a connection to the successor announced in a hand-over, or an idle (standby) connection to a
   * follower. New attempts would only add load: all clients would dial at once, and TLS handshakes are a node's most
   * expensive work.
   *
   * If no successor was announced, the lost leader is dialed again sooner than the other nodes, because perhaps only
   * the connection broke. Without TLS a connection is cheap, so the lost leader gets no extra delay.
   */
  #waitForNext(lost: string, isRefused: boolean): void {
    const next =
      this.#nextLeaderAddress === undefined ? undefined : this.#endpoints.get(this.#nextLeaderAddress)
    this.#nextLeaderAddress = undefined
    const isExpected = next?.link !== undefined
    if (!isExpected && !this.#hasStandby()) return
    const { handOverMs, electionMs } = this.#limits
    for (const endpoint of this.#endpoints.values()) {
      const isLost = !isExpected && endpoint.address === lost
      if (endpoint === next || (isLost && (isRefused || this.#options.transport.isPlain))) continue
      endpoint.dueMs = Math.max(endpoint.dueMs, this.#clock.now() + (isLost ? electionMs : handOverMs))
    }
  }

  /**
   * Returns true if a standby connection is ready to a node other than the leader. A second connection to the leader is
   * not enough: it fails together with the first, and cannot report the next leader.
   */
  #hasStandby(): boolean {
    return this.#options.standby && this.#book.ready().some(({ link }) => link.node !== this.#leader?.node)
  }

  /**
   * Returns true if the client reaches the leader through the virtual IP address, and has no standby connection to
   * another member that could report a new leader.
   */
  #hasOnlyVirtual(leader: Link): boolean {
    return leader.isVirtual && !this.#hasStandby()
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

  /** Returns true if the node on this connection reports a leader of an older term than that of the current leader. */
  #isStale(link: Link): boolean {
    return this.#leader !== undefined && compareTerms(link, this.#leader) < 0
  }

  #maybeAdopt(link: Link): void {
    if (this.#isStale(link)) return
    const current = this.#leader
    const isShorter = current?.isRelayed === true && !link.isRelayed && link.node === current.node
    if (current !== undefined) {
      // A second node claims to be the leader. Switch to it only if the current leader is suspected of having failed,
      // the new connection avoids a relay, or the new term is higher. If the terms cannot be compared, a responsive
      // leader is kept, because the second node may be out of date.
      const isWanted = this.#status === 'suspecting' || isShorter || isReplaced(current, link)
      if (!isWanted || (this.#owner.isBound() && !this.#silence.isSilent(current, this.#clock.now()))) {
        // Ping the current leader, because another node claims to be the leader. While no request is pending, only a
        // ping can show that the current leader hangs.
        if (link.node !== current.node && current.pingedMs === undefined) current.ping()
        return
      }
      const error = new ConnectionError(current.address, `${link.address} leads${isShorter ? '' : ' now'}`)
      current.close()
      this.#leader = undefined
      this.#owner.onLeaderGone(error)
    }
    const endpoint = this.#endpoints.get(link.address)
    if (endpoint?.link === link) {
      endpoint.link = undefined
      endpoint.lastError = undefined
    }
    this.#leader = link
    this.#dialer.stopKnocking()
    // After a failover with standby connections, give the new leader more time to respond. If the client suspected it
    // and dialed again, the TLS handshake would add to the load that makes the new leader slow.
    if (this.#clusterId !== undefined && this.#hasStandby()) this.#silence.noteNewLeader(this.#clock.now())
    this.#clusterId = link.welcome?.cluster
    this.#standbys.members = new Set(link.welcome?.members)
    this.#status = 'following'
    this.#nextLeaderAddress = undefined
    this.#hint = { node: link.node, address: link.leader?.address ?? link.address }
    this.#hintUntilMs = Number.POSITIVE_INFINITY
    this.#spareLinksUntilMs = this.#clock.now() + this.#limits.scoutMs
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

  /**
   * Handles a node's report of which node is the leader. If there is no connection to the reported leader yet, dials it
   * immediately, unless too many attempts at its address have failed.
   */
  #follow(hint: LeaderHint): void {
    if (this.#leader !== undefined && this.#leader.node === hint.node) return
    const news = hint.node !== this.#hint?.node
    this.#hint = hint
    if (hint.address === undefined) return
    const now = this.#clock.now()
    for (const endpoint of this.#endpoints.values()) {
      const link = endpoint.link
      if (link?.status !== 'ready' || link.node !== hint.node) continue
      // The reported leader is already connected, and should announce its leadership itself. If that announcement does
      // not arrive within the grace period, the client reconnects, and the `hello` response has the node's role.
      if (this.#hintUntilMs === Number.POSITIVE_INFINITY) this.#hintUntilMs = now + this.#limits.hintGraceMs
      return
    }
    if (this.#status === 'following') this.#beginSuspicion()
    const endpoint = this.#book.learn(hint.address)
    if (
      endpoint !== undefined &&
      endpoint.link === undefined &&
      endpoint.failures < (news ? hintedFailuresMax : 1)
    )
      this.#dial(endpoint)
  }

  #loseLeader(link: Link, error: Error, refused: boolean): void {
    this.#leader = undefined
    this.#dialer.stopKnocking()
    this.#dialer.expectMove(link)
    if (this.#status !== 'suspecting' || this.#searchStartMs > this.#clock.now()) this.#beginSearch()
    this.#status = 'seeking'
    this.#hintUntilMs = Number.POSITIVE_INFINITY
    this.#spareLinksUntilMs = Number.POSITIVE_INFINITY
    if (this.#hint?.node === link.node) this.#hint = undefined
    for (const endpoint of this.#endpoints.values()) {
      if (endpoint.address !== link.address) {
        if (refused) continue
        endpoint.failures = 0
        endpoint.dueMs = 0
        continue
      }
      endpoint.lastError = error
      // A node may accept connections and then refuse requests, or its connections may break repeatedly. Apply a
      // backoff in these cases, so that the node is not dialed in a tight loop.
      if (refused || endpoint.failures > 0) this.#dialer.postpone(endpoint)
      else {
        endpoint.failures = 1
        endpoint.dueMs = 0
      }
    }
    this.#waitForNext(link.address, refused)
    this.#owner.onLeaderGone(error)
  }

  #fail(link: Link, error: Error): void {
    const endpoint = this.#endpoints.get(link.address)
    if (endpoint === undefined || endpoint.link !== link) return
    endpoint.link = undefined
    endpoint.lastError = error
    this.#standbys.postpone(endpoint, this.#clock.now())
    this.#dialer.postpone(endpoint)
    const now = this.#clock.now()
    // If an idle (standby) connection to another node is open, that node will report the next leader. So delay the next
    // attempt at the address that has just failed: fast retries would only take CPU time from the nodes.
    if (this.#hasStandby()) endpoint.dueMs = Math.max(endpoint.dueMs, now + this.#limits.handOverMs)
    // If the node has refused `hello`, wait longer before the next attempt, because an immediate retry would most
    // likely be refused too.
    if (!(error.cause instanceof RefusedError)) return
    endpoint.dueMs = now + this.#limits.refusedMs
    if (error.cause.code === 'denied' && this.#leader === undefined) this.#owner.onDenied?.(error.cause)
  }

  #dial(endpoint: Endpoint): void {
    const now = this.#clock.now()
    const relay = this.#status !== 'following' && now >= this.#relayAtMs
    if (!this.#dialer.dial(endpoint, relay)) this.#standbys.postpone(endpoint, now)
  }

  /**
   * Closes the connection attempts that are not ready yet. An attempt that has started its handshake is kept if it can
   * become a standby connection, because the handshake would otherwise be repeated.
   */
  #dropDials(): void {
    for (const endpoint of this.#endpoints.values()) {
      const { link } = endpoint
      if (link === undefined || link.status === 'ready') continue
      if (!this.#options.standby || !link.isReached || link.relay) this.#dialer.drop(endpoint)
    }
  }

  /**
   * Runs all steps of the leader search that are due (pings, connection attempts and timeouts), and sets the single
   * timer for the next step.
   */
  #pump(): void {
    if (this.#status === 'closed') return
    const now = this.#clock.now()
    let dueMs = Number.POSITIVE_INFINITY
    if (this.#leader !== undefined) dueMs = this.#watchLeader(this.#leader, now)
    if (this.#leader === undefined || this.#status === 'suspecting') {
      if (this.#adoptClaimant()) return this.#pump()
      dueMs = Math.min(dueMs, this.#listenOrSeek(now))
    } else {
      const directMs = this.#tryDirectly(this.#leader, now)
      const othersMs = this.#options.standby
        ? this.#standbys.keep(this.#leader, { nowMs: now, scoutsUntilMs: this.#spareLinksUntilMs })
        : this.#closeSpareLinks(now)
      dueMs = Math.min(dueMs, directMs, othersMs)
    }
    this.#timer.set(dueMs)
  }

  #listenOrSeek(nowMs: number): number {
    const untilMs = this.#owner.passiveUntilMs?.() ?? nowMs
    if (nowMs < untilMs && this.#hasStandby()) {
      this.#wasPassive = true
      return untilMs
    }
    // Restart the search's timing after a period in which the client only listened. No connection was attempted in that
    // period, so it must not count toward the delay after which a follower is asked to relay.
    if (this.#wasPassive) this.#beginSearch()
    return Math.min(this.#pingStandbys(nowMs), this.#seek(nowMs))
  }

  /**
   * Switches to a connected node that has claimed leadership earlier, while the previous leader was still responding.
   * If there are several, the highest term is chosen. Returns false if no switch was made.
   */
  #adoptClaimant(): boolean {
    const silent = this.#leader?.node
    const claims = this.#book.ready().filter(({ link }) => link.leads && link.node !== silent)
    const [next] = claims.sort((one, other) => compareTerms(other.link, one.link))
    if (next !== undefined) this.#maybeAdopt(next.link)
    return next !== undefined && this.#leader === next.link
  }

  /**
   * Pings a silent leader, and starts to search for another leader if the ping is not answered in time. Returns the
   * time of the next check.
   */
  #watchLeader(link: Link, nowMs: number): number {
    const dueMs = this.#silence.watch(link, nowMs, this.#hasOnlyVirtual(link))
    if (dueMs === undefined && this.#status === 'following') this.#suspect(link)
    return dueMs ?? Number.POSITIVE_INFINITY
  }

  #beginSuspicion(): void {
    this.#status = 'suspecting'
    this.#beginSearch()
  }

  #beginSearch(afterMs = 0): void {
    this.#wasPassive = false
    this.#searchStartMs = this.#clock.now() + afterMs
    this.#relayAtMs = this.#searchStartMs + this.#limits.relayAfterMs
    if (this.#options.standby) this.#pingAtMs = this.#searchStartMs + this.#limits.electionMs
  }

  /**
   * Pings the standby connections once during a search for the leader, and returns the time of the next check. A
   * standby connection may have died unnoticed, for example during a long sleep of this machine.
   */
  #pingStandbys(nowMs: number): number {
    if (nowMs < this.#pingAtMs) return this.#pingAtMs
    this.#pingAtMs = Number.POSITIVE_INFINITY
    for (const { link } of this.#book.ready()) link.ping()
    return this.#pingAtMs
  }

  /**
   * Marks the unresponsive leader as suspected of having failed, and starts a search for another leader. The leader may
   * only be overloaded, and TLS handshakes from all its clients would keep it so. New connections are therefore delayed
   * in two cases. If a connection to another member is already open, that member will report a new leader. If the
   * client reaches only the cluster's virtual IP address, it probes that address with empty TCP connections, and ends
   * the delay when a member answers one.
   */
  #suspect(leader: Link): void {
    this.#dialer.expectMove(leader)
    this.#status = 'suspecting'
    const busyMs = this.#limits.busyLeaderMs * this.#silence.patience
    this.#beginSearch(this.#hasStandby() ? busyMs : 0)
    for (const endpoint of this.#endpoints.values()) {
      endpoint.failures = 0
      endpoint.dueMs = this.#searchStartMs
    }
    const virtual = this.#endpoints.get(leader.address)
    if (virtual === undefined || !leader.canKnock || !this.#hasOnlyVirtual(leader)) return
    virtual.dueMs += busyMs
    this.#dialer.knock(leader, virtual, () => this.#pump())
  }

  /**
   * Runs one step of the search for a leader: closes the connections that have timed out, and dials the addresses whose
   * backoff has ended. Returns the time of the next check.
   */
  #seek(nowMs: number): number {
    const { dialsMax } = this.#limits
    let dueMs = Number.POSITIVE_INFINITY
    let dials = 0
    const hintDue = nowMs >= this.#hintUntilMs
    for (const endpoint of this.#endpoints.values()) {
      const link = endpoint.link
      if (link === undefined) continue
      const ready = link.status === 'ready'
      const misled = ready && hintDue && link.node === this.#hint?.node
      const untilMs = ready ? this.#watchScout(link, nowMs) : this.#dialer.deadlineOf(endpoint, link)
      // If this follower reports a leader that the client cannot reach, the follower may be able to relay the
      // connection to that leader.
      const mayRelay = ready && !link.relay && link.leader !== undefined && !this.#book.isReached(link.leader)
      if (mayRelay) dueMs = Math.min(dueMs, Math.max(nowMs, this.#relayAtMs))
      if (nowMs >= untilMs || misled || (mayRelay && nowMs >= this.#relayAtMs)) {
        if (ready) {
          this.#dialer.drop(endpoint)
          endpoint.dueMs = 0
        } else this.#dialer.giveUp(endpoint, link)
      } else {
        dueMs = Math.min(dueMs, untilMs)
        if (!ready) dials++
      }
    }
    if (hintDue) this.#hintUntilMs = Number.POSITIVE_INFINITY
    else dueMs = Math.min(dueMs, this.#hintUntilMs)
    for (const endpoint of this.#endpoints.values()) {
      if (endpoint.link !== undefined || dials >= dialsMax) continue
      if (endpoint.dueMs <= nowMs) {
        this.#dial(endpoint)
        dials++
        dueMs = Math.min(
          dueMs,
          endpoint.link ? this.#dialer.deadlineOf(endpoint, endpoint.link) : endpoint.dueMs,
        )
      } else dueMs = Math.min(dueMs, endpoint.dueMs)
    }
    return dueMs
  }

  /**
   * Checks a connection that was opened to search for the leader, and returns when to check it next. If that time has
   * already come, the caller closes the connection. If the connection goes to the cluster's virtual IP address during a
   * failover, and calls are waiting, it is also pinged. The client then notices when the address moves to another
   * machine.
   */
  #watchScout(link: Link, nowMs: number): number {
    if (this.#dialer.isAtMovingAddress(link) && this.#owner.isWaiting())
      return this.#silence.watch(link, nowMs, true) ?? nowMs
    // Measure the idle time of a connection from its last received bytes or from the start of the search for a leader,
    // and not from when it was dialed. Otherwise a connection with a slow handshake would be closed as soon as it is
    // ready.
    return Math.max(link.heardMs, this.#searchStartMs) + this.#limits.scoutMs
  }

  /**
   * Periodically tries to connect directly to the leader while the connection is relayed through a follower. Returns
   * the time of the next attempt.
   */
  #tryDirectly(leader: Link, nowMs: number): number {
    if (!leader.isRelayed) return Number.POSITIVE_INFINITY
    if (nowMs >= this.#directAtMs) {
      this.#directAtMs = nowMs + this.#limits.directMs
      const endpoint = this.#hint?.address === undefined ? undefined : this.#book.learn(this.#hint.address)
      if (endpoint !== undefined && endpoint.link === undefined) {
        this.#spareLinksUntilMs = nowMs + this.#limits.scoutMs
        this.#dial(endpoint)
      }
    }
    return this.#directAtMs
  }

  #closeSpareLinks(nowMs: number): number {
    let some = false
    for (const endpoint of this.#endpoints.values()) if (endpoint.link !== undefined) some = true
    if (!some) return Number.POSITIVE_INFINITY
    if (nowMs < this.#spareLinksUntilMs) return this.#spareLinksUntilMs
    for (const endpoint of this.#endpoints.values()) {
      this.#dialer.drop(endpoint)
    }
    return Number.POSITIVE_INFINITY
  }
}
