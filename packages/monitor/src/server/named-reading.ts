import { getHeapStatistics } from 'node:v8'
import type { Admin } from '@tranca/client'
import { PageProblem, say } from './numbers/problems.ts'
import { type Aged, Reading, Right } from './reading.ts'

/** The monitor may share its heap with a member. A row takes about 1 kB, and several lists are held, some of them twice. */
const ROWS_MAX = Math.min(250_000, 1_000 * Math.floor(getHeapStatistics().heap_size_limit / 16_384_000))
/** A list that was too long is not tried again for this time. */
const TOO_LONG_MS = 300_000
/** Single namespaces whose rows are kept. */
const NAMESPACES_MAX = 4

interface Options {
  readonly freshMs?: number
  readonly right: (admin: Admin) => Promise<unknown>
  readonly rowsMax?: number
}

class TooManyRows extends Error {}

/** A list of what has names. It has all namespaces while their rows are few enough, and else the one that is asked for. */
export class NamedReading<T> {
  readonly #read: (admin: Admin) => Promise<T>
  readonly #options: Options
  readonly #right: Right
  readonly #all: Bounded<T>
  /** The one that was not asked for the longest time comes first. */
  readonly #single = new Map<string, Bounded<T>>()

  constructor(read: (admin: Admin) => Promise<T>, options: Options) {
    this.#read = read
    this.#options = options
    this.#right = new Right(options.right)
    this.#all = new Bounded(read, options)
  }

  changed(): void {
    for (const one of [this.#all, ...this.#single.values()]) one.changed()
  }

  /**
   * @param namespace the filter of the page, which the caller must still apply
   * @throws PageProblem if there are too many rows, and what {@link Reading.get} throws
   */
  async get(admin: Admin, namespace = ''): Promise<Aged<T>> {
    await this.#right.check(admin)
    const found = (await this.#all.get(admin)) ?? (namespace && (await this.#of(namespace).get(admin)))
    if (found) return found
    const { rowsMax: max = ROWS_MAX } = this.#options
    const sentence = namespace ? say('tooManyRowsIn', { max, namespace }) : say('tooManyRows', { max })
    throw new PageProblem(409, sentence)
  }

  #of(namespace: string): Bounded<T> {
    const reading =
      this.#single.get(namespace) ??
      new Bounded((admin) => this.#read(onlyOf(admin, namespace)), this.#options)
    this.#single.delete(namespace)
    this.#single.set(namespace, reading)
    if (this.#single.size > NAMESPACES_MAX) this.#single.delete(this.#single.keys().next().value!)
    return reading
  }
}

/** A reading that gives up when it has got too many rows. */
class Bounded<T> {
  readonly #reading: Reading<T | TooManyRows>
  #tooLongUntilMs = 0

  constructor(read: (admin: Admin) => Promise<T>, { freshMs, rowsMax = ROWS_MAX }: Options) {
    const readSome = (admin: Admin) =>
      read(counting(admin, rowsMax)).catch((error: unknown) => {
        if (!(error instanceof TooManyRows)) throw error
        this.#tooLongUntilMs = performance.now() + TOO_LONG_MS
        return error
      })
    this.#reading = new Reading<T | TooManyRows>(readSome, freshMs === undefined ? {} : { freshMs })
  }

  changed(): void {
    this.#reading.changed()
  }

  /** Undefined: there are too many rows. */
  async get(admin: Admin): Promise<Aged<T> | undefined> {
    if (performance.now() < this.#tooLongUntilMs) return undefined
    const found = await this.#reading.get(admin)
    return found.value instanceof TooManyRows ? undefined : (found as Aged<T>)
  }
}

type Ask = (request: { readonly op: string }, options?: object) => Promise<object>

/** The readers of lists use nothing of an `Admin` but `request`. */
const withRequest = (request: Ask) => ({ request }) as unknown as Admin

function counting(admin: Admin, rowsMax: number): Admin {
  let rows = 0
  return withRequest(async (request, options) => {
    const answer: object = await admin.request(request as never, options)
    for (const value of Object.values(answer)) if (Array.isArray(value)) rows += value.length
    if (rows > rowsMax) throw new TooManyRows()
    return answer
  })
}

function onlyOf(admin: Admin, namespace: string): Admin {
  return withRequest(async (request, options) =>
    request.op === 'namespace.list' ? { namespaces: [namespace] } : admin.request(request as never, options),
  )
}
