import { type Call, type Client, doneAs } from '../record/history.ts'
import type { LockMode } from '../record/operation.ts'

/**
 * A period in which a user certainly held a name: from the answer that granted it to the call that may have ended it.
 * In reality the period can be a little longer on both sides, but clients cannot see this. So a correct service never
 * fails the check.
 */
export interface Holding {
  readonly name: string
  readonly mode: LockMode
  readonly by: Call
  readonly fromMs: number
  readonly toMs: number
}

interface OpenHolding {
  mode: LockMode
  by: Call
  fromMs: number
}

/** A user gave back what it certainly held, and the cluster found less. */
export interface Shortfall {
  readonly by: Call
  readonly held: number
  readonly released: number
}

export interface Holdings {
  readonly locks: readonly Holding[]
  readonly codes: readonly Holding[]
  readonly shortfalls: readonly Shortfall[]
  /** Licenses, and acquires that took at least one new name: each has its own token. */
  readonly fresh: readonly Call[]
}

/** The open holdings of one user, while its calls are read in order. */
class Walk {
  readonly locks = new Map<string, OpenHolding>()
  readonly codes = new Map<string, OpenHolding>()
}

/** The calls of one owner do not overlap: a user in a history does one thing at a time. */
export function holdingsOf(calls: readonly Call[]): Holdings {
  const locks: Holding[] = []
  const codes: Holding[] = []
  const fresh: Call[] = []
  const shortfalls: Shortfall[] = []
  const walks = new Map<Client, Map<string, Walk>>()

  const end = (into: Holding[], open: Map<string, OpenHolding>, name: string, toMs: number): void => {
    const holding = open.get(name)
    if (holding === undefined) return
    open.delete(name)
    if (toMs > holding.fromMs) into.push({ name, ...holding, toMs })
  }
  const compare = (by: Call, held: number, released = held): void => {
    if (released < held) shortfalls.push({ by, held, released })
  }

  for (const call of calls) {
    const walk = walkOf(walks, call)
    const { request, callMs } = call
    switch (request.op) {
      case 'lock.acquire': {
        if (doneAs(call, 'lock.acquire') === undefined) break
        let anew = false
        for (const { name, mode = 'exclusive' } of request.locks) {
          const held = walk.locks.get(name)
          if (held !== undefined && (held.mode === mode || held.mode === 'exclusive')) continue
          anew = true
          end(locks, walk.locks, name, callMs)
          walk.locks.set(name, { mode, by: call, fromMs: call.returnMs })
        }
        if (anew) fresh.push(call)
        break
      }
      case 'lock.release': {
        if (call.outcome.status === 'refused') break
        const counts = doneAs(call, 'lock.release')?.result.counts
        request.names.forEach((name, position) => {
          if ((counts?.[position] ?? 0) === 0) end(locks, walk.locks, name, callMs)
        })
        break
      }
      case 'code.reserve':
        if (doneAs(call, 'code.reserve') === undefined || walk.codes.has(request.code)) break
        walk.codes.set(request.code, { mode: 'exclusive', by: call, fromMs: call.returnMs })
        break
      case 'code.release':
        if (walk.codes.has(request.code)) {
          const done = doneAs(call, 'code.release')
          compare(call, 1, done && Number(done.result.released))
        }
        end(codes, walk.codes, request.code, callMs)
        break
      case 'code.releaseAll':
        compare(call, walk.codes.size, doneAs(call, 'code.releaseAll')?.result.released)
        for (const code of walk.codes.keys()) end(codes, walk.codes, code, callMs)
        break
      case 'license.checkout':
      case 'license.lease':
        if (call.outcome.status === 'ok') fresh.push(call)
        break
      case 'owner.release':
        compare(call, walk.locks.size + walk.codes.size, doneAs(call, 'owner.release')?.result.released)
        for (const name of walk.locks.keys()) end(locks, walk.locks, name, callMs)
        for (const code of walk.codes.keys()) end(codes, walk.codes, code, callMs)
        break
      default:
        break
    }
  }
  for (const [client, owners] of walks) {
    const toMs = client.endedMs ?? Number.POSITIVE_INFINITY
    for (const walk of owners.values()) {
      for (const name of walk.locks.keys()) end(locks, walk.locks, name, toMs)
      for (const code of walk.codes.keys()) end(codes, walk.codes, code, toMs)
    }
  }
  return { locks, codes, shortfalls, fresh }
}

function walkOf(walks: Map<Client, Map<string, Walk>>, call: Call): Walk {
  const owners = walks.getOrInsertComputed(call.client, () => new Map())
  return owners.getOrInsertComputed(call.request.owner, () => new Walk())
}
