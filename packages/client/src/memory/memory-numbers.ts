import { isValue, successor, withoutBlankEnds } from '@tranca/protocol'
import { prefixOf } from '@tranca/protocol/internal'
import { mustBeCount } from '../database/draw-many.ts'
import type { Lease } from '../database/drivers.ts'
import { transactionEnded } from '../database/mistakes.ts'
import { type DrawOptions, sequenceOf } from '../database/named-sequence.ts'
import { has } from '../database/shape.ts'
import { Source } from '../database/source.ts'
import type { DrawsLike } from '../doubles.ts'
import { asDefined, periodAt } from '../emergency/number-form.ts'
import { RefusedError } from '../errors.ts'
import { enclosing, runInside } from '../locks/enclosing.ts'
import type { SequenceSpec } from '../numbers/sequence.ts'
import { checkEncodable } from '../operations.ts'
import type { Caller } from '../session/caller.ts'
import { notModeled } from './not-modeled.ts'

const OP = 'sequence.reserve'
const DEFAULT_SPEC: SequenceSpec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' }
const DEFINING = ['digits', 'width', 'reset'] as const

interface Counter {
  last: string | undefined
  /** The numbers that were rolled back. */
  readonly free: string[]
}

/** The counters of a `MemoryConnector`. */
export class MemoryNumbers {
  readonly #caller: Caller
  readonly #now: () => number
  readonly #specs = new Map<string, SequenceSpec>()
  readonly #counters = new Map<string, Counter>()

  constructor(caller: Caller, now: () => number) {
    this.#caller = caller
    this.#now = now
  }

  /** Runs `work` in a transaction of `source`, and returns its numbers to their counters if it does not commit. */
  async transaction<T>(
    source: Source,
    work: (connection: never, draw: DrawsLike) => Promise<T>,
    options: object,
  ): Promise<T> {
    const transaction = { isOpen: true }
    const undos: (() => void)[] = []
    const one = async (name: string, terms: DrawOptions = {}) => {
      if (!transaction.isOpen) throw transactionEnded('draw')
      this.#caller.signal.throwIfAborted()
      return this.#draw(name, terms, undos)
    }
    const many = async (name: string, count: number, terms?: DrawOptions) => {
      mustBeCount(count)
      return Promise.all(Array.from({ length: count }, () => one(name, terms)))
    }
    const lock = () => Promise.reject(notModeled('draw.lock', 'emergency mode'))
    const { locks } = enclosing()
    const run = async (handle: unknown) => {
      try {
        return await runInside({ locks, transaction }, () =>
          work(handle as never, Object.assign(one, { many, lock })),
        )
      } finally {
        transaction.isOpen = false
      }
    }
    try {
      return await source.hold(
        (lease) => lease.transaction?.(run, options) ?? betweenBeginAndCommit(lease, run),
      )
    } catch (error) {
      for (const undo of undos) undo()
      throw error
    }
  }

  #draw(name: string, terms: DrawOptions, undos: (() => void)[]) {
    const {
      spec: asked,
      seedIfAbsent,
      company = '',
      branch = '',
    } = sequenceOf(this.#caller, name, terms).counter
    checkEncodable({
      op: OP,
      owner: 'memory',
      name,
      scope: { company, branch },
      ...(asked && { spec: asked }),
    })
    if (terms.period !== undefined || asked?.kind === 'fast')
      throw notModeled(OP, 'given periods and fast sequences')
    const spec = this.#specs.get(name) ?? asDefined(asked ?? DEFAULT_SPEC)
    const field = asked && DEFINING.find((one) => (asked[one] ?? 'never') !== (spec[one] ?? 'never'))
    if (field)
      throw new RefusedError(OP, 'definitionDiffers', { name, field, have: spec[field], want: asked[field] })
    const period = periodAt(spec, this.#now())
    if (period !== '' && seedIfAbsent !== undefined)
      throw notModeled(OP, 'the seed of a sequence with periods')
    const scope = { company: withoutBlankEnds(company), branch: withoutBlankEnds(branch), period }
    const key = JSON.stringify([name, scope])
    const counter = this.#counters.get(key) ?? { last: lastOf(spec, seedIfAbsent), free: [] }
    this.#specs.set(name, spec)
    this.#counters.set(key, counter)
    const { last, free } = counter
    const reissued = free.length > 0
    const value = free.sort().shift() ?? (last === undefined ? spec.start : successor(last, spec.digits))
    if (value === undefined) throw new RefusedError(OP, 'overflow', { name, last })
    if (!reissued) counter.last = value
    undos.push(() => free.push(value))
    return { value, text: prefixOf(spec, scope) + value, period, reissued }
  }
}

/** A pool or a framework gives real transactions. Any other object is a test's double, and is passed to the work as it is. */
export function sourceOf(database: object): Source {
  const isReal = ['connect', 'getConnection', 'transaction', '$transaction'].some((name) =>
    has(database, name),
  )
  const double = { run: () => undefined, transaction: (work: (handle: object) => unknown) => work(database) }
  return new Source(isReal ? database : double, 'query')
}

function lastOf({ digits, width }: SequenceSpec, seed: string | undefined): string | undefined {
  if (seed === undefined || /^0+$/.test(seed)) return undefined
  if (!isValue(seed, digits, width)) throw new RefusedError(OP, 'badSeed', { seed, digits, width })
  return seed
}

async function betweenBeginAndCommit<T>(lease: Lease, work: (handle: unknown) => Promise<T>): Promise<T> {
  await lease.run('BEGIN')
  try {
    const result = await work(lease.handle)
    await lease.run('COMMIT')
    return result
  } catch (error) {
    await lease.run('ROLLBACK').catch(() => lease.release(true))
    throw error
  }
}
