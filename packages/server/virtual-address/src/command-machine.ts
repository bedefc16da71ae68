import type { Outcome } from './keeper.ts'
import { limits } from './limits.ts'
import { execute, problemOf } from './linux/command.ts'
import type { AddressMachine } from './machine.ts'
import { Orders } from './orders.ts'

/**
 * The address in a network where a machine cannot take it directly, such as a cloud. Programs of the administrator move
 * it through the API of the cloud or of a router. No kernel removes it in time. So the program that takes it must also
 * remove it from the machine that had it. The programs never run beside each other: one that drops the address late would
 * take it from the leader that has just got it.
 */
export class CommandMachine implements AddressMachine {
  readonly #onTake: readonly string[]
  readonly #onDrop: readonly string[] | undefined
  readonly #mostMs: number
  readonly #orders = new Orders()
  #deadline: NodeJS.Timeout | undefined
  #isHere = false

  /** @param place replaces `{address}` and `{interface}` in the commands */
  constructor(
    place: { readonly address: string; readonly interface: string },
    commands: {
      readonly onTake: readonly string[]
      readonly onDrop?: readonly string[] | undefined
      /** Each program is killed after this time. */
      readonly mostMs?: number
    },
  ) {
    const filled = (words: readonly string[]) =>
      words.map((word) => {
        return word.replaceAll('{address}', place.address).replaceAll('{interface}', place.interface)
      })
    this.#onTake = filled(commands.onTake)
    this.#onDrop = commands.onDrop && filled(commands.onDrop)
    this.#mostMs = commands.mostMs ?? limits.hookMs
  }

  async probe(): Promise<Outcome> {
    return { kind: 'probe', own: '' }
  }

  renew(untilMs: number): Promise<Outcome> {
    return this.#orders.inTurn(() => this.#renew(untilMs))
  }

  drop(): Promise<Outcome> {
    return this.#orders.inTurn(() => this.#drop())
  }

  async close(): Promise<void> {
    await this.drop()
  }

  async #renew(untilMs: number): Promise<Outcome> {
    // It has waited for its turn too long. By now the address may belong to another leader.
    if (untilMs <= performance.now()) return { kind: 'renew' }
    if (!this.#isHere) {
      const said = await run(this.#onTake, this.#mostMs)
      if (said !== undefined) return { kind: 'renew', obstacle: 'failed', reason: said }
      this.#isHere = true
    }
    clearTimeout(this.#deadline)
    this.#deadline = setTimeout(() => void this.drop(), Math.max(0, untilMs - performance.now()))
    return { kind: 'renew' }
  }

  async #drop(): Promise<Outcome> {
    clearTimeout(this.#deadline)
    if (!this.#isHere) return { kind: 'drop' }
    this.#isHere = false
    const said = this.#onDrop && (await run(this.#onDrop, this.#mostMs))
    return said === undefined ? { kind: 'drop' } : { kind: 'drop', obstacle: 'failed', reason: said }
  }
}

async function run([program, ...args]: readonly string[], mostMs: number): Promise<string | undefined> {
  return problemOf(program!, await execute(program!, args, mostMs))
}
