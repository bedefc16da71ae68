import type { Joined } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Hello, Memory, Welcome } from '../peers/greeting.ts'
import { say } from '../texts/reports.ts'
import type { Electorate } from './electorate.ts'
import { furthest, type LogEnd, reaches } from './log-end.ts'

export type Standing = 'new' | 'joining' | 'member'

/** The data that a starting node has about its own state, before it contacts the other members. */
export interface OwnState extends LogEnd {
  readonly standing: Standing
  readonly starts: number
  readonly run: string
  /** The random id of this node's data directory. The id changes when the directory is wiped. */
  readonly directory: string
  readonly joined: Joined
  /** The latest Raft term that this node has seen. */
  readonly term: number
  /** The highest committed log index that any member has had, according to this node's records. */
  readonly remembers: number
}

export type RollCallVerdict =
  /** Too few members have answered so far, so the starting node does not take part in the cluster yet. */
  | { readonly kind: 'wait' }
  /**
   * The starting node takes part in the cluster in the role that it had before. Normally this means that a quorum of
   * members has no evidence that the node has lost data. A node that was already rejoining continues without a vote.
   */
  | { readonly kind: 'vouched' }
  /**
   * All founding members have empty data directories, so they create a new cluster. `founding` has their directory ids,
   * by member id.
   */
  | { readonly kind: 'found'; readonly founding: ReadonlyMap<number, string> }
  /**
   * This node has less data than the other members recorded for it, or was never a member. It takes part without a vote
   * until it has caught up.
   */
  | { readonly kind: 'join'; readonly joined: Joined; readonly reason: Sentence }

/**
 * The condition under which a node that has lost data may still vote. The candidate's log must be at least as up to
 * date as `end`, and the election's term must be later than `term`.
 */
export interface Ballot {
  readonly end: LogEnd
  readonly term: number
}

/** The reasons why the available voters are not enough for the cluster to elect a leader. */
export interface Lack {
  /** The ids of the voters that have not answered this node's handshake. */
  readonly unheard: readonly number[]
  /**
   * The ids of the voters whose data directories are empty, although no administrator has confirmed that the old data
   * is lost.
   */
  readonly empty: readonly number[]
  /**
   * The range of committed entries that member `by` has a record of, but that no available log contains. Undefined if
   * no entries are missing.
   */
  readonly missing: { readonly from: number; readonly to: number; readonly by: number } | undefined
}

/**
 * Decides whether a starting node may take part in the cluster. A node cannot detect alone that its data directory is
 * an old copy, or that an empty directory once had data (docs/internals/members.md, "What is on disk"). So it first
 * asks the other members for their records of it: its start count, its process run, and the end of its log.
 *
 * An empty node founds a cluster only together with **all** founders, each with an empty directory, or when a founder
 * reports that this very directory took part in the founding. Any other member that it meets proves that a cluster
 * exists already, so the node joins. If one founder knows of an earlier cluster, all wait for that cluster.
 *
 * The voters may have changed while the node was away, or since the checkpoint that it fell back to. So the quorum is
 * counted in the newest list of voters that this node or another member has. Evidence that the node has lost data is
 * accepted from any member.
 *
 * If no quorum of intact members is left and **all** voters have answered, no more data exists anywhere. Then the
 * members with the most up-to-date log may lead, and members that have lost data may vote only for them
 * ({@link ballot}; docs/decisions, "When all have less").
 */
export class RollCall {
  readonly #self: number
  #own: OwnState
  /**
   * The lists of voters in which a quorum is counted: the newest committed list, and later lists that may be committed.
   * For a new cluster, the only list is that of the founders.
   */
  #electorates: readonly Electorate[]
  /** The newest list of voters that is known to have been committed, even if that list does not include this node. */
  #newest: Electorate
  readonly #ownBan: Sentence | undefined
  readonly #heard = new Map<number, Welcome>()
  /** The latest handshake data from each member, whether it came in a response or in the member's own greeting. */
  readonly #latest = new Map<number, Hello>()
  /** The highest Raft term that any member has reported in a handshake. */
  newestTerm = 0

  constructor(options: {
    self: number
    own: OwnState
    electorates: readonly Electorate[]
    foundingBan?: Sentence | undefined
  }) {
    this.#ownBan = options.foundingBan
    this.#self = options.self
    this.#own = options.own
    this.#electorates = options.electorates
    this.#newest = options.electorates[0]!
  }

  /** Why this node founds no cluster: it, or another founder, knows of an earlier one. Undefined if none of them does. */
  get foundingBan(): Sentence | undefined {
    const other = this.#voters().find(({ refusesFounding }) => refusesFounding)
    return this.#ownBan ?? (other && say('emptyWithOther', { name: other.name }))
  }

  /** True if all other voters have answered this node's handshake, so that no voter can still bring new evidence. */
  get hasHeardAll(): boolean {
    return this.#electorates.every(({ voters }) =>
      voters.every((id) => id === this.#self || this.#heard.has(id)),
    )
  }

  /**
   * True if a majority of the voters, counting this node, has answered the handshake. Members that are empty or still
   * rejoining are not counted.
   */
  get isQuorum(): boolean {
    const self = this.#own.standing === 'member' ? 1 : 0
    return this.#ownElectorates.some(
      ({ voters }) =>
        self + voters.filter((id) => this.#heard.get(id)?.self.standing === 'member').length >
        voters.length / 2,
    )
  }

  onWelcome({ self: answer, memory }: Welcome): RollCallVerdict {
    const self = this.#latestOf(answer)
    this.#heard.set(self.id, { self, memory })
    this.follow(self.electorate)
    const less = contradiction(this.#own, memory)
    if (less) return this.#join(memory.starts, say('remembers', { name: self.name, less }))
    if (this.#own.standing === 'new') {
      // The responding member reports that this node's directory is one of the cluster's founders, so complete the
      // founding. This node need not have met all other founders: they complete the founding too, and will contact this
      // node.
      if (memory.founders.length > 0) return { kind: 'found', founding: new Map(memory.founders) }
      // This node has an empty data directory, so it joins if the responding member already belongs to a cluster.
      // Ignore the response if newer handshake data from that member has arrived (`self !== answer`): the old response
      // may lack the list of founders, which could include this node.
      if (self === answer && this.#belongs(self))
        return this.#join(memory.starts, say('belongsAlready', { name: self.name }))
    }
    return this.verdict()
  }

  /**
   * Processes a member's greeting (handshake request), also after this node's start-up decision, and returns the
   * current verdict. If the member has restarted, its earlier response is discarded, and the member counts again only
   * after its new process has responded.
   */
  onHello(greeting: Hello): RollCallVerdict {
    const hello = this.#latestOf(greeting)
    const heard = this.#heard.get(hello.id)
    if (heard?.self.run === hello.run) this.#heard.set(hello.id, { self: hello, memory: heard.memory })
    else this.#heard.delete(hello.id)
    this.follow(hello.electorate)
    return this.verdict()
  }

  /**
   * Updates this node's own state after it has changed since the start, for example when the node begins to rejoin or
   * becomes a voter.
   */
  became(own: Partial<OwnState>): void {
    this.#own = { ...this.#own, ...own }
  }

  /**
   * Adopts a list of voters that this node or another member has applied, if the list is newer. An applied list is
   * always committed.
   */
  follow(applied: Electorate | undefined): void {
    if (this.#own.standing === 'new' || applied === undefined) return
    if (applied.index > this.#newest.index) this.#newest = applied
    if (applied.index <= this.#electorates[0]!.index || !applied.voters.includes(this.#self)) return
    this.#electorates = [applied, ...this.#electorates.filter(({ index }) => index > applied.index)]
  }

  /**
   * Returns the start-up decision that follows from the responses received so far. The only node of a cluster, and a
   * node that is already rejoining, do not have to wait for responses.
   */
  verdict(): RollCallVerdict {
    const { standing } = this.#own
    if (standing === 'joining') return { kind: 'vouched' }
    const own = this.#ownElectorates
    if (own.length === 0) {
      return standing === 'member' ? { kind: 'vouched' } : this.#join(0, say('notFounder'))
    }
    if (standing === 'new') {
      if (this.foundingBan !== undefined) return { kind: 'wait' }
      const isWhole = own.every((founders) => this.#count(founders, 'new') === founders.voters.length)
      return isWhole ? { kind: 'found', founding: this.#directories() } : { kind: 'wait' }
    }
    return this.isQuorum || this.ballot() !== undefined ? { kind: 'vouched' } : { kind: 'wait' }
  }

  /**
   * Returns the condition for an emergency election, when all voters have answered but too few of them have intact
   * data. No other data exists then, so the member with the most up-to-date log may lead. Returns undefined if that
   * situation is not established, or if this node started empty and so cannot compare logs.
   */
  ballot(): Ballot | undefined {
    const { standing, joined } = this.#own
    if (standing === 'new' || (standing === 'joining' && joined.as !== 'less')) return undefined
    if (this.isQuorum || !this.#newest.voters.includes(this.#self)) return undefined
    const { unheard, empty, missing } = this.lack()
    if (unheard.length > 0 || empty.length > 0 || missing !== undefined) return undefined
    return {
      end: this.#furthest(),
      term: Math.max(this.#own.term, ...this.#voters().map(({ term }) => term)),
    }
  }

  /**
   * Returns the possible reasons why this node has to wait: voters that have not answered, voters with empty
   * directories, and missing log entries.
   */
  lack(): Lack {
    const ids = [...new Set(this.#electorates.flatMap(({ voters }) => voters))].filter(
      (id) => id !== this.#self,
    )
    const heard = this.#voters()
    const end = this.#furthest().lastIndex
    const knows = [{ id: this.#self, remembers: this.#own.remembers }, ...heard].reduce((best, one) =>
      one.remembers > best.remembers ? one : best,
    )
    return {
      unheard: ids.filter((id) => !this.#heard.has(id)),
      // A new node does not report empty voters as a problem, because all founders of a new cluster are empty.
      empty: this.#own.standing === 'new' ? [] : heard.filter(isEmpty).map(({ id }) => id),
      missing: knows.remembers > end ? { from: end + 1, to: knows.remembers, by: knows.id } : undefined,
    }
  }

  /**
   * Stores and returns the newer of this handshake data and the data already held for the member. A member's greetings
   * and responses arrive over two connections, so a greeting may overtake an older response.
   */
  #latestOf(hello: Hello): Hello {
    this.newestTerm = Math.max(this.newestTerm, hello.term)
    const known = this.#latest.get(hello.id)
    const latest = known?.run === hello.run && isBefore(hello, known) ? known : hello
    this.#latest.set(hello.id, latest)
    return latest
  }

  get #ownElectorates(): readonly Electorate[] {
    return this.#electorates.filter(({ voters }) => voters.includes(this.#self))
  }

  /**
   * Returns true if the sender of a handshake proves that a cluster exists already. A node that only waits to be added,
   * and is not one of the founders, proves nothing.
   */
  #belongs({ id, standing }: Hello): boolean {
    if (standing === 'joining') return this.#electorates.some(({ voters }) => voters.includes(id))
    return standing === 'member'
  }

  /**
   * Counts the voters that have answered with the given standing (new, joining or member). This node is always counted
   * if it is a voter.
   */
  #count({ voters }: Electorate, wanted: Standing): number {
    return voters.filter((id) => id === this.#self || this.#heard.get(id)?.self.standing === wanted).length
  }

  /** Returns the latest handshake data of the other voters that have answered. */
  #voters(): Hello[] {
    return [...this.#heard.values()]
      .map(({ self }) => self)
      .filter(({ id }) => id !== this.#self && this.#electorates.some(({ voters }) => voters.includes(id)))
  }

  #furthest(): LogEnd {
    return furthest([this.#own, ...this.#voters()])
  }

  #directories(): ReadonlyMap<number, string> {
    const others = [...this.#heard].map(([id, { self }]) => [id, self.directory] as const)
    return new Map([[this.#self, this.#own.directory], ...others])
  }

  #join(remembered: number, reason: Sentence): RollCallVerdict {
    const at = Math.max(remembered, this.#own.starts) + 1
    return { kind: 'join', joined: { at, as: this.#own.standing === 'new' ? 'new' : 'less' }, reason }
  }
}

/**
 * Returns true if handshake `one` is older than handshake `other` from the same process. The order is known because a
 * process begins to take part only once, and its applied index only grows.
 */
function isBefore(one: Hello, other: Hello): boolean {
  if (one.takesPart !== other.takesPart) return other.takesPart
  return (one.electorate?.index ?? 0) < (other.electorate?.index ?? 0)
}

/**
 * Returns true if the member started with an empty data directory that `tranca node repair` did not create. Its old
 * data may then still exist somewhere else.
 */
function isEmpty({ standing, joined }: Hello): boolean {
  return standing === 'new' || (standing === 'joining' && joined.as === 'new')
}

/**
 * Returns true if a node that has lost data may vote for this candidate. The candidate's log must be at least as up to
 * date as `ballot.end`. A real vote (not a pre-vote) also needs a term after `ballot.term`, so that no member can have
 * voted in it before.
 */
export function allowsCandidate(
  ballot: Ballot,
  candidate: { readonly end: LogEnd; readonly term: number | undefined },
): boolean {
  return reaches(candidate.end, ballot.end) && (candidate.term === undefined || candidate.term > ballot.term)
}

/**
 * Compares a node's start count, process run and log end with another member's record of them. Returns a description if
 * the record shows that the node has lost data, and otherwise undefined.
 */
export function contradiction(
  own: Pick<OwnState, 'starts' | 'run' | 'lastIndex'>,
  memory: Pick<Memory, 'starts' | 'run' | 'lastIndex'>,
): string | undefined {
  if (memory.starts > own.starts) {
    return `${memory.starts} starts of this node, but its directory knows only ${own.starts}: an older copy was brought back`
  }
  if (memory.starts === own.starts && memory.run !== '' && memory.run !== own.run) {
    return `another run under start number ${own.starts}: an older copy of the directory was brought back`
  }
  if (memory.lastIndex > own.lastIndex) {
    return `entries of this node up to ${memory.lastIndex}, but its log ends at ${own.lastIndex}: entries were lost`
  }
  return undefined
}
