import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DevCluster } from '@tranca/dev-cluster'
import type { Operation } from '@tranca/history-checker'
import type { Call } from '@tranca/observe'
import { nowMs } from './clock.ts'
import { heardNumbers } from './heard-numbers.ts'
import { NAMESPACE } from './load/names.ts'
import type { Recovery } from './system.ts'
import { tranca } from './tranca-command.ts'

export interface Applications {
  /** Ends all clients without a word to the cluster; what they and those before them saw. */
  stop(): Promise<readonly Call[]>
  /** Starts others in their place. */
  start(): Promise<void>
}

/** The page of bad days, step by step, with the commands that it names. */
export class MemberRecovery implements Recovery {
  /** Counters that were set to what the ERP knew, as operations of the history. */
  readonly raises: Operation[] = []
  /** Wall clock of the last restore; 0: there was none. */
  restoredMs = 0
  readonly #cluster: DevCluster
  readonly #applications: Applications
  #backups = 0

  constructor(cluster: DevCluster, applications: Applications) {
    this.#cluster = cluster
    this.#applications = applications
  }

  async backup(): Promise<string> {
    const file = join(this.#cluster.directory, `backup-${++this.#backups}.tranca`)
    await this.#tranca('backup', '--out', file)
    return file
  }

  async lose(members: readonly string[]): Promise<void> {
    await Promise.all(members.map((member) => this.#cluster.kill(member, 'SIGKILL')))
    for (const member of members) rmSync(this.#cluster.member(member).data, { recursive: true })
  }

  async restore(name: string, backup?: string): Promise<void> {
    const { config, data } = this.#cluster.member(name)
    const calls = await this.#applications.stop()
    await Promise.all(this.#cluster.members.map((member) => this.#cluster.kill(member.name, 'SIGKILL')))
    const from = backup ?? data
    const { index } = JSON.parse(await this.#tranca('backup', 'show', from, '-o', 'json')) as {
      index: number
    }
    await this.#tranca('restore', '--from', from, '--config', config, '--index', String(index))
    this.restoredMs = Date.now()
    await this.#cluster.restart(name)
    await this.#tellNumbers(calls)
    await this.#applications.start()
  }

  async join(members: readonly string[]): Promise<void> {
    for (const member of members) {
      await this.#tranca('node', 'repair', '--config', this.#cluster.member(member).config)
      await this.#cluster.restart(member)
    }
  }

  /** Numbers are held until somebody has said which ones the ERP has. */
  async #tellNumbers(calls: readonly Call[]): Promise<void> {
    const held = await this.#tranca('sequence', 'list', '--held', '--export', 'csv', '-n', NAMESPACE)
    const [titles, ...lines] = held.trimEnd().split('\r\n')
    const numbers: string[] = []
    const raised: Operation['args'][] = []
    const heard = heardNumbers(calls)
    for (const line of lines) {
      const fields = line.split(',')
      const last = fields.pop()!
      for (const [name, value] of heard) {
        if (name !== fields[0] || value <= Number(last)) continue
        numbers.push([...fields, String(value).padStart(last.length, '0')].join())
        raised.push({ seq: name, next: value + 1 })
      }
    }
    const file = join(this.#cluster.directory, 'numbers.csv')
    writeFileSync(file, `${[titles, ...numbers].join('\r\n')}\r\n`)
    const callNs = nanoseconds()
    const reason = 'the largest numbers that the applications have'
    await this.#tranca('sequence', 'set', '--file', file, '--accept', '--reason', reason, '-n', NAMESPACE)
    const done = { client: 'administrator', op: 'seq.raise', ret: {}, status: 'ok', callNs } as const
    for (const args of raised) this.raises.push({ ...done, args, returnNs: nanoseconds() })
  }

  #tranca(...args: string[]): Promise<string> {
    const { addresses, tls } = this.#cluster
    return tranca(args, { addresses, tls })
  }
}

function nanoseconds(): bigint {
  return BigInt(Math.round(nowMs() * 1e6))
}
