import { type Admin, TrancaError } from '@tranca/client'
import { mayTakeOver, votersOf } from '@tranca/health/internal'
import type { AddressWatch } from './address-watch.ts'
import { type ClusterWatch, workingIn } from './cluster-watch.ts'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import type { Fault, Leftover, Reason } from './report.ts'
import { waitFor } from './waiting.ts'

/** A function that causes one fault at the leader. It returns an error code if it fails, and undefined otherwise. */
export type FaultCommand = (
  trial: { readonly number: number; readonly leader: string; readonly address: string },
  signal: AbortSignal,
) => Promise<string | undefined>

export interface TrialsContext {
  readonly admin: Admin
  readonly watch: ClusterWatch
  readonly addresses: AddressWatch
  readonly load: Load
  readonly signal: AbortSignal
  /** The time limit for a planned change of the leader. */
  readonly timeoutMs: number
  /** How long the drill waits for a member to come back after a trial. */
  readonly maxAwayMs: number
}

/** Causes the drill's faults, one in each trial, and records them. No further trial runs after one has gone wrong. */
export class Trials {
  readonly faults: Fault[] = []
  readonly leftBehind: Leftover[] = []
  /** The reason why the drill stopped causing faults earlier than planned, if it did. */
  reason: Reason | undefined
  /** True while the drill has been waiting unusually long (over three times `limits.calmMs`) for a healthy cluster. */
  isWaitingForHealth = false
  /** True if the drill has waited in vain for a member, or for its hardlock. */
  hasGivenUp = false
  readonly #context: TrialsContext
  /** The number of voting members that were working when the drill began. */
  readonly #workingCount: number

  constructor(context: TrialsContext) {
    this.#context = context
    this.#workingCount = workingIn(context.watch.status).length
  }

  /**
   * Makes each eligible member the leader in turn, and then drains that member, which forces it to hand the leadership
   * over. At the end, the original leader leads again.
   */
  async planned(): Promise<void> {
    const { addresses, watch } = this.#context
    const first = { id: watch.status.node, name: watch.status.name }
    const members = votersOf(watch.status).filter(mayTakeOver)
    const follows = ({ id }: Member) => id !== watch.status.node
    const remaining = new Set(members)
    while (remaining.size > 0 && !addresses.hasDeadAddress) {
      const member = [...remaining].find(follows) ?? [...remaining][0]!
      remaining.delete(member)
      // `#promote` makes a member the leader, which tests nothing if `member` already leads. In that case, first move
      // the leadership to another member.
      if (!follows(member) && !(await this.#promote(members.find(follows)!))) return
      if (!(await this.#promote(member)) || !(await this.#drain(member))) return
    }
    if (members.some(({ id }) => id === first.id) && !(await this.#promote(first))) return
    await this.#whenHealthy()
  }

  /**
   * Runs the user's command that causes a fault, up to `count` times, and waits for a healthy cluster before and after
   * each run. The drill must observe the fault within `limits.faultWaitMs`, or by `untilMs` since the drill's start if
   * that is later.
   */
  async commanded(command: FaultCommand, count: number, untilMs: number): Promise<void> {
    const { addresses, load, signal, watch } = this.#context
    for (let number = 1; (await this.#whenHealthy()) && number <= count; number++) {
      if (addresses.hasDeadAddress) return
      const { status } = watch
      const { node, name: leader, members } = status
      const address = members.find(({ id }) => id === node)!.client
      const [atMs, silenceCount] = [load.now(), load.log.count]
      let hasLostVoter = false
      const hasFault = () => {
        hasLostVoter ||= workingIn(watch.status).length < this.#workingCount
        const silences =
          load.log.count > silenceCount ? load.log.silences.filter((one) => one.toMs > atMs) : []
        const hasRestarted = watch.status.term !== status.term
        return hasLostVoter || hasRestarted || silences.some(({ before, after }) => before !== after)
      }
      // Poll while the user's command runs, because a voting member may leave and come back before the command ends.
      const timer = setInterval(hasFault, limits.pollMs)
      const error = await command({ number, leader, address }, signal).finally(() => clearInterval(timer))
      if (!this.#record({ atMs, kind: 'command', member: leader }, signal.aborted ? undefined : error)) return
      const isSilent = () => load.silentMs >= limits.statusMs
      const withinMs = Math.max(limits.faultWaitMs, untilMs - load.now())
      if (await waitFor(() => hasFault() || isSilent(), withinMs, signal)) continue
      if (!signal.aborted) this.reason = { code: 'noFault' }
      return
    }
  }

  async #promote({ id, name }: Member): Promise<boolean> {
    const { admin, load, watch } = this.#context
    if (!(await this.#whenHealthy())) return false
    if (watch.status.node === id) return true
    const atMs = load.now()
    const request = admin.request({ op: 'leader.transfer', to: id })
    return this.#record(
      { atMs, kind: 'promote', member: name },
      await this.#handOver(request, (now) => now === id),
    )
  }

  async #drain({ id, name }: Member): Promise<boolean> {
    const { addresses, admin, load, watch } = this.#context
    if (!(await this.#whenHealthy())) return false
    if (addresses.hasDeadAddress) return true
    // Skip a member that an administrator has drained meanwhile.
    // The drill ends each of its own drains afterwards, and would thereby undo the administrator's.
    if (watch.status.members.some((member) => member.id === id && member.drained)) return true
    const atMs = load.now()
    const request = admin.request({ op: 'member.drain', id, forMs: limits.drainMs })
    const error = await this.#handOver(request, (now) => now !== id)
    const undrain = () => failureOf(admin.request({ op: 'member.undrain', id }))
    let cause = await undrain()
    if (cause === 'outcomeUnknown') cause = await undrain()
    if (cause !== undefined) this.leftBehind.push({ kind: 'drained', name, cause })
    return this.#record({ atMs, kind: 'drain', member: name }, error)
  }

  /** Waits for a leader that `isRight` accepts. Returns an error code if the request fails or the time runs out. */
  async #handOver(
    request: Promise<unknown>,
    isRight: (leader: number) => boolean,
  ): Promise<string | undefined> {
    const { timeoutMs, watch } = this.#context
    const error = await failureOf(request)
    if (error !== undefined && error !== 'outcomeUnknown') return error
    const hasMoved = await waitFor(async () => (await watch.look()) && isRight(watch.status.node), timeoutMs)
    return hasMoved ? undefined : 'transferFailed'
  }

  #record(fault: Fault, error: string | undefined): boolean {
    this.faults.push({ ...fault, atMs: Math.round(fault.atMs), ...(error !== undefined && { error }) })
    if (error !== undefined) this.reason = { code: 'faultFailed', detail: error }
    return error === undefined
  }

  /**
   * Waits until requests are answered, all voting members are back, the cluster would survive the loss of its leader,
   * and each given address answers or is dead. Returns false after a timeout or an abort.
   */
  async #whenHealthy(): Promise<boolean> {
    const { addresses, load, maxAwayMs, signal, watch } = this.#context
    const startMs = load.now()
    let sinceMs = startMs
    const isCalm = () => watch.isReadyForFault(load) && addresses.isSettled
    const isHealthy = async () => {
      this.isWaitingForHealth = load.now() - startMs > 3 * limits.calmMs
      const { away, withoutHardlock } = watch.damage
      const isMissing = away.length + withoutHardlock.length > 0 || load.silentMs > maxAwayMs
      this.hasGivenUp = isMissing && load.now() - startMs >= maxAwayMs
      if (this.hasGivenUp) return false
      if (!isCalm()) sinceMs = load.now()
      if (load.now() - sinceMs < limits.calmMs) return false
      return (await watch.obstacleOfAll()) === undefined && isCalm()
    }
    const withinMs = Math.max(limits.healthWaitMs, maxAwayMs) + limits.calmMs
    const hasEnded = await waitFor(async () => (await isHealthy()) || this.hasGivenUp, withinMs, signal)
    const isReady = hasEnded && !this.hasGivenUp
    this.isWaitingForHealth = false
    if (!isReady && !signal.aborted) this.reason = { code: 'notHealthy' }
    return isReady && !signal.aborted
  }
}

interface Member {
  readonly id: number
  readonly name: string
}

async function failureOf(request: Promise<unknown>): Promise<string | undefined> {
  try {
    await request
    return undefined
  } catch (error) {
    if (error instanceof TrancaError) return error.code
    throw error
  }
}
