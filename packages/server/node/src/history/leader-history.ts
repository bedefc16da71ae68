import type { DutyRequest } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import { probeAfterMs } from '../peers/probe-after.ts'
import type { Leadership } from '../replica/replica.ts'
import { ticksOf } from '../replica/ticks.ts'
import { type Outage, type Outages, outageDuty } from './outages.ts'

/**
 * The time, in election timeouts, after which a follower that still has the same leader can be sure that this leader is
 * alive. Without any message from the leader, the follower would have timed out by then.
 */
const HEARD_ELECTIONS = 2
/**
 * The longest gap, in election timeouts, between two pre-vote requests that still counts as one continuous attempt of a
 * candidate to be elected. After a longer gap, the duration of the attempt is measured from zero again, because this
 * process may have been paused.
 */
const GAP_ELECTIONS = 10

/**
 * Writes a line to the cluster's history (audit trail) when this member becomes the leader. The line gives the reason,
 * and the time for which the cluster had no leader.
 */
export class LeaderHistory implements Part {
  readonly messages = new Map([[FrameKind.leaderHeard, () => this.#leaderHeard()]])
  readonly #outages: Pick<Outages, 'beforeElection'>
  readonly #context: NodeContext
  readonly #sendLeaderHeard: (member: number) => void
  /** The times of the first and the last pre-vote request of each member under the current leader, by member id. */
  readonly #candidates = new Map<number, { readonly firstMs: number; readonly lastMs: number }>()
  /**
   * The time since which the cluster has had no leader, by this member's clock. Undefined if this member has not lost a
   * leader, for example because it has seen none since its start.
   */
  #lostMs: number | undefined
  /**
   * True if the previous leader asked this member to take over. That is detected by the member becoming a candidate
   * without a pre-vote.
   */
  #isHandedOver = false

  constructor(
    context: NodeContext,
    sendLeaderHeard: (member: number) => void,
    outages: Pick<Outages, 'beforeElection'>,
  ) {
    this.#outages = outages
    this.#context = context
    this.#sendLeaderHeard = sendLeaderHeard
  }

  /**
   * Handles a pre-vote request. A candidate that keeps asking while this member has a leader is only cut off from that
   * leader. The candidate is then notified that a leader exists, so that it does not count this time as an outage of
   * the cluster.
   */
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
    const heardNothingMs = now.role === 'preCandidate' ? config.timing.electionMs : this.#leaderSilenceMs()
    this.#lostMs = environment.clock.nowMs() - heardNothingMs
    this.#isHandedOver = before.role === 'follower' && now.role === 'candidate'
  }

  /**
   * Returns the commands that record the change of leader, and any outage before it, in the first Raft entry of the
   * term. A separate entry would delay the first client requests.
   */
  firstDuties(): readonly DutyRequest[] {
    const found = this.#outages.beforeElection()
    // A new leader assumes that the whole cluster was `stopped` if no member has reported when it last had a leader.
    // Members send these reports in response to pre-votes, and a transfer of leadership has no pre-vote. So do not
    // record this kind of outage after a transfer.
    const outage = this.#isHandedOver && found?.reason === 'stopped' ? undefined : found
    return [...(outage ? [outageDuty(outage)] : []), this.#duty(outage)]
  }

  serving(): void {
    this.#lostMs = undefined
  }

  #leaderHeard(): void {
    const { environment, replica } = this.#context
    if (replica()?.raft.leader !== 0) return
    this.#lostMs = environment.clock.nowMs()
    this.#isHandedOver = false
  }

  /**
   * Returns the time for which the leader had been silent, if that was long enough for this member to probe the
   * leader's machine and find it down. Returns 0 for a shorter silence, which is only the normal time since the last
   * heartbeat.
   */
  #leaderSilenceMs(): number {
    const { config, replica } = this.#context
    const silentMs = (replica()?.raft.silentTicks ?? 0) * ticksOf(config.timing).tickMs
    return silentMs >= (probeAfterMs(config) ?? Number.POSITIVE_INFINITY) ? silentMs : 0
  }

  #duty(outage: Outage | undefined): DutyRequest {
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
