import { createHash } from 'node:crypto'
import type { Ledger, Sink } from '@tranca/ledger'
import { type DutyRequest, isWildcard, levelMin } from '@tranca/protocol'
import type { ConfChange, ConfState } from '@tranca/raft-ts'
import type { Sentence } from '@tranca/tool/sentences'
import { listenAddresses } from '../config/load.ts'
import type { MemberConfig } from '../config/schema.ts'
import { randomHex } from '../environment/environment.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import {
  type Accepted,
  type Hello,
  PEER_VERSION,
  type Refused,
  type WholeWelcome,
} from '../peers/greeting.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { probeAfterMs } from '../peers/probe-after.ts'
import { commandOf, promotedStart } from '../replica/changes.ts'
import { VERSION } from '../version.ts'
import { type Electorate, storedElectorates, storedPromotion } from './electorate.ts'
import { FeatureLevels } from './feature-levels.ts'
import { foundingRows } from './founding.ts'
import { Heaps } from './heaps.ts'
import { Histories } from './histories.ts'
import type { LogEnd } from './log-end.ts'
import { verdictOn } from './log-points.ts'
import { MemberDuties } from './member-duties.ts'
import { PeerMemory } from './memory.ts'
import { Moves } from './moves.ts'
import { OtherIncarnations } from './other-incarnations.ts'
import { OwnIdentityCheck } from './own-place.ts'
import type { RollCallVerdict } from './roll-call.ts'
import { SequenceHold } from './sequence-hold.ts'
import { isPromoted, OwnStanding } from './standing.ts'
import { storedMarks, storedWallMs } from './stored-marks.ts'

export interface MembershipOptions {
  readonly peers: Pick<PeerHub, 'ask' | 'callAgain' | 'greetAgain' | 'mayAnswer'>
  /** Returns the highest log index that this node has recorded as committed. */
  readonly commit: () => number
  /** The receiver of the events and results from the ledger that is created when this node founds a new cluster. */
  readonly sink: Sink
  /**
   * Starts connecting to the other members. Called once the start-up check has found no other process that runs as this
   * member.
   */
  readonly meet: () => void
  /**
   * Starts the Raft replica with this ledger. Called once the node has decided how it takes part in the cluster, and
   * has stored that decision on disk.
   */
  readonly enter: (ledger: Ledger) => void
  /** Shuts the node down cleanly. Called when this member has been removed from the cluster. */
  readonly retire: () => void
}

/**
 * Manages this node's membership in its cluster: its handshakes with other members, its records of their starts and
 * logs, its right to vote, and the check that no other process runs under its id (docs/internals/members.md, "What is
 * on disk" and "Which process is a member").
 */
export class Membership implements Part {
  readonly histories: Histories
  readonly standing: OwnStanding
  readonly duties: MemberDuties
  readonly levels: FeatureLevels
  readonly heaps: Heaps
  readonly #context: NodeContext
  readonly #options: MembershipOptions
  readonly #run: string
  readonly #founders: string
  readonly #memory = new PeerMemory()
  /**
   * The last greeting (handshake request) from each other member. Responses to this node's greetings are not stored in
   * this map, because a response may be older than a greeting.
   */
  readonly #greetings = new Map<number, Hello>()
  /**
   * The latest handshake data from each other member, whether it came in the member's greeting or in a response to this
   * node's greeting.
   */
  readonly #latest = new Map<number, Hello>()
  readonly #place: OwnIdentityCheck
  readonly #strangers: OtherIncarnations
  readonly #hold: SequenceHold
  /**
   * The last committed list of voters that was on disk when this node started. Undefined if the data directory was
   * empty.
   */
  readonly #storedElectorate: Electorate | undefined

  constructor(context: NodeContext, options: MembershipOptions) {
    this.#context = context
    this.#options = options
    const { config, environment, ledger, logger, members, metrics, replica, storage } = context
    const { clock } = environment
    const { peers } = options
    this.#run = randomHex(environment, 8)
    this.#founders = digestOf(config.members)
    const hello = () => this.hello()
    const written = (work: Promise<void>) => void work.catch((error: unknown) => context.fail(error as Error))
    this.histories = new Histories({
      self: config.id,
      log: storage.log,
      commit: options.commit,
      clock,
      logger,
      nameOf: (id) => members.find(id)?.name ?? String(id),
      stored: storage.forks,
      changed: (forks) => written(storage.setForks(forks)),
      greetAgain: () => peers.greetAgain(),
    })
    this.levels = new FeatureLevels(context)
    this.heaps = new Heaps(context)
    this.duties = new MemberDuties({
      self: config.id,
      replica: () => replica()!,
      memory: this.#memory,
      members: () => members.all(),
      moves: new Moves({ clock, logger, ask: (address, answered) => peers.ask(address, answered) }),
      levels: this.levels,
      hello,
      logger,
    })
    this.#place = new OwnIdentityCheck({
      clock,
      logger,
      hello,
      recorded: () => this.#recorded()?.peer,
      stop: (error) => (error ? context.fail(error) : options.retire()),
    })
    this.#strangers = new OtherIncarnations({
      own: hello,
      mayVote: () => this.standing.mayVote,
      clock,
      logger,
      superseded: (error, by) => this.#superseded(error, by),
      served: (wallMs) => this.#hold.served(wallMs),
    })
    this.#hold = new SequenceHold(context, () => peers.greetAgain())
    const { index, confState } = storage.meta
    const isFresh = index === 0
    const electorates = isFresh
      ? [{ index: 0, voters: config.members.map((member) => member.id) }]
      : storedElectorates(storage.log, { index, voters: confState.voters })
    this.#storedElectorate = isFresh ? undefined : electorates[0]
    const { directoryId, founding, joined } = storage.superblock
    this.#memory.founded(new Map(founding))
    for (const member of ledger().members()) this.#memory.remember(member.id, member)
    for (const mark of storedMarks(storage.log)) this.#memory.remember(mark.id, mark)
    // Load the committed promotions of learners to voters from the stored log. A member that has missed its own
    // promotion learns of it from this node's handshake response, which may be sent before this node has applied its
    // log.
    for (const id of confState.learners) {
      const promoted = storedPromotion(storage.log, id, storage.log.hardState.commit)
      this.#memory.remember(id, { ...this.#memory.of(id), promoted })
    }
    const own = { starts: storage.starts, joined }
    const isJoining = storage.rejoining && !isPromoted(own, this.#knownPromotion())
    this.standing = new OwnStanding({
      self: config.id,
      own: {
        ...own,
        ...this.logEnd(),
        standing: isJoining ? 'joining' : isFresh ? 'new' : 'member',
        run: this.#run,
        directory: directoryId,
        term: storage.log.hardState.term,
        remembers: this.#memory.furthest,
      },
      electorates,
      foundingBan: context.foundingBan,
      clock,
      graceMs: 2 * config.timing.heartbeatMs,
      others: peers,
      decide: (verdict) => written(this.#takePart(verdict)),
      promoted: () => this.#promoted(),
      raised: (raised) => written(storage.beginToJoin(raised)),
    })
    metrics.gauge('tranca_votes', '1 while this node votes; 0 until it has caught up', () =>
      Number(this.standing.mayVote),
    )
  }

  /** Builds this node's greeting, the handshake data that describes its current identity and state to other members. */
  hello(): Hello {
    const { config, environment, ledger, name, replica, storage } = this.#context
    const listen = listenAddresses(config)
    // If this node listens on a wildcard address and the configuration does not list its public addresses, take them
    // from the ledger.
    const [peer = ''] = listen.peer
    const recorded = isWildcard(peer) ? this.#recorded() : undefined
    const self = config.members.find(({ id }) => id === config.id) ?? recorded
    const running = replica()
    const oldServedMs = this.#hold.pendingMs
    const afterMs = probeAfterMs(config)
    const { position } = ledger().recovery
    return {
      version: PEER_VERSION,
      level: environment.featureLevel,
      software: VERSION,
      cluster: config.cluster,
      incarnation: ledger().incarnation,
      id: config.id,
      name,
      peer: self?.peer ?? peer,
      client: self?.client ?? listen.client,
      standing: this.standing.standing,
      starts: this.standing.starts,
      ...(config.generation !== undefined && { generation: config.generation }),
      run: this.#run,
      ...this.logEnd(),
      term: storage.log.hardState.term,
      remembers: this.#memory.furthest,
      directory: storage.superblock.directoryId,
      joined: this.standing.joined,
      takesPart: this.standing.isDecided,
      log: this.histories.points,
      forks: this.histories.forks,
      doubts: this.histories.doubts,
      founders: this.#founders,
      foundingLevel: levelMin,
      ...(this.#context.foundingBan && { refusesFounding: true }),
      virtualAddress: config.virtualAddress?.address ?? '',
      wall: {
        nowMs: Math.floor(environment.clock.wallMs()),
        writtenMs: Math.floor(storedWallMs(storage.log) || ledger().wallMs),
      },
      ...(oldServedMs !== undefined && { oldServedMs }),
      ...(position && { position }),
      ...(afterMs !== undefined && { probeAfterMs: afterMs }),
      ...(environment.heapBytes !== undefined && { heapBytes: environment.heapBytes }),
      electorate: running
        ? { index: running.applied, voters: running.confState.voters }
        : this.#storedElectorate,
    }
  }

  /**
   * Processes another member's greeting (handshake request). Returns the data for the response: what this node had
   * recorded about that member, and how the two logs compare.
   */
  greeted(hello: Hello): Accepted {
    this.#heard(hello)
    this.#greetings.set(hello.id, hello)
    this.histories.met(hello, this.#memory.of(hello.id))
    this.duties.onHello(hello)
    // This node is still empty, but the other member already belongs to a cluster. Repeat the handshake, to learn
    // whether this node is one of that cluster's founders.
    if (this.standing.standing === 'new' && hello.standing !== 'new') this.#options.peers.greetAgain()
    const memory = this.#memory.greeted(hello)
    if (!this.histories.isForked(hello.id)) this.standing.onHello(hello)
    return { memory, log: this.histories.verdictOn(hello) }
  }

  /** Processes the response of a member that has accepted this node's greeting (handshake request). */
  accepted(welcome: WholeWelcome): void {
    const { self, memory } = welcome
    this.#heard(self)
    this.#place.accepted(self.id, memory)
    this.histories.met(self, this.#memory.of(self.id), 'as an answer')
    this.histories.answered(welcome)
    // Ignore the response of a member with a forked log when deciding whether this node may vote. That member's records
    // describe a different history.
    if (!this.histories.isForked(self.id)) this.standing.onWelcome(welcome)
  }

  refused(by: Hello, refusal: Refused): void {
    this.#place.refused(by, refusal)
  }

  /**
   * Returns an explanation if the sender of a handshake belongs to another incarnation of the cluster (each restore
   * from backup starts a new one). Returns undefined for the same incarnation.
   */
  stranger(who: Hello): string | undefined {
    return this.#strangers.judge(who)
  }

  /** Returns the refusal for a member whose release cannot take part, or undefined if it can. */
  otherRelease(who: Hello): Refused | undefined {
    return this.levels.refusalOf(who, who.standing === 'new' && this.standing.standing === 'new')
  }

  /**
   * Returns an explanation if the sender of a handshake runs on a machine that another machine has replaced as this
   * member. Returns undefined if the machine was not replaced.
   */
  replaced({ generation = 0, id, name, peer }: Hello): string | undefined {
    const latest = this.#memory.generationOf(id)
    if (generation >= latest) return undefined
    return `another machine has replaced '${name}' at ${peer} (generation ${latest}, and this one has ${generation})`
  }

  /**
   * Returns the members, including this one, that have lost data and have not yet caught up. Each comes with the start
   * count at which the loss was detected.
   */
  withLess(): { id: number; start: number }[] {
    const less = new Map<number, { id: number; start: number }>()
    // Read both a member's greeting and its latest handshake data, which may be a response. Either can be missing or
    // older than the other.
    for (const hello of [this.hello(), ...this.#latest.values(), ...this.#greetings.values()]) {
      const { id, joined, standing, starts } = hello
      // A member that reports that it is still rejoining may not have learned yet of its promotion to voter. So also
      // check this node's record of promotions.
      const hasLess =
        standing === 'joining' && joined.as !== 'new' && !isPromoted(hello, this.#memory.of(id).promoted)
      if (this.histories.isDoubted(id)) less.set(id, { id, start: starts })
      else if (hasLess) less.set(id, { id, start: joined.at })
    }
    return [...less.values()]
  }

  /** Returns true if this process has had a handshake with the member, or is that member. */
  hasMet(id: number): boolean {
    return id === this.#context.config.id || this.#latest.has(id)
  }

  /**
   * Returns true if the cluster as a whole has restarted: no majority of the voters still runs the process that the
   * ledger recorded for it. Only after such a restart can the members be running on copies of their disks.
   */
  isRestart(isConnected: (id: number) => boolean): boolean {
    const { config, ledger, replica } = this.#context
    const { voters } = replica()!.confState
    const runOf = (id: number) =>
      id === config.id ? this.#run : isConnected(id) && this.#latest.get(id)?.run
    const kept = ledger()
      .members()
      .filter(({ id, run }) => voters.includes(id) && run === runOf(id))
    return kept.length <= voters.length / 2
  }

  /**
   * Returns the handshake data of the members that report committed entries which this leader's log lacks. A leader has
   * all committed entries, unless the cluster has lost data.
   */
  ahead(): Hello[] {
    const { log } = this.#context.storage
    const { ledger, raft } = this.#context.replica()!
    // Do not compare this leader's log with other members' logs until an entry of the current term is on its disk.
    // Until then, a slow disk may lack the latest entries, or may still hold entries that were replaced.
    if (log.durableEnd.term !== raft.term) return []
    return [...this.#latest.values()].filter(({ log: { committed }, position }) => {
      if (committed.index > raft.lastIndex || verdictOn(log, committed) === 'other') return true
      // Also compare how far the member's ledger and this leader's ledger have come, because the log entries may have
      // been compacted. Skip a position from the current term (each term has a random `nonce`), because a follower may
      // apply an entry a moment before its leader.
      if (position === undefined || position.nonce === ledger.recovery.position?.nonce) return false
      return ledger.recovery.verdictOn(position) === 'lost'
    })
  }

  /** Returns the index and term of the last log entry that is safely on disk. */
  logEnd(): LogEnd {
    const { index, term } = this.#context.storage.log.durableEnd
    return { lastIndex: index, lastTerm: term }
  }

  /**
   * Updates the recorded promotions, and this node's right to vote, after a Raft membership change has been applied.
   */
  changed(change: ConfChange, { voters }: ConfState): void {
    const command = commandOf(change)
    if (command?.op === 'member.promoted') {
      const { mark } = command
      this.#memory.remember(mark.id, { ...mark, promoted: mark.starts })
    }
    const { config, replica } = this.#context
    this.#follow({ index: replica()!.applied, voters }, promotedStart(change, config.id))
  }

  start(): void {
    this.#place.look(
      (address, answered) => this.#options.peers.ask(address, answered),
      () => {
        this.standing.begin()
        this.#options.meet()
      },
    )
  }

  takesPart(): void {
    this.#options.peers.greetAgain()
  }

  tick(): void {
    this.duties.tick()
    this.#hold.propose()
  }

  /**
   * Returns the commands that a new leader writes into the first entry of its term: the feature level and the smallest
   * heap size. So a new cluster has all features from its first client on. A leader that has not yet applied its log
   * may not have the full list of members, so it leaves these commands to {@link tick}.
   */
  firstDuties(): readonly DutyRequest[] {
    const { applied, raft } = this.#context.replica()!
    // Return no commands if earlier entries are still unapplied. The `+ 1` allows for the last entry, the empty one
    // with which the term began.
    if (applied + 1 < raft.lastIndex) return []
    return [this.levels.due(), this.heaps.due()].filter((duty) => duty !== undefined)
  }

  serving(): void {
    this.standing.leads()
    this.#hold.propose()
  }

  applied(command: DutyRequest): void {
    if (command.op === 'member.seen') for (const mark of command.marks) this.#memory.remember(mark.id, mark)
  }

  installed(ledger: Ledger, index: number): void {
    for (const member of ledger.members()) this.#memory.remember(member.id, member)
    const { voters } = this.#context.replica()!.confState
    this.#follow({ index, voters }, this.#memory.of(this.#context.config.id).promoted)
  }

  memberRemoved(id: number): void {
    this.#greetings.delete(id)
    this.#latest.delete(id)
    this.duties.forget(id)
    this.histories.forget(id)
    this.#place.forget(id)
    const { config, members, replica } = this.#context
    const words = id === config.id ? members.removal(id) : undefined
    if (words !== undefined) this.#place.leaves(words, replica()!.confState.voters)
  }

  mayStand(): boolean {
    if (this.#context.storage.superblock.supersededBy !== undefined) return false
    return this.standing.mayStand(this.logEnd()) && this.histories.mayStand
  }

  /**
   * True while another member refuses this process because it distrusts the process, or because another process runs as
   * this member. That problem is reported instead of the list of members for which this node waits.
   */
  get isRefused(): boolean {
    return this.#place.complaints.length > 0
  }

  complaints(): Sentence[] {
    return [this.#place.complaints, this.#strangers.complaint ?? [], this.histories.complaints].flat()
  }

  warnings(): Sentence[] {
    return this.#hold.warnings()
  }

  #heard(hello: Hello): void {
    this.#latest.set(hello.id, hello)
    this.levels.heard(hello)
    this.heaps.heard(hello)
    if (hello.oldServedMs !== undefined) this.#hold.served(hello.oldServedMs)
  }

  /**
   * Stops this node because the cluster was restored from a backup, and this node's data is from before the restore.
   * Without `by` (the id of the restored cluster), the node stops at once.
   * With `by`, the id is stored on disk, because the restored members may be down at this node's next start. The stop
   * is then delayed by one heartbeat, so that the node still answers the restored member's handshake and reports when
   * it last served clients. The stop does not wait for a slow disk.
   */
  #superseded(error: Error, by: string | undefined): void {
    const { config, environment, fail, logger, storage } = this.#context
    if (by === undefined) return fail(error)
    if (storage.superblock.supersededBy !== undefined) return
    storage
      .rememberIncarnations({ supersededBy: by })
      .catch((cause: unknown) => logger.error({ err: cause }, 'the directory cannot record the restore'))
    environment.clock.after(config.timing.heartbeatMs, () => fail(error))
  }

  /**
   * Carries out the start-up decision (join without a vote, found a new cluster, or continue as before), and then
   * starts the replica.
   */
  async #takePart(verdict: Exclude<RollCallVerdict, { kind: 'wait' }>): Promise<void> {
    const { ledger, logger, probe, storage } = this.#context
    let begins = ledger()
    if (verdict.kind === 'join') {
      if (verdict.joined.as === 'less') probe?.lostVote()
      logger.warn({ reason: String(verdict.reason) }, 'takes part without a vote until it has caught up')
      await storage.beginToJoin(verdict.joined)
    } else if (verdict.kind === 'found') {
      begins = await this.#found(verdict.founding)
    } else if (storage.rejoining && this.standing.standing === 'member') {
      // This node's own log contains its promotion to voter, which the node discovered only at this start. Complete the
      // promotion now.
      this.#promoted()
    }
    this.#options.enter(begins)
  }

  async #found(founding: ReadonlyMap<number, string>): Promise<Ledger> {
    const { config, logger, storage } = this.#context
    // Record the founding members in memory before the disk write, so that each founder that sends a handshake from now
    // on learns that it is a founder.
    this.#memory.founded(founding)
    logger.info({ members: config.members.map((member) => member.name) }, 'founds a new cluster')
    await storage.rememberFounding([...founding])
    const { ledger, changes, meta } = foundingRows(config.members, this.#options.sink)
    await storage.found(changes, meta)
    return ledger
  }

  /**
   * Records a newly applied list of voters, and restores this node's vote if the node was rejoining and has been
   * promoted.
   *
   * @param promoted the start count of this node that the applied promotion names, or 0 if there is no promotion
   */
  #follow(electorate: Electorate, promoted = 0): void {
    this.standing.follow(electorate)
    if (this.standing.standing !== 'joining' || !electorate.voters.includes(this.#context.config.id)) return
    this.standing.promotedBy(promoted)
    // If this node is listed as a voter but is still rejoining, the promotion was not meant for this data directory.
    // Repeat the handshake, so that the other members learn that this node still must not vote.
    if (this.standing.standing === 'joining') this.#options.peers.greetAgain()
  }

  #promoted(): void {
    const { fail, logger, probe, storage } = this.#context
    logger.info('has caught up: votes again')
    // Store on disk that this node has finished rejoining the cluster. Store its start count too, because the count may
    // have been raised to exceed what the other members had recorded for this node.
    storage
      .endToJoin(this.standing.starts)
      .then(() => probe?.votesAgain())
      .catch((error: unknown) => fail(error as Error))
    this.#options.peers.greetAgain()
  }

  /** Returns the ledger's row for this member, or undefined if the ledger has none. */
  #recorded() {
    const { config, ledger } = this.#context
    return ledger()
      .members()
      .find(({ id }) => id === config.id)
  }

  /**
   * Returns the start count at which this node was last promoted to voter, according to its own checkpoint and log.
   * Returns 0 if they contain no promotion.
   */
  #knownPromotion(): number {
    const { config, storage } = this.#context
    const isVoter = storage.meta.confState.voters.includes(config.id)
    const applied = isVoter ? (this.#recorded()?.promoted ?? 0) : 0
    return Math.max(applied, storedPromotion(storage.log, config.id))
  }
}

/**
 * Returns a hash of the member list, on which all founders of a new cluster must agree. A member's additional network
 * addresses are left out, because they concern only the node that connects to them.
 */
function digestOf(members: readonly MemberConfig[]): string {
  const founders = members.map(({ id, name, peer, client }) => ({ id, name, peer, client }))
  return createHash('sha256').update(JSON.stringify(founders)).digest('hex').slice(0, 16)
}
