import { Driver, describeOutcome, kitFeature } from '@tranca/client-kit'
import { DrillError } from '../errors.ts'

export const namespace = 'losses'
export const sequence = 'numbers'

export type HeldKind = 'lock' | 'semaphore' | 'code' | 'license' | 'reservation'

/** Something that a worker has. Each worker is an owner of its own, and its name is also that of the thing. */
export interface Thing {
  readonly kind: HeldKind
  readonly owner: string
  readonly id: number
  /** Of a license. */
  readonly grant: number | undefined
  /** Of a reservation. */
  readonly value: string | undefined
  /** The reason that its signal gave; undefined: it has not fired. */
  reason: string | undefined
}

/** Long, so that no deadline of a client ends what it should have been told of. */
const ttlMs = 120_000

/** One process with a session, behind a driver of the client kit. */
export class Holder {
  readonly name: string
  readonly #driver: Driver

  constructor(command: string, name: string) {
    this.#driver = new Driver(command)
    this.name = name
  }

  async open(addresses: readonly string[]): Promise<void> {
    const { parallel } = await this.#done('open', { addresses, namespace, client: this.name, ttlMs })
    if (parallel !== true) throw new DrillError('CANNOT', 'the driver does one thing at a time')
  }

  /** Undefined: the client has no such kind. */
  async take(kind: HeldKind, owner: string, more: object = {}): Promise<Thing | undefined> {
    const name = { license: kitFeature, reservation: sequence }[kind as string] ?? owner
    const answer = this.#driver.ask('hold', { kind, owner, name, waitMs: 0, ...more })
    const id = this.#driver.lastId
    const outcome = await answer
    if (outcome.kind === 'unsupported' && kind !== 'lock') return undefined
    if (outcome.kind !== 'ok')
      throw new DrillError('LOAD_FAILED', `the ${kind} of ${owner}: ${describeOutcome(outcome)}`)
    const { grant, value } = outcome.value as Pick<Thing, 'grant' | 'value'>
    const thing: Thing = { kind, owner, id, grant, value, reason: undefined }
    void this.#driver.ask('whenLost', { held: id }).then((lost) => {
      if (lost.kind === 'ok') thing.reason = String(lost.value.reason)
    })
    return thing
  }

  async isHeld({ id }: Thing): Promise<boolean> {
    return (await this.#done('isHeld', { held: id })).held === true
  }

  async release({ id }: Thing): Promise<void> {
    await this.#done('release', { held: id })
  }

  async releaseOwner(owner: string): Promise<void> {
    await this.#done('owner.release', { owner })
  }

  end(): Promise<void> {
    return this.#driver.end()
  }

  async #done(op: string, fields: object): Promise<Readonly<Record<string, unknown>>> {
    const outcome = await this.#driver.ask(op, fields)
    if (outcome.kind === 'ok') return outcome.value
    throw new DrillError(
      outcome.kind === 'unsupported' ? 'CANNOT' : 'LOAD_FAILED',
      `${op}: ${describeOutcome(outcome)}`,
    )
  }
}
