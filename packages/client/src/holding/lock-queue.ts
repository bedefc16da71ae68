import { QueueFullError, RefusedError } from '../errors.ts'
import type { Granted } from './holding.ts'

/**
 * `alone` waits for all tasks of its owner, and they all wait for it. `reentrant` waits only for `alone`. `chain` waits like `alone`,
 * but lets `reentrant` in: the work of a chain may take the chain's lock again.
 */
export type LockForm = 'reentrant' | 'alone' | 'chain'

type GrantOf = (owner: string, name: string) => Granted | undefined

/** One call that may have to wait for tasks of its owner. It keeps its place until it has the lock, or has given up. */
export interface Place {
  readonly owner: string
  readonly names: readonly string[]
  readonly form: LockForm
  /** The tokens of the locks in whose work its task is. */
  readonly within: readonly number[]
  isOverdue?: boolean
  /** The index of its last obstacle. The next search begins there, so names that come free one by one cost one pass in all. */
  at: number
  waiting?: { readonly resolve: () => void; readonly reject: (error: unknown) => void } | undefined
}

/** Tasks of one owner are the same holder for the cluster. Those that must exclude each other wait here. */
export class LockQueue {
  readonly #sizeMax: number
  readonly #grantOf: GrantOf
  /** By owner and name, in the order of the calls. */
  readonly #queues = new Map<string, Set<Place>>()
  readonly #places = new Set<Place>()
  /** How many places have several names. Only those can wait at the front of a name that is free. */
  #lists = 0
  readonly #changedOwners = new Set<string>()
  #end: { readonly error: unknown } | undefined

  constructor(sizeMax: number, grantOf: GrantOf) {
    this.#sizeMax = sizeMax
    this.#grantOf = grantOf
  }

  /** @throws QueueFullError, or the error with which the session has ended */
  enter(owner: string, names: readonly string[], form: LockForm, within: readonly number[]): Place {
    if (this.#end !== undefined) throw this.#end.error
    if (this.#places.size >= this.#sizeMax) throw new QueueFullError('lock.acquire', this.#sizeMax)
    const place: Place = { owner, names, form, within, at: 0 }
    if (names.length > 1) this.#lists++
    this.#places.add(place)
    for (const name of names) {
      const key = keyOf(owner, name)
      this.#queues.set(key, (this.#queues.get(key) ?? new Set<Place>()).add(place))
    }
    return place
  }

  /** A name for which it has to wait, and how many others want that name. */
  obstacle(place: Place): { readonly name: string; readonly queued: number } | undefined {
    const { names } = place
    for (let tried = 0; tried < names.length; tried++, place.at = (place.at + 1) % names.length) {
      const name = names[place.at]!
      const queue = this.#queues.get(keyOf(place.owner, name))!
      const mustWait =
        place.form === 'reentrant'
          ? this.barsReentry(place.owner, name, place)
          : firstOf(queue) !== place || this.#grantOf(place.owner, name) !== undefined
      if (mustWait) return { name, queued: queue.size - 1 }
    }
    return undefined
  }

  isHeldAlone(owner: string, name: string): boolean {
    return this.#grantOf(owner, name)?.isAlone === true
  }

  /** Whether a re-entrant call must wait. It passes those that wait for a re-entrant holder: it may be that holder's own call. */
  barsReentry(owner: string, name: string, place?: Place): boolean {
    const grant = this.#grantOf(owner, name)
    if (grant !== undefined || this.#places.size === 0) return grant?.isAlone === true
    for (const earlier of this.#queues.get(keyOf(owner, name)) ?? []) {
      if (earlier === place) break
      if (earlier.form === 'alone') return true
    }
    return false
  }

  /** Resolves when the obstacle is gone, or when the call may pass it. */
  wait(place: Place): Promise<void> {
    return new Promise((resolve, reject) => {
      place.waiting = { resolve, reject }
      this.#changed(place.owner)
    })
  }

  /** It has waited so long that its task may be the holder of a plain lock. */
  markOverdue(place: Place): void {
    place.isOverdue = true
    this.#changed(place.owner)
  }

  leave(place: Place): void {
    this.#places.delete(place)
    if (place.names.length > 1) this.#lists--
    for (const name of place.names) {
      const key = keyOf(place.owner, name)
      const queue = this.#queues.get(key)!
      queue.delete(place)
      if (queue.size === 0) this.#queues.delete(key)
    }
    for (const name of place.names) this.freed(place.owner, name)
  }

  /** The owner holds the name no more. */
  freed(owner: string, name: string): void {
    if (this.#places.size === 0) return
    this.#changed(owner)
    for (const place of this.#queues.get(keyOf(owner, name)) ?? []) {
      if (place.waiting !== undefined && this.obstacle(place) === undefined) wake(place)
      if (place.form !== 'reentrant') return
    }
  }

  /** The owner is released: the calls that wait here are refused like those that wait in the cluster. */
  cancel(owner: string): void {
    for (const place of this.#places) {
      if (place.owner === owner) place.waiting?.reject(new RefusedError('lock.acquire', 'canceled', {}))
    }
  }

  end(error: unknown): void {
    this.#end = { error }
    for (const place of this.#places) place.waiting?.reject(error)
  }

  /** The release of many names leads to one search. */
  #changed(owner: string): void {
    if (this.#lists === 0 || this.#changedOwners.has(owner)) return
    this.#changedOwners.add(owner)
    queueMicrotask(() => {
      this.#changedOwners.delete(owner)
      this.#pass(owner)
    })
  }

  /** A task whose lock keeps a call waiting passes the calls that wait here. Otherwise its place could cause a deadlock. */
  #pass(owner: string): void {
    const own = [...this.#places].filter((place) => place.owner === owner)
    const waiting = own.filter((place) => place.waiting !== undefined)
    const sent = new Set(own.flatMap((place) => (place.waiting === undefined ? place.names : [])))
    const isFree = (place: Place) =>
      place.names.every((name) => !sent.has(name) && this.#holder(place, name) === undefined)
    let awaited: Granted[] | undefined
    for (const place of waiting) {
      if (!isFree(place)) continue
      awaited ??= [
        ...new Set(waiting.flatMap((one) => one.names.flatMap((name) => this.#holder(one, name) ?? []))),
      ]
      if (!awaited.some((grant) => mayHold(place, grant))) continue
      for (const name of place.names) sent.add(name)
      wake(place)
    }
  }

  #holder({ owner, form }: Place, name: string): Granted | undefined {
    const grant = this.#grantOf(owner, name)
    return form !== 'reentrant' || grant?.isAlone ? grant : undefined
  }
}

/** Whether the grant counts as one of the call's task. A re-entrant lock belongs to all tasks of its owner. */
function mayHold({ within, isOverdue = false }: Place, { isAlone, isPlain, lockToken }: Granted): boolean {
  return isPlain ? isOverdue : !isAlone || within.some((one) => one === lockToken)
}

function wake(place: Place): void {
  place.waiting?.resolve()
  place.waiting = undefined
}

/** Names have no control characters. */
function keyOf(owner: string, name: string): string {
  return `${owner}\0${name}`
}

function firstOf(queue: Set<Place> | undefined): Place | undefined {
  return queue?.values().next().value
}
