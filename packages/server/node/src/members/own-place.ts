import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { NodeError } from '../errors.ts'
import { limits } from '../limits.ts'
import type { PeerAnswer } from '../peers/ask.ts'
import type { Hello, Memory, Refused } from '../peers/greeting.ts'
import { say } from '../texts/reports.ts'

/**
 * Checks, from the responses of other nodes, whether this process is the rightful holder of its member id
 * (docs/internals/members.md, "Which process is a member"). A process that runs on a copy of a running member's data
 * directory reports the conflict and stops. A removed member also stops.
 */
export class OwnIdentityCheck {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #hello: () => Hello
  /** Returns the address that the ledger stores for this member, or undefined if the ledger has none. */
  readonly #recorded: () => string | undefined
  readonly #stop: (error: Error | undefined) => void
  /**
   * The members that refuse this process's handshake because they distrust it or see another process under its id, with
   * their reasons, by member id. An entry is deleted when that member accepts the process again.
   */
  readonly #refusals = new Map<number, { readonly by: string; readonly words: string }>()
  /** True if another process has been reported to run under this member's id since this process started. */
  #wasReplaced = false
  /**
   * The ids of the voters that remain after this member's removal. Undefined until this member has applied its own
   * removal.
   */
  #remaining: readonly number[] | undefined
  /** The ids of the members that have confirmed that this member was removed from the cluster. */
  readonly #removalConfirmedBy = new Set<number>()
  #nextLogMs = 0
  #hasStopped = false

  constructor(options: {
    clock: Clock
    logger: Logger
    hello: () => Hello
    recorded: () => string | undefined
    /** Stops the node, and is called at most once. Without an error, the stop is a clean shutdown. */
    stop: (error: Error | undefined) => void
  }) {
    this.#clock = options.clock
    this.#logger = options.logger
    this.#hello = options.hello
    this.#recorded = options.recorded
    this.#stop = options.stop
  }

  /** Discards the recorded handshake refusal from member `by`, because that member has left the cluster. */
  forget(by: number): void {
    this.#refusals.delete(by)
  }

  /**
   * The health problems to report: one for each member that refuses this process because it distrusts the process or
   * sees another process under the same member id.
   */
  get complaints(): Sentence[] {
    return [...this.#refusals.values()].map(({ by, words }) => say('processRefused', { by, words }))
  }

  /**
   * Checks at start-up that this process does not run on a copy of a running member's data directory. If the configured
   * address differs from the address in the ledger, asks which process answers at the ledger's address. Stops the node
   * if the original member answers, and otherwise calls `free`. In a cluster of one member, no other check can detect a
   * copy.
   */
  look(ask: (address: string, answered: (answer: PeerAnswer) => void) => void, free: () => void): void {
    const { generation = 0, id, run, peer } = this.#hello()
    const recorded = this.#recorded()
    if (recorded === undefined || recorded === peer) return free()
    this.#logger.info({ recorded, configured: peer }, 'the ledger has another address for this member')
    ask(recorded, (answer) => {
      const other = 'who' in answer && answer.who.id === id && answer.who.run !== run ? answer.who : undefined
      // Stop as a copy if another process answers under this member's id. A process on an older machine (a lower
      // generation), which this machine has replaced, is ignored.
      if (other !== undefined && (other.generation ?? 0) >= generation)
        return this.#stopAsCopy(`another process runs as this member and answers at ${recorded}`)
      if (!this.#hasStopped) free()
    })
  }

  /**
   * Handles the acceptance of this process's handshake by member `by`. Stops the node if that member's record shows
   * that another process ran under this id in the meantime, because that process may have acknowledged entries that
   * this one lacks.
   */
  accepted(by: number, memory: Memory): void {
    this.#refusals.delete(by)
    const { starts, run } = this.#hello()
    if (!this.#wasReplaced || memory.run === run || memory.starts < starts || this.#hasStopped) return
    this.#hasStopped = true
    this.#stop(
      new NodeError(
        'DISPLACED',
        `another process ran as this member for some time, and may have acknowledged entries that this one does not have (start ` +
          `${memory.starts}, run ${memory.run}). Start this process again, so that it joins again`,
      ),
    )
  }

  refused({ id, name, electorate }: Hello, { code, words }: Refused): void {
    if (this.#hasStopped) return
    switch (code) {
      case 'removed':
        this.#removalConfirmedBy.add(id)
        return this.#stopIfRemovalConfirmed(words, this.#remaining ?? this.#remainingVoters(electorate))
      case 'outdated':
        return this.#stopAsOutdated(words)
      case 'distrusted':
        return this.#recordRefusal(id, name, words, 'another member does not believe this one')
      case 'anotherRun': {
        this.#wasReplaced = true
        const recorded = this.#recorded()
        if (recorded !== undefined && recorded !== this.#hello().peer) {
          return this.#stopAsCopy(`'${name}': ${words}`)
        }
        return this.#recordRefusal(id, name, words, 'another process runs as this member: stop one of them')
      }
      // The next three codes, with which another member refuses this node's handshake, need no action. Either that
      // member has not finished verifying this process, or it logs the reason for its refusal itself.
      case 'unproved':
      case 'otherIncarnation':
      case 'otherAddress':
        return
      default:
        return code satisfies never
    }
  }

  #recordRefusal(id: number, name: string, words: string, message: string): void {
    this.#refusals.set(id, { by: name, words })
    const nowMs = this.#clock.nowMs()
    if (nowMs < this.#nextLogMs) return
    this.#nextLogMs = nowMs + limits.troubleLogMs
    this.#logger.error({ by: name, words }, message)
  }

  /**
   * Begins the shutdown after this member has applied its own removal. The member keeps running until the remaining
   * voters have learned that the removal is committed, because until then they may need its vote to elect a leader.
   *
   * @param words the text for the log, which says when the member was removed
   */
  leaves(words: string, remaining: readonly number[]): void {
    this.#remaining = remaining
    this.#logger.info({ remaining }, `${words}: it stays until the others know`)
    this.#stopIfRemovalConfirmed(words, remaining)
  }

  /**
   * Returns the voters that remain after this member's removal, taken from the handshake of the member that reported
   * the removal. Voters that this member does not know are left out, because it has no connection to them.
   */
  #remainingVoters(electorate: Hello['electorate']): readonly number[] {
    const known = this.#hello().electorate?.voters ?? []
    return electorate?.voters.filter((id) => known.includes(id)) ?? []
  }

  /**
   * Stops this removed member once at least half of the remaining voters have confirmed its removal. Every majority of
   * them then includes a voter that has learned of the removal.
   */
  #stopIfRemovalConfirmed(words: string, remaining: readonly number[]): void {
    const knowing = remaining.filter((id) => this.#removalConfirmedBy.has(id))
    if (this.#hasStopped || 2 * knowing.length < remaining.length) return
    this.#hasStopped = true
    this.#logger.warn(`${words}: it stops now. Do not start it again`)
    this.#stop(undefined)
  }

  /**
   * Stops this node because its software is too old for the cluster's feature level. A stopped member is safer than one
   * that misreads log entries.
   */
  #stopAsOutdated(words: string): void {
    this.#hasStopped = true
    this.#stop(new NodeError('OUTDATED', words))
  }

  #stopAsCopy(words: string): void {
    if (this.#hasStopped) return
    this.#hasStopped = true
    const { name, peer } = this.#hello()
    this.#stop(
      new NodeError(
        'ANOTHER_RUN',
        `${words}. This process is configured at ${peer}, but the ledger has '${name}' at ${this.#recorded()}: ` +
          'this directory is a copy of a member that runs. Stop that member before the copy takes its place',
      ),
    )
  }
}
