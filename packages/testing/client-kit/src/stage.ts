import type { KitCluster } from './cluster/kit-cluster.ts'
import { type Driver, describeOutcome, type Outcome } from './driver.ts'

/** What a client must do when a cluster does something to it, and how that is tried. */
export interface Scenario<On = Stage> {
  readonly name: string
  /** In a sentence, as docs/protocol.md or docs/http.md promises or asks it. */
  readonly expects: string
  /** Only for clients that have several requests on their way: see `open` in the README. */
  readonly isParallel?: boolean
  /** Its verdict depends on clocks, so a machine that stands still for a moment may cause a failure. */
  readonly isTimed?: boolean
  /**
   * @returns what was seen, in words
   * @throws Unexpected
   */
  run(stage: On): Promise<string>
}

/** The client did not do what was expected; the message says what was seen. */
export class Unexpected extends Error {
  override readonly name = 'Unexpected'
}

/** The driver lacks an operation, or the client a quality: nothing can be said. */
export class Unsupported extends Error {
  override readonly name = 'Unsupported'
}

const spec = { kind: 'fast', digits: 'decimal', width: 6, start: '000001' }
const defaultTtlMs = 10_000
const lookMs = 10
/** Only a client that fails waits this long. */
export const patienceMs = 20_000

/** Where a client connects, and what it must be able to do there. */
export interface ClientTarget {
  readonly addresses: readonly string[]
  readonly namespace: string
  readonly isParallel?: boolean | undefined
}

/** The client, and the steps that all scenarios have in common. */
export class Steps {
  readonly driver: Driver
  readonly #place: ClientTarget
  #numbers = 0
  #isParallel = false

  constructor(driver: Driver, place: ClientTarget) {
    this.driver = driver
    this.#place = place
  }

  get place(): ClientTarget {
    return this.#place
  }

  /** The driver has said so in its answer to `open`. */
  get isParallel(): boolean {
    return this.#isParallel
  }

  // Functions of their own, so that a scenario can name just those that it needs.

  readonly open = async (
    options: {
      readonly addresses?: readonly string[]
      readonly ttlMs?: number
      readonly hosts?: object
    } = {},
  ): Promise<void> => {
    const { namespace, isParallel } = this.#place
    const { addresses = this.#place.addresses, ttlMs = defaultTtlMs, hosts } = options
    const { parallel } = await this.done('open', { addresses, namespace, client: 'kit', ttlMs, hosts })
    this.#isParallel = parallel === true
    if (isParallel && parallel !== true) throw new Unsupported('the driver does one thing at a time')
  }

  readonly ask = async (op: string, fields: object = {}): Promise<Outcome> => {
    const outcome = await this.driver.ask(op, fields)
    if (outcome.kind === 'unsupported') throw new Unsupported(`the driver has no ${op}`)
    return outcome
  }

  /** Asks, and expects that it is done. */
  readonly done = async (op: string, fields: object = {}): Promise<Readonly<Record<string, unknown>>> => {
    const outcome = await this.ask(op, fields)
    if (outcome.kind === 'ok') return outcome.value
    throw new Unexpected(`${op} ended with ${describeOutcome(outcome)}`)
  }

  /** Draws a number of a counter that nobody else uses: the next one, or a request was done twice or never. */
  readonly next = async (): Promise<void> => {
    const { first } = await this.done('sequence.next', this.numbers())
    const expected = ++this.#numbers
    if (Number(first) === expected) return
    const what =
      Number(first) > expected ? 'a request was done twice' : 'an old answer was taken for a new one'
    throw new Unexpected(`the number ${first} where ${expected} was due: ${what}`)
  }

  readonly numbers = (): object => {
    return { owner: 'u1', name: 'numbers', scope: { company: '', branch: '' }, count: 1, spec }
  }

  readonly lock = (name: string, waitMs = 0): object => {
    return { owner: 'u1', locks: [{ name, mode: 'exclusive' }], waitMs }
  }

  /** Asks, and expects the word that the session is lost. */
  readonly lost = async (op: string, fields: object): Promise<void> => {
    const outcome = await this.ask(op, fields)
    if (outcome.kind === 'failed' && outcome.reason === 'sessionLost') return
    throw new Unexpected(`${op} ended with ${describeOutcome(outcome)}, not with the failure sessionLost`)
  }
}

/** What a scenario needs to run with either protocol. */
export interface AnyStage extends Steps {
  /** Somebody else takes a lock. */
  readonly take: (name: string) => Promise<void>
  readonly whenWaiting: (name: string) => Promise<void>
  /** Requests of this operation are done, and then call `until`. Their answers leave when its result resolves. */
  readonly holdAnswers: (op: string, until: () => Promise<void>) => void
  /** How many signs of life the client has sent. */
  readonly renewals: () => number
  /** Ends the session of the client behind its back. */
  readonly endSession: () => Promise<void>
  /** A command of an administrator in the client's namespace. */
  readonly command: (op: string, fields: object) => Promise<void>
  readonly read: (op: string) => Promise<unknown>
  /** The client hears the reason of every loss while it is connected. A gateway may not know it. */
  readonly knowsReasons: boolean
  /** The client hears nothing of what `work` does. Then its connection breaks, and it has to go on elsewhere. */
  readonly unheard: (work: () => Promise<void>) => Promise<void>
  /** Like `holdAnswers`, for all requests, or for those that take a lock by any route. Undefined: answers leave again. */
  readonly holdAll: (until: (() => Promise<void>) | undefined, only?: 'locks') => void
  /** From now on every address refuses the client. Gives a word of the refusal. */
  readonly refuseAll: () => string
}

/** The client and a cluster that misbehaves, for the binary protocol. */
export class Stage extends Steps implements AnyStage {
  readonly cluster: KitCluster

  constructor(cluster: KitCluster, driver: Driver, { isParallel }: Pick<Scenario, 'isParallel'>) {
    super(driver, { addresses: cluster.addresses, namespace: 'kit', isParallel })
    this.cluster = cluster
  }

  readonly take = async (name: string): Promise<void> => this.cluster.take(name)

  readonly whenWaiting = async (name: string): Promise<void> => {
    while (this.cluster.waitersOf(name) === 0) await after(lookMs)
  }

  readonly holdAnswers = (held: string, until: () => Promise<void>): void => {
    this.cluster.conduct = ({ op }) => (op === held ? { until } : undefined)
  }

  readonly renewals = (): number => this.cluster.arrived.filter(({ op }) => op === 'session.get').length

  readonly endSession = async (): Promise<void> => {
    for (const session of this.cluster.sessions) this.cluster.expire(session)
  }

  readonly command = async (op: string, fields: object): Promise<void> =>
    this.cluster.other({ op, ...fields })

  readonly read = async (op: string): Promise<unknown> => this.cluster.read({ op })

  readonly knowsReasons = true

  readonly unheard = async (work: () => Promise<void>): Promise<void> => {
    const { cluster } = this
    cluster.dropsEvents = true
    await work()
    cluster.dropsEvents = false
    cluster.lead(((cluster.leader ?? 0) + 1) % cluster.nodes.length)
  }

  readonly holdAll = (until: (() => Promise<void>) | undefined, only?: 'locks'): void => {
    this.cluster.conduct = ({ op }) =>
      until && (only === undefined || op === 'lock.acquire') ? { until } : undefined
  }

  readonly refuseAll = (): string => {
    const reason = 'CERT_HAS_EXPIRED'
    this.cluster.conduct = () => ({ refusal: { cause: 'denied', detail: { reason } } })
    for (const { lines } of this.cluster.nodes) for (const line of [...lines]) line.cut()
    return reason
  }
}

/** `3 cuts`, `1 cut`. */
export function times(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? '' : 's'}`
}

export async function until(complaint: string, isTrue: () => Promise<boolean>): Promise<void> {
  const endMs = performance.now() + patienceMs
  while (!(await isTrue())) {
    if (performance.now() > endMs) throw new Unexpected(complaint)
    await after(2 * lookMs)
  }
}

/** The result of a promise, or the complaint if it does not come. */
export async function soon<T>(complaint: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Unexpected(complaint)), patienceMs)
  })
  try {
    return await Promise.race([promise, late])
  } finally {
    clearTimeout(timer)
  }
}

/** A promise, and the function that resolves it. */
export function latch(): { readonly opened: Promise<void>; readonly open: () => void } {
  let open = (): void => undefined
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { opened, open }
}

export function after(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
