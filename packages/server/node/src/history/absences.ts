import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { PeerHub } from '../peers/peer-hub.ts'

/**
 * The time for which a member must be unreachable before the history (audit trail) records an absence. A shorter break
 * is only a reconnection, and a restart gets a separate line in the history.
 */
const AWAY_MS = 3_000
const CHECK_INTERVAL_MS = 500
const KIND = 'absence.ended'

/**
 * Records in the history (audit trail) the periods in which the leader could not reach a member. Every member tracks
 * its connections, because any member may become the next leader.
 */
export class Absences implements Part {
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'isConnected'>
  readonly #awaySinceMs = new Map<number, number>()
  #checkedMs = Number.NEGATIVE_INFINITY
  #servingMs = 0

  constructor(context: NodeContext, peers: Pick<PeerHub, 'isConnected'>) {
    this.#context = context
    this.#peers = peers
  }

  isAway(name: string): boolean {
    return [...this.#awaySinceMs.keys()].some((id) => this.#context.members.find(id)?.name === name)
  }

  serving(): void {
    this.#servingMs = this.#context.environment.clock.nowMs()
  }

  memberRemoved(id: number): void {
    this.#awaySinceMs.delete(id)
  }

  tick(): void {
    const { config, environment, members, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    if (nowMs - this.#checkedMs < CHECK_INTERVAL_MS) return
    this.#checkedMs = nowMs
    const { isServing, leadership } = replica()!
    // On a follower, limit the measured time for which another member has been unreachable to `AWAY_MS`. The current
    // leader records longer absences in the audit trail, so this member must not record that time again if it becomes
    // the leader.
    const oldestMs = [0, config.id].includes(leadership.leader) ? Number.NEGATIVE_INFINITY : nowMs - AWAY_MS
    for (const { id, starts } of members.all()) {
      if (id === config.id || starts === 0 || this.#peers.isConnected(id)) this.#awaySinceMs.delete(id)
      else this.#awaySinceMs.set(id, Math.max(oldestMs, this.#awaySinceMs.get(id) ?? nowMs))
    }
    if (isServing) this.#record(nowMs)
  }

  #record(nowMs: number): void {
    const { ledger, members } = this.#context
    const replica = this.#context.replica()!
    const lasting = new Set(
      ledger()
        .incidents.open()
        .flatMap(({ about, end }) => (about.kind === KIND && !end ? [about.incident] : [])),
    )
    for (const [id, sinceMs] of this.#awaySinceMs) {
      const incident = `member ${id}`
      const member = members.find(id)
      if (
        member === undefined ||
        lasting.delete(incident) ||
        nowMs - Math.max(sinceMs, this.#servingMs) < AWAY_MS
      )
        continue
      const about = { kind: KIND, name: member.name, reason: member.drained ? 'drained' : '' }
      replica.proposeDuty({
        op: 'incident.changed',
        step: 'began',
        incident,
        ageMs: Math.round(nowMs - sinceMs),
        ...about,
      })
    }
    for (const incident of lasting) replica.proposeDuty({ op: 'incident.changed', step: 'ended', incident })
  }
}
