import {
  type BundlePart,
  type Code,
  type Connector,
  type Grant,
  type Lock,
  type Permits,
  type Reservation,
  type SequenceSpec,
  type TaskLock,
  TrancaError,
} from '@tranca/client'
import type { Outcome } from '@tranca/client-kit'

// The TypeScript client as a driver of generated programs (packages/testing/client-kit/README.md).

type Handle = Lock | Permits | Code | Grant | Reservation

interface Request {
  readonly op: string
  readonly client: string
  readonly emergency: boolean
  readonly owner: string
  readonly task: string
  readonly child: string
  readonly handle: number
  readonly kind: 'lock' | 'code' | 'permits' | 'license' | 'number'
  readonly block: boolean
  readonly bundle: boolean
  readonly waitMs: number
  readonly names: string[]
  readonly mode: 'exclusive' | 'shared'
  readonly reentrant?: boolean
  readonly within?: number | null
  readonly name: string
  readonly count: number
  readonly total: number
  readonly product: number
  readonly user: string
  readonly group: string
  readonly units: number
  readonly spec: SequenceSpec
  readonly confirm: boolean
  readonly throws: boolean
  readonly answer: (outcome: Outcome) => void
}

/** A chain of awaits that takes its requests one at a time. */
class Task {
  readonly #requests: Request[] = []
  #wake = (): void => undefined

  push(request: Request): void {
    this.#requests.push(request)
    this.#wake()
  }

  async next(): Promise<Request> {
    if (this.#requests.length === 0) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
    }
    return this.#requests.shift()!
  }
}

const thrown = new Error('of the program')

export class ProgramDriver {
  readonly #connect: (client: string, emergency: boolean) => Connector
  readonly #clients = new Map<string, Connector>()
  readonly #tasks = new Map<string, Task>()
  readonly #handles = new Map<number, Handle>()
  readonly #cancelers = new Map<number, AbortController>()

  constructor(connect: (client: string, emergency: boolean) => Connector) {
    this.#connect = connect
  }

  readonly ask = (op: string, fields: object): Promise<Outcome> =>
    new Promise((answer) => {
      const request = { op, ...fields, answer } as Request
      if (op === 'take') this.#cancelers.set(request.handle, new AbortController())
      if (op === 'take' || op === 'leave' || op === 'fork') this.#taskOf(request.task).push(request)
      else void this.#perform(request).then(done, failed).then(answer)
    })

  async #perform(request: Request): Promise<object> {
    const { op, client, owner, name, spec } = request
    const handle = this.#handles.get(request.handle)!
    const connector = this.#clients.get(client)!
    switch (op) {
      case 'begin':
        return {
          emergency: true,
          bundles: true,
          fixedOrder: true,
          forks: true,
        }
      case 'open':
        this.#clients.set(client, this.#connect(client, request.emergency))
        await this.#clients.get(client)!.session()
        return {}
      case 'held':
        return { held: [...this.#handles].filter(([, one]) => one.isHeld).map(([id]) => id) }
      case 'next':
        return connector.owner(owner).sequence(name, { spec }).next()
      case 'cancel':
        this.#cancelers.get(request.handle)!.abort()
        return {}
      case 'release':
        if ('rollback' in handle) await (request.confirm ? handle.confirm() : handle.rollback())
        else await handle.release()
        return {}
      case 'downgrade':
        await (handle as Lock).downgrade()
        return {}
      case 'releaseOwner':
        await connector.owner(owner).release()
        return {}
      default:
        await connector.close()
        return {}
    }
  }

  #taskOf(name: string): Task {
    const known = this.#tasks.get(name)
    if (known !== undefined) return known
    const task = new Task()
    this.#tasks.set(name, task)
    void this.#serve(task)
    return task
  }

  /** Returns the `leave` of the block that it runs in. */
  async #serve(task: Task): Promise<Request> {
    for (;;) {
      const request = await task.next()
      if (request.op === 'leave') return request
      if (request.op === 'fork') {
        this.#taskOf(request.child)
        request.answer(done({}))
        continue
      }
      let last = request
      const keep = (handle: Handle) => {
        this.#handles.set(request.handle, handle)
        const { token, value } = handle as Partial<Lock & Reservation>
        request.answer(done({ token, value }))
      }
      const work = async (handle: Handle) => {
        keep(handle)
        last = await this.#serve(task)
        if (last.throws) throw thrown
      }
      try {
        await (request.block ? this.#inBlock(request, work) : this.#take(request).then(keep))
        last.answer(done({}))
      } catch (error) {
        last.answer(failed(error))
      }
    }
  }

  #callOf({ client, owner, handle, waitMs, mode, reentrant, within, user, group, units }: Request) {
    const wait = { waitMs, signal: this.#cancelers.get(handle)!.signal }
    const enclosing = typeof within === 'number' ? (this.#handles.get(within) as Lock) : within
    const ofLock = { ...wait, mode, within: enclosing, ...(reentrant && { reentrant }) }
    const ofLicense = { ...wait, user, group, units }
    return { owner: this.#clients.get(client)!.owner(owner), wait, ofLock, ofLicense }
  }

  async #take(request: Request): Promise<Handle> {
    const { kind, name, total, spec } = request
    const { owner, wait, ofLock, ofLicense } = this.#callOf(request)
    if (request.bundle)
      return (await owner.bundle([partOf(request)], { signal: wait.signal })).held[0] as Handle
    if (kind === 'lock') return owner.lock(request.names, ofLock)
    if (kind === 'license') return owner.license(request.product, ofLicense)
    if (kind === 'permits') return owner.semaphore(name, { total }).acquire(request.count, wait)
    const { signal } = wait
    return kind === 'code'
      ? owner.holdCode(name, { signal })
      : owner.sequence(name, { spec }).reserve({ signal })
  }

  async #inBlock(request: Request, work: (handle: Handle) => Promise<void>): Promise<void> {
    const { owner, ofLock, ofLicense } = this.#callOf(request)
    if (request.owner === undefined) {
      const { client, names, user } = request
      return this.#clients
        .get(client)!
        .withLock(names, (lock: TaskLock) => work(lock as Lock), { ...ofLock, user })
    }
    if (request.kind === 'lock') return owner.withLock(request.names, work, ofLock)
    if (request.kind === 'license') return owner.withLicense(request.product, work, ofLicense)
    const handle = (await this.#take(request)) as Permits | Code
    await work(handle).catch(async (error: unknown) => {
      await handle.release().catch(() => undefined)
      throw error
    })
    await handle.release()
  }
}

function partOf({
  kind,
  names,
  mode,
  reentrant = false,
  name,
  count,
  total,
  product,
  user,
  group,
  units,
  spec,
}: Request): BundlePart {
  if (kind === 'lock')
    return { op: 'lock.acquire', locks: names.map((one) => ({ name: one, mode })), reentrant }
  if (kind === 'license') return { op: 'license.checkout', product, user, group, units }
  if (kind === 'permits') return { op: 'semaphore.acquire', name, permits: count, total }
  return { op: 'sequence.reserve', name, scope: { company: '', branch: '' }, spec }
}

function done(value: object): Outcome {
  return { kind: 'ok', value: { ...value } }
}

function failed(error: unknown): Outcome {
  if (!(error instanceof TrancaError))
    return { kind: 'failed', reason: error === thrown ? 'thrown' : String(error) }
  return { kind: 'failed', reason: error.code === 'aborted' ? 'canceled' : error.code }
}
