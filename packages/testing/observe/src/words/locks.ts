import type { RequestOf, ResultOf } from '@tranca/client'
import type { Operation } from '@tranca/history-checker'
import type { Ending, SeenCall } from './seen.ts'
import { done, maybe, ownerOf } from './words.ts'

type Mode = 'exclusive' | 'shared'

interface Hold {
  token: number
  mode: Mode
  /** The owner has also taken it in shared mode, so the release of an exclusive grant may be a downgrade. */
  isMixed: boolean
  /** It may have been released. */
  isDoubtful: boolean
  /** An administrator may have taken it away. */
  isAtRisk: boolean
}

/** All locks of one user in a session, as far as the user knows. */
interface Hands {
  readonly session: number
  readonly user: string
  readonly holds: Map<string, Hold>
}

/**
 * Translates locks for the history checker. If an owner takes a lock several times, only the first acquire and the last
 * release count. An acquire without an answer may have been granted, and the library may have released this grant. Both
 * become operations without an answer. Refusals are left out: a lock can be reserved for a waiting request, or locked
 * for some time after the end of a session.
 */
export class LockHistory {
  readonly operations: Operation[] = []
  readonly #hands = new Map<string, Hands>()
  /** Times in which an administrator took locks away. */
  readonly #taken: { readonly lock: string; readonly callMs: number; readonly returnMs: number }[] = []

  see(call: SeenCall): void {
    const { request, outcome } = call
    if (outcome === 'refused') return
    switch (request.op) {
      case 'lock.acquire':
        this.#acquire(call, request.locks, call.result as ResultOf<'lock.acquire'> | undefined)
        break
      case 'bundle':
        request.parts.forEach((part, at) => {
          if (part.op !== 'lock.acquire') return
          const result = call.result as ResultOf<'bundle'> | undefined
          this.#acquire(call, part.locks, result?.results[at] as ResultOf<'lock.acquire'> | undefined)
        })
        break
      case 'lock.release':
        this.#release(call, request, call.result as ResultOf<'lock.release'> | undefined)
        break
      case 'lock.downgrade':
        for (const name of request.names) this.#share(call, name)
        break
      case 'owner.release':
        for (const [name, hold] of [...this.#handsOf(call).holds]) this.#letGo(call, name, hold)
        break
      case 'holding.forceRelease':
        if (request.kind === 'lock') this.#takeAway(call, request.name)
        break
      case 'lock.get':
        if (outcome === 'done') this.#look(call, request.name, call.result as ResultOf<'lock.get'>)
        break
      default:
    }
  }

  /** After all calls. */
  ended({ session, atMs }: Ending): void {
    for (const hands of this.#hands.values()) {
      if (hands.session !== session) continue
      const owner = ownerOf(session, hands.user)
      for (const [lock, { token }] of hands.holds)
        this.operations.push(maybe(hands, atMs, { op: 'lock.release', args: { lock, owner, token } }))
    }
  }

  #acquire(
    call: SeenCall,
    locks: RequestOf<'lock.acquire'>['locks'],
    result: ResultOf<'lock.acquire'> | undefined,
  ): void {
    const { holds } = this.#handsOf(call)
    locks.forEach(({ name, mode = 'exclusive' }, at) => {
      const hold = holds.get(name)
      const count = result?.counts[at] ?? 0
      const isNew = hold === undefined || hold.isDoubtful
      if (result === undefined || (isNew && count > 1)) {
        // Or the owner already had the lock from a request without an answer.
        this.#maybeAcquired(call, name, mode)
      } else {
        const { token } = result
        const args = { lock: name, owner: ownerOf(call.session, call.user), mode }
        const isSame = !isNew && count > 1 && hold.token === token
        if (!isNew && count > 1 && !isSame) this.#released(call, name, hold.token)
        const ret = { ok: true, token, ...(isSame && { already: true }) }
        this.operations.push(done(call, { op: 'lock.acquire', args, ret }))
        const held = count > 1 && hold?.mode === 'exclusive' ? hold.mode : mode
        const now: Hold = {
          token,
          mode: held,
          isMixed: count > 1 && (isNew || hold.isMixed || hold.mode !== mode),
          isDoubtful: false,
          isAtRisk: hold?.isAtRisk === true && isSame,
        }
        holds.set(name, now)
        for (const { lock, callMs, returnMs } of this.#taken) {
          if (lock === name && returnMs >= call.callMs) this.#mayLose(call, lock, now, callMs)
        }
      }
    })
  }

  /** Whoever has it may have lost it since then, without a word. */
  #takeAway({ callMs, returnMs, outcome }: SeenCall, lock: string): void {
    this.#taken.push({ lock, callMs, returnMs: outcome === 'done' ? returnMs : Number.POSITIVE_INFINITY })
    for (const hands of this.#hands.values()) {
      const hold = hands.holds.get(lock)
      if (hold !== undefined) this.#mayLose(hands, lock, hold, callMs)
    }
  }

  #mayLose(
    who: { readonly session: number; readonly user: string },
    lock: string,
    hold: Hold,
    sinceMs: number,
  ): void {
    hold.isAtRisk = true
    const { token } = hold
    const args = { lock, owner: ownerOf(who.session, who.user), token }
    this.operations.push(maybe(who, sinceMs, { op: 'lock.release', args }))
  }

  #maybeAcquired(call: SeenCall, lock: string, mode: Mode): void {
    const owner = ownerOf(call.session, call.user)
    this.operations.push(
      maybe(call, call.callMs, { op: 'lock.acquire', args: { lock, owner, mode } }),
      maybe(call, call.callMs, { op: 'lock.release', args: { lock, owner } }),
    )
  }

  #release(
    call: SeenCall,
    { names, mode }: RequestOf<'lock.release'>,
    result: ResultOf<'lock.release'> | undefined,
  ): void {
    names.forEach((name, at) => {
      if ((result?.counts[at] ?? 0) === 0) this.#giveBack(call, name)
      else if (mode === 'exclusive') this.#mayShare(call, name)
    })
  }

  #mayShare(call: SeenCall, lock: string): void {
    const hold = this.#handsOf(call).holds.get(lock)
    if (hold?.isMixed !== true) return
    const args = { lock, owner: ownerOf(call.session, call.user), token: hold.token }
    this.operations.push(maybe(call, call.callMs, { op: 'lock.downgrade', args }))
  }

  #share(call: SeenCall, lock: string): void {
    const hold = this.#handsOf(call).holds.get(lock)
    if (hold?.mode !== 'exclusive' || hold.isDoubtful) return
    const args = { lock, owner: ownerOf(call.session, call.user), token: hold.token }
    if (call.outcome === 'done') {
      hold.mode = 'shared'
      this.operations.push(done(call, { op: 'lock.downgrade', args, ret: { ok: true } }))
    } else this.operations.push(maybe(call, call.callMs, { op: 'lock.downgrade', args }))
  }

  /** Everything goes, also what the owner does not have any more: the answer does not say which. */
  #letGo(call: SeenCall, lock: string, hold: Hold): void {
    if (!hold.isAtRisk || call.outcome !== 'done') {
      this.#giveBack(call, lock)
      return
    }
    this.#handsOf(call).holds.delete(lock)
    this.#mayLose(call, lock, hold, call.callMs)
  }

  #giveBack(call: SeenCall, name: string): void {
    const { holds } = this.#handsOf(call)
    const hold = holds.get(name)
    // A lock that its owner did not know of already has its release.
    if (hold === undefined) return
    if (call.outcome === 'done') {
      this.#released(call, name, hold.token)
      holds.delete(name)
      return
    }
    hold.isDoubtful = true
    const args = { lock: name, owner: ownerOf(call.session, call.user), token: hold.token }
    this.operations.push(maybe(call, call.callMs, { op: 'lock.release', args }))
  }

  #released(call: SeenCall, lock: string, token: number): void {
    const args = { lock, owner: ownerOf(call.session, call.user), token }
    this.operations.push(done(call, { op: 'lock.release', args, ret: { ok: true } }))
  }

  #look(call: SeenCall, lock: string, { holders }: ResultOf<'lock.get'>): void {
    const args = { lock }
    if (holders.length === 0)
      this.operations.push(done(call, { op: 'lock.get', args, ret: { holder: null } }))
    for (const { session, owner, token } of holders) {
      const ret = { holder: ownerOf(session, owner), token }
      this.operations.push(done(call, { op: 'lock.get', args, ret }))
    }
  }

  #handsOf({ session, user }: SeenCall): Hands {
    const owner = ownerOf(session, user)
    return this.#hands.getOrInsertComputed(owner, () => ({ session, user, holds: new Map() }))
  }
}
