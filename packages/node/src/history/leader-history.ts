import { type DutyRequest, levelOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { probeAfterMs } from '../peers/probe-after.ts'
import type { Leadership } from '../replica/replica.ts'
import { ticksOf } from '../replica/ticks.ts'
import { type Outage, type Outages, outageDuty } from './outages.ts'

/** In election time-outs. A follower that keeps its leader for so long has heard it meanwhile. */
const HEARD_ELECTIONS = 2
/** In election time-outs. After such a gap between two pre-votes, the count begins again: this process may have stood still. */
const GAP_ELECTIONS = 10

/** Writes into the history of the cluster that this member leads, why, and how long nobody did. */
export class LeaderHistory implements Part {
  readonly messages = new Map([[FrameKind.leaderHeard, () => this.#leaderHeard()]])
  readonly #outages: Pick<Outages, 'beforeElection'>
  readonly #context: NodeContext
  readonly #sendLeaderHeard: (member: number) => void
  /** When each member has asked for pre-votes under the present leader. */
  readonly #candidates = new Map<number, { readonly firstMs: number; readonly lastMs: number }>()
  /** Since when nobody leads, by this node's clock; undefined: it never heard of a leader. */
  #lostMs: number | undefined
  /** The leader before asked this member to take over: then it stands without asking first whether it could win. */
  #isHandedOver = false
  #isWritten = false

  constructor(
    context: NodeContext,
    sendLeaderHeard: (member: number) => void,
    outages: Pick<Outages, 'beforeElection'>,
  ) {
    this.#outages = outages
    this.#context = context
    this.#sendLeaderHeard = sendLeaderHeard
  }

  /** A member that keeps standing while this one has a leader is cut off from that leader. It must not count that time as an outage. */
  preVoted(candidate: number): void {
    const { config, environment, replica } = this.#context
    if (!replica()?.raft.leader) return
    const { electionMs } = config.timing
    const nowMs = environment.clock.nowMs()
    const known = this.#candidates.get(candidate)
    const firstMs = known && nowMs - known.lastMs < GAP_ELECTIONS * electionMs ? known.firstMs : nowMs
    this.#candidates.set(candidate, { firstMs, lastMs: nowMs })
    if (nowMs - firstMs > HEARD_ELECTIONS * electionMs) this.#sendLeaderHeard(candidate)
  }

  leadershipChanged(now: Leadership, before: Leadership): void {
    const { config, environment } = this.#context
    this.#candidates.clear()
    if (now.leader !== 0 && now.role !== 'leader') this.#lostMs = undefined
    if (before.leader === 0 || now.leader === before.leader) return
    const heardNothingMs = now.role === 'preCandidate' ? config.timing.electionMs : this.#probedMs()
    this.#lostMs = environment.clock.nowMs() - heardNothingMs
    this.#isHandedOver = before.role === 'follower' && now.role === 'candidate'
  }

  /** In the first entry of the term: the first requests would have to wait for an entry of its own. */
  firstDuties(): readonly DutyRequest[] {
    const { level } = this.#context.ledger()
    const found = this.#outages.beforeElection()
    // A hand-over has no pre-votes, and so no reports.
    const outage = this.#isHandedOver && found?.reason === 'stopped' ? undefined : found
    const duty = this.#duty(outage)
    this.#isWritten = levelOf(duty) <= level
    return [...(outage ? [outageDuty(outage)] : []), duty].filter((one) => levelOf(one) <= level)
  }

  /** The first entry may have raised the feature level. */
  serving(): void {
    if (!this.#isWritten) this.#context.replica()!.proposeDuty(this.#duty())
    this.#lostMs = undefined
  }

  #leaderHeard(): void {
    const { environment, replica } = this.#context
    if (replica()?.raft.leader !== 0) return
    this.#lostMs = environment.clock.nowMs()
    this.#isHandedOver = false
  }

  /** The silence of a leader whose machine was found gone. A shorter one is only the time since a heartbeat. */
  #probedMs(): number {
    const { config, replica } = this.#context
    const silentMs = (replica()?.raft.silentTicks ?? 0) * ticksOf(config.timing).tickMs
    return silentMs >= (probeAfterMs(config) ?? Number.POSITIVE_INFINITY) ? silentMs : 0
  }

  #duty(outage?: Outage): DutyRequest {
    const { environment, name } = this.#context
    const lostMs = this.#lostMs
    const why = this.#isHandedOver ? 'handedOver' : 'silent'
    return {
      op: 'history.written',
      kind: 'leader.changed',
      name,
      value: lostMs === undefined ? '' : String(Math.max(0, Math.round(environment.clock.nowMs() - lostMs))),
      reason: lostMs === undefined ? 'started' : why,
      ...(outage?.reason === 'noMajority' && { value: String(outage.ageMs), reason: outage.reason }),
    }
  }
}
