import { limits as wireLimits } from '@tranca/protocol/limits'
import type { ConfState, Status } from '@tranca/raft-ts'
import { dataOf, type Sentence, type SentenceData } from '@tranca/tool/sentences'
import type { HungDisks } from '../members/hung-disks.ts'
import type { Membership } from '../members/membership.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Parts } from '../parts/part.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import type { SnapshotSender } from '../peers/snapshot-transfer.ts'
import type { Restriction } from '../security/rights.ts'
import { VERSION } from '../version.ts'

export interface Health {
  readonly ok: boolean
  /** True if this member is the leader and can serve requests, so that a load balancer may send clients to it. */
  readonly leader: boolean
  readonly reasons: readonly string[]
  readonly warnings: readonly string[]
  readonly problems: readonly (SentenceData & { readonly severity: 'bad' | 'warn' })[]
}

/**
 * The maximum number of errors in a health report, and also the maximum number of warnings. The protocol accepts no
 * more.
 */
const PROBLEMS_MAX = 64

/**
 * Converts messages into the problem entries of a health report. A text that exceeds the protocol's size limit is
 * truncated, so that it cannot make the whole response invalid.
 */
function problemsOf(severity: 'bad' | 'warn', sentences: readonly Sentence[]): Health['problems'] {
  return sentences.slice(0, PROBLEMS_MAX).map((sentence) => {
    const { text, ...data } = dataOf(sentence)
    const { read } = new TextEncoder().encodeInto(text, new Uint8Array(wireLimits.nameSizeMax))
    return { severity, ...data, text: text.slice(0, read) }
  })
}

/**
 * Builds this member's responses to the protocol operations `hello`, `status` and `health`, in which the member
 * describes itself.
 */
export class NodeReport {
  readonly #context: NodeContext
  readonly #parts: () => Parts
  readonly #peers: PeerHub
  readonly #snapshots: Pick<SnapshotSender, 'stalledMembers'>
  readonly #membership: Pick<Membership, 'standing' | 'histories' | 'levels'>
  readonly #disks: Pick<HungDisks, 'hungMs'>
  readonly #startedMs: number
  /**
   * The promise of the diagnostic report that is currently being built for this member. Concurrent callers share it, so
   * that only one report is built at a time.
   */
  #examination: Promise<object> | undefined

  constructor(
    context: NodeContext,
    sources: {
      parts: () => Parts
      peers: PeerHub
      snapshots: Pick<SnapshotSender, 'stalledMembers'>
      membership: Pick<Membership, 'standing' | 'histories' | 'levels'>
      disks: Pick<HungDisks, 'hungMs'>
    },
  ) {
    this.#context = context
    this.#parts = sources.parts
    this.#peers = sources.peers
    this.#snapshots = sources.snapshots
    this.#membership = sources.membership
    this.#disks = sources.disks
    this.#startedMs = context.environment.clock.nowMs()
  }

  identity() {
    const { config, members, name, replica } = this.#context
    return {
      cluster: config.cluster,
      node: config.id,
      name,
      role: this.#role(),
      software: VERSION,
      // A drained member (one that an administrator has taken out of service) is not reported as draining while it is
      // the serving leader, because no other member could serve the clients.
      draining: members.isDrained(config.id) && !replica()?.isServing,
    }
  }

  status(): object {
    const { config, environment, ledger, members, name, replica } = this.#context
    const running = replica()
    const raft = running?.raft.status()
    const leader = members.leader(running)
    const memory = process.memoryUsage()
    const known = running && ledger()
    return {
      node: config.id,
      name,
      cluster: config.cluster,
      version: VERSION,
      role: this.#role(),
      term: raft?.hardState.term ?? 0,
      ...(leader && { leader }),
      commit: raft?.hardState.commit ?? 0,
      applied: running?.applied ?? 0,
      lastIndex: raft?.lastIndex ?? 0,
      members: this.#members(raft, running?.confState),
      uptimeMs: Math.round(environment.clock.nowMs() - this.#startedMs),
      incarnation: known?.incarnation ?? '',
      draining: members.isDrained(config.id),
      revision: known?.revision ?? 0,
      ...known?.counts(),
      memory: { rssBytes: memory.rss, heapUsedBytes: memory.heapUsed },
      ...Object.assign(
        {},
        ...this.#parts()
          .with('status')
          .map((part) => part.status()),
      ),
    }
  }

  /**
   * Returns the health of this member, based on the problems that its components report. An open port alone would not
   * show that the member works.
   */
  health(restriction?: Restriction): Health {
    const { replica, storage } = this.#context
    const parts = this.#parts()
    const reasons = problemsOf(
      'bad',
      parts.with('complaints').flatMap((part) => part.complaints()),
    )
    const warnings = problemsOf(
      'warn',
      parts.with('warnings').flatMap((part) => part.warnings(restriction)),
    )
    return {
      ok: reasons.length === 0,
      leader: (replica()?.isServing ?? false) && storage.status !== 'full',
      reasons: reasons.map(({ text }) => text),
      warnings: warnings.map(({ text }) => text),
      problems: [...reasons, ...warnings],
      ...Object.assign({}, ...parts.with('health').map((part) => part.health(restriction))),
    }
  }

  /** Collects the diagnostic facts about this member and its machine from all components, for `tranca doctor`. */
  examine(): Promise<object> {
    this.#examination ??= Promise.all(
      this.#parts()
        .with('examine')
        .map((part) => part.examine()),
    )
      .then((facts): object => Object.assign({}, ...facts))
      .finally(() => {
        this.#examination = undefined
      })
    return this.#examination
  }

  #role(): string {
    const { config, replica } = this.#context
    const running = replica()
    if (!running) return 'waiting'
    const isVoter = this.#membership.standing.standing === 'member'
    if (!isVoter || running.confState.learners.includes(config.id)) return 'learner'
    const { role } = running.leadership
    return role === 'preCandidate' ? 'candidate' : role
  }

  #members(raft: Status | undefined, confState: ConfState | undefined): object[] {
    const { config, members } = this.#context
    const stuck = this.#snapshots.stalledMembers
    return members.all().map((member) => {
      const { id, name, peer, client, drained, drainedMs, drainForMs } = member
      const progress = raft?.progress.find((one) => one.id === id)
      const paths = id === config.id ? [] : this.#peers.pathsOf(id)
      const history = this.#membership.histories.stateOf(id) ?? (stuck.includes(id) ? 'stuck' : undefined)
      return {
        id,
        name,
        peer,
        client,
        role: confState?.learners.includes(id) ? 'learner' : 'voter',
        drained,
        drainedMs,
        drainForMs,
        ...(member.place && { place: member.place }),
        ...(members.isWitness(id) && { witness: true }),
        ...(member.preferred && { preferred: true }),
        featureLevel: this.#membership.levels.of(id),
        alive: id === config.id || this.#peers.isConnected(id),
        ...(progress && {
          match: progress.match,
          lag: Math.max(0, raft!.lastIndex - progress.match),
          state: progress.state,
        }),
        hungMs: this.#disks.hungMs(id),
        ...(history && { state: history }),
        ...(paths.length > 1 && {
          paths: paths.map(({ reason, ...path }) => ({
            ...path,
            ...(reason !== '' && { reason: String(reason) }),
            ...(typeof reason !== 'string' && { problem: dataOf(reason) }),
          })),
        }),
      }
    })
  }
}
