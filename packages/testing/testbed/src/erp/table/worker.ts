import { appendFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { DRIVER_ENDED, Driver, type Program } from '../drivers/driver.ts'
import type { Act, Step } from '../drivers/protocol.ts'
import { counter, limits, WIDTH } from './limits.ts'
import type { Trap } from './trap.ts'

export interface WorkerParts {
  /** The name of its session. */
  readonly name: string
  /** Its invoices have this in the column `client`. */
  readonly client: string
  readonly program: Program
  readonly env: Readonly<Record<string, string>>
  readonly trap: Trap
  readonly log: string
}

/**
 * A test driver that posts invoices, and rolls every fifth one back. Its transactions pass through its trap. It ends when it
 * has lost its session, or finds no cluster or database at its start.
 */
export class Worker extends Driver {
  readonly name: string
  readonly trap: Trap

  constructor({ name, client, program, env, trap, log }: WorkerParts) {
    super(program, { ...env, ERP_WORKER: name }, log)
    this.name = name
    this.trap = trap
    void this.ended.then(() => trap.close())
    const at = { port: trap.port, database: env.ERP_DATABASE! }
    void this.#post(client, at, (message) => appendFileSync(log, `${name}: ${message}\n`))
  }

  async #post(client: string, at: NonNullable<Act['at']>, log: (message: string) => void): Promise<void> {
    const sequence = { name: counter.name, company: counter.scope.company, width: WIDTH }
    let answer = await this.started
    for (let id = 1, goesOn = answer.error === undefined; ; id += 1) {
      if (answer.message !== undefined && answer.error !== 'failed') log(answer.message)
      if (!goesOn) break
      answer = await this.play({ id, form: 'borrowed', sequence, at, steps: stepsOf(client, id) })
      goesOn = answer.error !== DRIVER_ENDED && !answer.isLost
      await delay(limits.pauseMs)
    }
    await this.stop()
  }
}

function stepsOf(client: string, id: number): Step[] {
  // Two holders of the lock would write the same serial. The pause makes that likely.
  const closing: Step[] = [
    ['lock', 'closing'],
    ['sql', `INSERT INTO closing SELECT coalesce(max(serial), 0) + 1, '${client}' FROM closing`],
    ['sleep', limits.pauseMs],
  ]
  return [
    ...(client.startsWith('emergency') ? closing : []),
    ['draw'],
    [
      'sql',
      `INSERT INTO invoice (number, client, is_emergency) VALUES ('{number}', '${client}', {emergency})`,
    ],
    ...(id % 5 === 0 ? [['fail'] as const] : []),
  ]
}
