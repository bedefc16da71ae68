import { watchDrops } from '../address/drops.ts'
import { Lab } from '../address/lab.ts'
import { openMembers } from '../address/members.ts'
import { monotonicMs, Watcher } from '../address/watcher.ts'
import { binOf, clientOf, preloadOf } from '../earlier-build.ts'
import { DrillError } from '../errors.ts'
import { limits } from '../limits.ts'
import { command } from '../network/command.ts'
import type { Rig } from '../rig.ts'
import type { DrillContext } from '../runner.ts'
import { within } from '../within.ts'

/** What happened to one build since the trouble began. */
export interface Price {
  readonly elections: number
  readonly addressDrops: number
  readonly twoOwnersMs: number
  /** The longest time in which the session of the TypeScript client had no answer. */
  readonly silentMs: number
  /** The part of that time in which new connections found no leader either. The rest is lost in the client. */
  readonly leaderlessMs: number
}

/** Three members of one build with a virtual address, on hosts of their own, and clients that know only this address. */
export class Side {
  readonly #signal: AbortSignal
  readonly #defer: DrillContext['defer']
  #lab!: Lab
  #rig!: Rig
  #watcher!: Watcher
  #firstTerm = 0
  #beganMs = 0
  #lookedMs = 0
  #seen = { addressDrops: 0, twoOwnersMs: 0 }

  constructor({ signal, defer }: DrillContext) {
    this.#defer = defer
    this.#signal = signal
  }

  /** @param checkout another build, for members and TypeScript client; undefined: this one */
  async open(options: { directory: string; suffix: string; checkout: string | undefined }): Promise<void> {
    const { directory, suffix, checkout } = options
    const bin = checkout && binOf(checkout)
    const signal = this.#signal
    const lab = await Lab.make(4, command, process.pid, suffix)
    this.#lab = lab
    this.#defer(() => lab.remove())
    await lab.confine()
    const { rig, ports } = await openMembers(lab, { directory, signal, defer: this.#defer }, { bin })
    this.#rig = rig
    for (const { name, pid } of rig.members.members) {
      if (!(await lab.processesAt(name)).includes(pid!)) {
        throw new DrillError('CANNOT', `${name} does not run in the drill's own network namespace`)
      }
    }
    watchDrops(lab, this.#defer, () => this.#seen.addressDrops++)
    const watcher = new Watcher(lab, ports, checkout ? preloadOf(clientOf(checkout)) : [])
    this.#watcher = watcher
    this.#defer(() => watcher.close())
    await within(watcher.whenReady, 'a session at the virtual address', signal)
  }

  /** From now on, packets get lost and everything counts. */
  async begin(lossPercent: number): Promise<void> {
    this.#firstTerm = await this.#term()
    this.#beganMs = monotonicMs()
    this.#lookedMs = this.#beganMs
    this.#seen.addressDrops = 0
    await this.#lab.lose(lossPercent)
  }

  /** The processes of the member so many places after the leader. */
  async processesOf(afterLeader: number, withHelper: boolean): Promise<number[]> {
    const { members } = this.#rig.members
    const leader = await this.#rig.members.leader({ signal: this.#signal, timeoutMs: limits.patienceMs })
    const { name, pid } =
      members[(members.findIndex(({ id }) => id === leader.id) + afterLeader) % members.length]!
    if (pid === undefined) throw new DrillError('CANNOT', `${name} has ended by itself`)
    return [pid, ...(withHelper ? await this.#lab.helpersAt(name) : [])]
  }

  async price(): Promise<Price> {
    const nowMs = monotonicMs()
    const { twoOwnersMs } = this.#watcher.between(this.#lookedMs, nowMs)
    this.#lookedMs = nowMs
    this.#seen.twoOwnersMs += twoOwnersMs
    const { fromMs, toMs } = this.#watcher.longestSilence(this.#beganMs)
    const leaderlessMs = this.#watcher.between(fromMs, toMs).silentMs.fresh
    return {
      elections: (await this.#term()) - this.#firstTerm,
      ...this.#seen,
      silentMs: toMs - fromMs,
      leaderlessMs,
    }
  }

  async #term(): Promise<number> {
    const { addresses, admin } = this.#rig
    const answers = await Promise.all(
      addresses.map((address) =>
        admin.ask(address, 'status', { signal: this.#signal, deadlineMs: limits.patienceMs }),
      ),
    )
    return Math.max(...answers.map(({ status }) => status.term))
  }
}
