import { createHash } from 'node:crypto'
import type { Ledger, Sink } from '@tranca/ledger'
import { type DutyRequest, isWildcard } from '@tranca/protocol'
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
import { OwnPlace } from './own-place.ts'
import type { Verdict } from './roll-call.ts'
import { SequenceHold } from './sequence-hold.ts'
import { isPromoted, OwnStanding } from './standing.ts'
import { storedMarks, storedWallMs } from './stored-marks.ts'

export interface MembershipOptions {
  readonly peers: Pick<PeerHub, 'ask' | 'callAgain' | 'greetAgain' | 'mayAnswer'>
  /** As far as the log knows its entries to be committed. */
  readonly commit: () => number
  /** What the ledger of a new cluster tells. */
  readonly sink: Sink
  /** Nobody else is this member, as far as can be told: it may meet the others. */
  readonly meet: () => void
  /** It is clear how this node takes part, and on its disk: the replica may run with this ledger. */
  readonly enter: (ledger: Ledger) => void
  /** This member was removed: the node ends in order. */
  readonly retire: () => void
}

/**
 * The place of this node in its cluster: its greetings, its memory of the other members, its right to vote,
 * and the check of its identity (docs/internals/members.md, "What is on disk" and "Which process is a member").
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
  /** The last greeting of each other member. An answer does not count, because it may be older. */
  readonly #greetings = new Map<number, Hello>()
  /** What each other member said last, in a greeting or in an answer. */
  readonly #latest = new Map<number, Hello>()
  readonly #place: OwnPlace
  readonly #strangers: OtherIncarnations
  readonly #hold: SequenceHold
  /** The last one that the disk knew when this node started. */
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
      level: () => ledger().level,
      hello,
      logger,
    })
    this.#place = new OwnPlace({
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
    this.#hold = new SequenceHold(context, { levels: this.levels, greetAgain: () => peers.greetAgain() })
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
    // A member that has not heard of its promotion asks for it once, and that may be before this node applies its log.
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

  /** What this node says of itself, as it stands now. */
  hello(): Hello {
    const { config, environment, ledger, name, replica, storage } = this.#context
    const listen = listenAddresses(config)
    // Where the configuration does not say how others reach this node, the ledger does.
    const [peer = ''] = listen.peer
    const recorded = isWildcard(peer) ? this.#recorded() : undefined
    const self = config.members.find(({ id }) => id === config.id) ?? recorded
    const running = replica()
    const oldServedMs = this.#hold.pendingMs
    const afterMs = probeAfterMs(config)
    const { position } = ledger()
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

  /** Another member has greeted this one: what is remembered of it, and how its log stands to this one's. */
  greeted(hello: Hello): Accepted {
    this.#heard(hello)
    this.#greetings.set(hello.id, hello)
    this.histories.met(hello, this.#memory.of(hello.id))
    this.duties.onHello(hello)
    // It belongs to a cluster by now: an empty node asks again whether it founded it as well.
    if (this.standing.standing === 'new' && hello.standing !== 'new') this.#options.peers.greetAgain()
    const memory = this.#memory.greeted(hello)
    if (!this.histories.isForked(hello.id)) this.standing.onHello(hello)
    return { memory, log: this.histories.verdictOn(hello) }
  }

  /** Another member has accepted this one's greeting. */
  accepted(welcome: WholeWelcome): void {
    const { self, memory } = welcome
    this.#heard(self)
    this.#place.accepted(self.id, memory)
    this.histories.met(self, this.#memory.of(self.id), 'as an answer')
    this.histories.answered(welcome)
    // What another history remembers says nothing about this one.
    if (!this.histories.isForked(self.id)) this.standing.onWelcome(welcome)
  }

  refused(by: Hello, refusal: Refused): void {
    this.#place.refused(by, refusal)
  }

  /** Why one that says who it is belongs to another incarnation of the cluster; undefined: it does not. */
  stranger(who: Hello): string | undefined {
    return this.#strangers.judge(who)
  }

  /** Why a member's version cannot take part: the cluster uses what it does not know. undefined: it can. */
  outdated({ name, level }: Hello): string | undefined {
    const used = this.#context.ledger().level
    if (level >= used) return undefined
    return `the cluster uses feature level ${used}, and the version of '${name}' knows levels up to ${level}: start a newer one there`
  }

  /** Why a process is no member any more: it runs on a machine that was replaced. undefined: it does not. */
  replaced({ generation = 0, id, name, peer }: Hello): string | undefined {
    const latest = this.#memory.generationOf(id)
    if (generation >= latest) return undefined
    return `another machine has replaced '${name}' at ${peer} (generation ${latest}, and this one has ${generation})`
  }

  /** The members, this one included, that have lost data and not yet caught up; each with the start at which that was found. */
  withLess(): { id: number; start: number }[] {
    return [this.hello(), ...this.#greetings.values()].flatMap((hello) => {
      const { id, joined, standing, starts } = hello
      if (this.histories.isDoubted(id)) return [{ id, start: starts }]
      // A member may not have heard yet of its promotion.
      const hasLess =
        standing === 'joining' && joined.as !== 'new' && !isPromoted(hello, this.#memory.of(id).promoted)
      return hasLess ? [{ id, start: joined.at }] : []
    })
  }

  /** No majority of the voters is still the processes that the ledger knows. Only then can the cluster run on copied disks. */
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

  /** The members that know committed entries which this log does not have. A leader has all, unless the cluster lost some. */
  ahead(): Hello[] {
    const { log } = this.#context.storage
    const { ledger, raft } = this.#context.replica()!
    // A slow disk may not have the last entries, or may still have some that they replace.
    if (log.durableEnd.term !== raft.term) return []
    return [...this.#latest.values()].filter(({ log: { committed }, position }) => {
      if (committed.index > raft.lastIndex || verdictOn(log, committed) === 'other') return true
      // The log may be cut. In the current term, a follower may apply an entry a moment before its leader.
      if (position === undefined || position.nonce === ledger.position?.nonce) return false
      return ledger.verdictOn(position) === 'lost'
    })
  }

  /** Where the log ends, as far as it is durable. */
  logEnd(): LogEnd {
    const { index, term } = this.#context.storage.log.durableEnd
    return { lastIndex: index, lastTerm: term }
  }

  /** A change of members has been applied. */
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
   * A new leader writes it into the first entry of its term: so a new cluster can do everything from its first client on.
   * Whoever has not applied its log may not know all members yet; then it waits for {@link tick}.
   */
  firstDuties(): readonly DutyRequest[] {
    const { applied, ledger, raft } = this.#context.replica()!
    // The last entry is the empty one with which the term began.
    if (applied + 1 < raft.lastIndex) return []
    const raise = this.levels.due()
    return [raise, this.heaps.due(raise?.level ?? ledger.level)].filter((duty) => duty !== undefined)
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

  /** Others say that another process is this member: that comes before anything else that they could be asked for. */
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
   * The directory remembers a later incarnation: after the next start, that one may be off. The node answers the greeting
   * while its disk writes, so that the other side learns whether this one has served. A slow disk does not keep it serving.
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

  /** It is clear how this node takes part. */
  async #takePart(verdict: Exclude<Verdict, { kind: 'wait' }>): Promise<void> {
    const { ledger, logger, probe, storage } = this.#context
    let begins = ledger()
    if (verdict.kind === 'join') {
      if (verdict.joined.as === 'less') probe?.lostVote()
      logger.warn({ reason: String(verdict.reason) }, 'takes part without a vote until it has caught up')
      await storage.beginToJoin(verdict.joined)
    } else if (verdict.kind === 'found') {
      begins = await this.#found(verdict.founding)
    } else if (storage.rejoining && this.standing.standing === 'member') {
      // Its own log says that it was promoted: it learnt that only with this start.
      this.#promoted()
    }
    this.#options.enter(begins)
  }

  async #found(founding: ReadonlyMap<number, string>): Promise<Ledger> {
    const { config, logger, storage } = this.#context
    // At once: whoever greets from now on is told that it belongs to the founders.
    this.#memory.founded(founding)
    logger.info({ members: config.members.map((member) => member.name) }, 'founds a new cluster')
    await storage.rememberFounding([...founding])
    const { ledger, changes, meta } = foundingRows(config.members, this.#options.sink)
    await storage.found(changes, meta)
    return ledger
  }

  /** This node's start number `promoted` was made a voter, as far as the configuration goes that it has applied. */
  #follow(electorate: Electorate, promoted = 0): void {
    this.standing.follow(electorate)
    if (this.standing.standing !== 'joining' || !electorate.voters.includes(this.#context.config.id)) return
    this.standing.promotedBy(promoted)
    // Either the others have learnt that it votes again, or they must hear that it still must not.
    if (this.standing.standing === 'joining') this.#options.peers.greetAgain()
  }

  #promoted(): void {
    const { fail, logger, probe, storage } = this.#context
    logger.info('has caught up: votes again')
    // The count that it goes by may be one that only the others remembered.
    storage
      .endToJoin(this.standing.starts)
      .then(() => probe?.votesAgain())
      .catch((error: unknown) => fail(error as Error))
    this.#options.peers.greetAgain()
  }

  /** This member as the ledger has it. */
  #recorded() {
    const { config, ledger } = this.#context
    return ledger()
      .members()
      .find(({ id }) => id === config.id)
  }

  /** Which start of this node was made a voter, by what its directory holds. */
  #knownPromotion(): number {
    const { config, storage } = this.#context
    const isVoter = storage.meta.confState.voters.includes(config.id)
    const applied = isVoter ? (this.#recorded()?.promoted ?? 0) : 0
    return Math.max(applied, storedPromotion(storage.log, config.id))
  }
}

/** What founders must agree on. Other paths to a member are nobody's business but the node's that dials them. */
function digestOf(members: readonly MemberConfig[]): string {
  const founders = members.map(({ id, name, peer, client }) => ({ id, name, peer, client }))
  return createHash('sha256').update(JSON.stringify(founders)).digest('hex').slice(0, 16)
}
