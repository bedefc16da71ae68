import { type Admin, type NodeStatus, TrancaError } from '@tranca/client'
import { checkBeforeStop, type Finding, factsOf } from '@tranca/health'
import { votersOf } from '@tranca/health/internal'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Silence } from './report.ts'
import { RollCall } from './roll-call.ts'
import { pause } from './waiting.ts'

/**
 * Polls the leader's status during a drill. Polling needs only the leader, so it also works through the cluster's
 * virtual IP address.
 */
export class ClusterWatch {
  /** The latest status that the drill has received from the cluster's leader. */
  status: NodeStatus
  readonly #admin: Admin
  readonly #rollCall: RollCall
  readonly #first: NodeStatus

  constructor(admin: Admin, status: NodeStatus) {
    this.#admin = admin
    this.status = status
    this.#first = status
    this.#rollCall = new RollCall(status)
  }

  /** Polls the leader's status until the signal aborts, and calls `onStatus` after each answer. */
  async follow(signal: AbortSignal, onStatus: () => void): Promise<void> {
    while (!signal.aborted) {
      if (await this.look(signal)) onStatus()
      await pause(limits.pollMs, signal)
    }
  }

  /** The names of the members that are worse off than when the drill began. */
  get damage(): Readonly<Record<'away' | 'withoutHardlock' | 'drained', string[]>> {
    const lost = (namesIn: (status: NodeStatus) => string[]) => {
      const now = namesIn(this.status)
      return namesIn(this.#first).filter((name) => !now.includes(name))
    }
    return {
      away: lost(workingIn),
      withoutHardlock: lost((status) =>
        votersOf(status).flatMap(({ isWorking, mayLead, name }) => (isWorking && mayLead ? name : [])),
      ).filter((name) => workingIn(this.status).includes(name)),
      drained: this.status.members
        .filter(
          ({ drained, id }) => drained && this.#first.members.some((one) => one.id === id && !one.drained),
        )
        .map(({ name }) => name),
    }
  }

  get isDamaged(): boolean {
    return Object.values(this.damage).some((names) => names.length > 0)
  }

  /** Fetches and stores the leader's status. Returns false if no leader has answered. */
  async look(signal?: AbortSignal): Promise<boolean> {
    const askedMs = performance.now()
    const status = await this.#admin
      .request({ op: 'status' }, { deadlineMs: limits.statusMs, ...(signal && { signal }) })
      .then(({ status }) => status, unlessTrancaError)
    if (status?.role !== 'leader') return false
    this.status = status
    this.#rollCall.add(status, askedMs)
    return true
  }

  /**
   * Returns true if the cluster would survive the loss of its leader, and every voting member has answered the leader
   * recently. If the cluster has left the drill's requests unanswered for a while, each member must have answered the
   * leader after that period.
   */
  isReadyForFault({ sinceSilenceMs }: Pick<Load, 'sinceSilenceMs'>): boolean {
    const nowMs = performance.now()
    return this.obstacle === undefined && this.#rollCall.missing(nowMs, nowMs - sinceSilenceMs).length === 0
  }

  nameOf(id: number | undefined): string | null {
    return this.status.members.find((member) => member.id === id)?.name ?? null
  }

  /**
   * The reason why the cluster would not survive the loss of its leader, if there is one. Only the leader's status is
   * used.
   */
  get obstacle(): Finding | undefined {
    const { status } = this
    return firstBad(checkBeforeStop({ best: status, isLed: true }, { id: status.node, name: status.name }))
  }

  /**
   * Returns the reason why the cluster would not survive the loss of its leader, if there is one. It asks all reachable
   * members, so it also finds broken connections between them.
   */
  async obstacleOfAll(): Promise<Finding | undefined> {
    const reports = await this.#admin.statusOfAll({ deadlineMs: limits.statusMs })
    const facts = factsOf(reports) ?? { best: this.status, isLed: false }
    return firstBad(checkBeforeStop(facts, { id: facts.best.node, name: facts.best.name }))
  }

  get hardlock(): Silence['hardlock'] {
    const { hardlock, node } = this.status
    if (hardlock === undefined) return 'none'
    return hardlock.members.some(({ id, mayLead }) => id === node && mayLead) ? 'proved' : 'notProved'
  }
}

export function workingIn(status: NodeStatus): string[] {
  return votersOf(status).flatMap(({ isWorking, name }) => (isWorking ? name : []))
}

export function awayIn(status: NodeStatus): string[] {
  return votersOf(status).flatMap(({ isWorking, name }) => (isWorking ? [] : name))
}

function firstBad(findings: readonly Finding[]): Finding | undefined {
  return findings.find(({ severity }) => severity === 'bad')
}

function unlessTrancaError(error: unknown): undefined {
  if (error instanceof TrancaError) return undefined
  throw error
}
