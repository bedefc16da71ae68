import { describeOutcome, type Outcome } from '../driver.ts'
import { kitFeature } from '../license.ts'
import { type AnyStage, soon, Unexpected, Unsupported, until } from '../stage.ts'

export type Kind = 'lock' | 'semaphore' | 'code' | 'license' | 'reservation'

export const allKinds: readonly Kind[] = ['lock', 'semaphore', 'code', 'license', 'reservation']

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }
const reason = 'the kit takes it'

/** Something that the client holds as an object of its library. */
export class Held {
  readonly kind: Kind
  /** The id of the request that took it. */
  readonly id: number
  readonly value: Readonly<Record<string, unknown>>
  readonly #stage: AnyStage
  readonly #name: string
  readonly #lost: Promise<Outcome>
  #loss: Outcome | undefined

  constructor(stage: AnyStage, made: Pick<Held, 'kind' | 'id' | 'value'> & { readonly name: string }) {
    this.#stage = stage
    this.kind = made.kind
    this.id = made.id
    this.value = made.value
    this.#name = made.name
    // A client that does one thing at a time cannot listen: it is asked.
    this.#lost = stage.isParallel
      ? stage.driver.ask('whenLost', { held: made.id })
      : Promise.resolve({ kind: 'unsupported' })
    void this.#lost.then((outcome) => {
      if (outcome.kind === 'ok') this.#loss = outcome
    })
  }

  async isHeld(): Promise<boolean> {
    return (await this.#stage.done('isHeld', { held: this.id })).held === true
  }

  async expectHeld(): Promise<void> {
    if (!(await this.isHeld())) throw new Unexpected(`${this.#what} is held, and says that it is not`)
    this.expectSilent()
  }

  expectSilent(): void {
    if (this.#loss !== undefined)
      throw new Unexpected(`${this.#what} told a loss, ${describeOutcome(this.#loss)}`)
  }

  /** It tells its loss by itself with one of these reasons, and says from then on that it is not held. */
  async expectLost(...reasons: string[]): Promise<void> {
    const complaint = `${this.#what} is gone (${reasons[0]}), and its holder was not told`
    if (!this.#stage.isParallel) return until(complaint, async () => !(await this.isHeld()))
    const outcome = await soon(complaint, this.#lost)
    if (outcome.kind === 'unsupported') throw new Unsupported('the driver has no whenLost')
    const allowed = this.#stage.knowsReasons ? reasons : [...reasons, 'unknown']
    if (outcome.kind !== 'ok' || !allowed.includes(String(outcome.value.reason))) {
      throw new Unexpected(`${this.#what} is gone (${reasons[0]}), and told ${describeOutcome(outcome)}`)
    }
    if (await this.isHeld()) throw new Unexpected(`${this.#what} told its loss, and says that it is held`)
  }

  release(): Promise<Outcome> {
    return this.#stage.ask('release', { held: this.id })
  }

  /** An administrator takes it away. */
  takeAway(): Promise<void> {
    const { kind, value } = this
    const { command } = this.#stage
    if (kind === 'license')
      return command('license.forceRelease', { grant: value.grant, coolDownMs: 0, reason })
    return command('holding.forceRelease', { kind, name: this.#name, reason })
  }

  get #what(): string {
    return `the ${this.kind} ${this.#name}`
  }
}

/** @throws Unsupported if the client has no such kind, or the cluster no license */
export async function hold(
  stage: AnyStage,
  kind: Kind,
  fields: { name?: string; [more: string]: unknown } = {},
): Promise<Held> {
  const { name = kind === 'license' ? kitFeature : 'a' } = fields
  if (kind === 'reservation')
    await stage.command('sequence.define', { name, spec: { ...specDefaults, ...spec } })
  const answer = stage.ask('hold', { kind, owner: 'u1', waitMs: 0, ...fields, name })
  const id = stage.driver.lastId
  const outcome = await answer
  if (outcome.kind === 'ok') return new Held(stage, { kind, id, name, value: outcome.value })
  if (kind === 'license' && outcome.kind === 'refused' && keyless.includes(outcome.cause)) {
    throw new Unsupported(`the cluster has no license key with the feature ${kitFeature}`)
  }
  throw new Unexpected(`the ${kind} ${name} was not granted: ${describeOutcome(outcome)}`)
}

/** One of each kind that the client has; all have locks. */
export async function holdEach(
  stage: AnyStage,
  kinds: readonly Kind[],
  fields: object = {},
): Promise<Held[]> {
  const all: Held[] = []
  for (const kind of kinds) {
    try {
      all.push(await hold(stage, kind, { ...fields }))
    } catch (error) {
      if (!(error instanceof Unsupported) || kind === 'lock') throw error
    }
  }
  return all
}

export function kindsOf(all: readonly Held[]): string {
  return all.map(({ kind }) => kind).join(', ')
}

const keyless = ['notInContract', 'unknownFeature']
const specDefaults = { prefix: '', reset: 'never', utcOffsetMinutes: 0, reservationTtlMs: 0, warnBelow: 0 }
