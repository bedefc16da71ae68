import { getHeapStatistics } from 'node:v8'
import type { Admin } from '@tranca/client'
import { HttpError } from '@tranca/http'
import { PageProblem, say } from './numbers/problems.ts'
import { type Aged, Reading, rowsOf } from './reading.ts'

/**
 * The limit on the rows of one list. The monitor may share its heap with a member, a row takes about 1 kB, and several
 * lists are held, some of them twice.
 */
export const ROWS_MAX = Math.min(
  250_000,
  1_000 * Math.floor(getHeapStatistics().heap_size_limit / 16_384_000),
)
/** How long a list that had too many rows is not read again. */
const TOO_LONG_MS = 300_000
/** The limit on the single namespaces whose rows are cached. */
const NAMESPACES_MAX = 4

/** Lists of full length that may be read at the same time. The page of locks reads two. */
const IN_FLIGHT_LISTS = 2

export interface InFlight {
  rows: number
}

interface Options {
  readonly freshMs?: number
  /** Counts the rows that are being read, together with those of other lists. */
  readonly inFlight?: InFlight | undefined
  readonly rowsMax?: number
}

class TooManyRows extends Error {}

/**
 * A cached list of named things, such as locks. It holds all namespaces if their rows are few enough, and otherwise
 * only the requested one.
 */
export class NamedReading<T> {
  readonly #read: (admin: Admin) => Promise<T>
  readonly #options: Options
  readonly #all: Bounded<T>
  /** The readings of single namespaces, the least recently used first. */
  readonly #single = new Map<string, Bounded<T>>()

  constructor(read: (admin: Admin) => Promise<T>, options: Options) {
    this.#read = read
    this.#options = options
    this.#all = new Bounded(read, options)
  }

  changed(): void {
    for (const one of [this.#all, ...this.#single.values()]) one.changed()
  }

  get rows(): number {
    return rowsOf([this.#all, ...this.#single.values()])
  }

  /**
   * @param namespace the filter of the page, which the caller must still apply
   * @throws PageProblem if there are too many rows, and what {@link Reading.get} throws
   */
  async get(admin: Admin, namespace = ''): Promise<Aged<T>> {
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

  constructor(read: (admin: Admin) => Promise<T>, { freshMs, rowsMax = ROWS_MAX, inFlight }: Options) {
    const readSome = (admin: Admin) =>
      readCounted(admin, read, rowsMax, inFlight).catch((error: unknown) => {
        if (!(error instanceof TooManyRows)) throw error
        this.#tooLongUntilMs = performance.now() + TOO_LONG_MS
        return error
      })
    this.#reading = new Reading<T | TooManyRows>(readSome, freshMs === undefined ? {} : { freshMs })
  }

  changed(): void {
    this.#reading.changed()
  }

  get rows(): number {
    return this.#reading.rows
  }

  /** Returns the reading, or undefined if it has too many rows. */
  async get(admin: Admin): Promise<Aged<T> | undefined> {
    if (performance.now() < this.#tooLongUntilMs) return undefined
    const found = await this.#reading.get(admin)
    return found.value instanceof TooManyRows ? undefined : (found as Aged<T>)
  }
}

type Ask = (request: { readonly op: string }, options?: object) => Promise<object>

/** Makes an `Admin` of one function. That is enough, because the readers of lists call only `request`. */
const withRequest = (request: Ask) => ({ request }) as unknown as Admin

async function readCounted<T>(
  admin: Admin,
  read: (admin: Admin) => Promise<T>,
  rowsMax: number,
  inFlight: InFlight = { rows: 0 },
): Promise<T> {
  const max = IN_FLIGHT_LISTS * rowsMax
  let rows = 0
  let hasEnded = false
  const counting = withRequest(async (request, options) => {
    const answer: object = await admin.request(request as never, options)
    // This request stops too if another request for the same list has already failed.
    if (hasEnded) throw new TooManyRows()
    for (const { length } of Object.values(answer).filter(Array.isArray)) {
      rows += length
      inFlight.rows += length
    }
    if (rows > rowsMax) throw new TooManyRows()
    if (inFlight.rows > max)
      throw new HttpError(503, 'busy', 'too many rows are being read', { field: 'rows', max })
    return answer
  })
  try {
    return await read(counting)
  } finally {
    hasEnded = true
    inFlight.rows -= rows
  }
}

function onlyOf(admin: Admin, namespace: string): Admin {
  return withRequest(async (request, options) =>
    request.op === 'namespace.list' ? { namespaces: [namespace] } : admin.request(request as never, options),
  )
}
