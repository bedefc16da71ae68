import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { until } from '@tranca/tool/until'
import { MemberClocks } from '../../clocks/member-clocks.ts'
import { DrillError } from '../../errors.ts'
import type { Rig, RigOptions } from '../../rig.ts'
import { program } from '../../tranca-command.ts'

const MEMBERS = ['n1', 'n2', 'n3']
const COMMAND_MS = 120_000

/** The wall time of the members. A day passes for them in a moment. */
export class Calendar {
  readonly #clocks: MemberClocks | undefined
  #aheadMs = 0

  /** @param skips false: the members run with the machine's clock, and need no faketime */
  constructor(directory: string, skips: boolean) {
    this.#clocks = skips ? MemberClocks.make(join(directory, 'clocks'), MEMBERS) : undefined
    if (skips && this.#clocks === undefined)
      throw new DrillError('CANNOT', 'a leap in time needs faketime: scripts/system-packages.sh drills')
  }

  get rigOptions(): RigOptions {
    const clocks = this.#clocks
    if (clocks === undefined) return {}
    const hosts = MEMBERS.map((name, at) => ({
      address: `127.0.0.${at + 1}`,
      command: clocks.commandFor(name),
    }))
    return { hosts, proxies: false }
  }

  /** Runs a command of `tranca` with the clock of a member's machine. */
  async runOn(member: string, args: readonly string[], signal: AbortSignal): Promise<void> {
    const [file, ...rest] = [...(this.#clocks?.commandFor(member) ?? []), process.execPath, program, ...args]
    await promisify(execFile)(file!, rest, { env: { PATH: process.env.PATH }, signal, timeout: COMMAND_MS })
  }

  nowMs(): number {
    return Date.now() + this.#aheadMs
  }

  /** Resolves when all members have the new time. */
  async skip(ms: number, { admin, members }: Rig, signal: AbortSignal): Promise<void> {
    this.#aheadMs += ms
    const dueMs = this.nowMs()
    for (const { name } of members.members) this.#clocks!.set(name, this.#aheadMs / 1_000)
    for (const { name, client } of members.members) {
      const hasArrived = async () => (await admin.ask(client, 'node.examine')).examination.wallMs >= dueMs
      await until(`${name} has the new time`, hasArrived, { signal, pollMs: 200 })
    }
  }
}
