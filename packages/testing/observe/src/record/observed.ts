import type { Operation } from '@tranca/history-checker'
import { type SequenceState, sequenceKey } from '../audit/state.ts'
import { rankOf } from '../numeral.ts'
import type { Numbering } from '../words/numbers.ts'
import { operationsOf } from '../words/operations.ts'
import { seenIn } from '../words/seen.ts'
import { done, maybe } from '../words/words.ts'
import { type Call, doneAs, type History } from './history.ts'
import type { Scope } from './operation.ts'

export interface ObservedOptions {
  readonly history: History
  /** The sequences before the run: their next numbers. */
  readonly before: readonly SequenceState[]
  /** The sequences after the run: their kinds and digits. */
  readonly after: readonly SequenceState[]
}

/**
 * Translates a history of locks and numbers for `@tranca/history-checker`. The cluster may have had contents before.
 * Codes and licenses are left out, because codes have no token and licenses have more rules than a pool. The audit
 * checks them.
 */
export function observedOperations({ history, before, after }: ObservedOptions): Operation[] {
  const numbers = new Counters(after)
  return [
    ...numbers.left(before),
    ...numbers.begun(before, history.calls),
    ...operationsOf(seenIn(history), { numbers }),
  ]
}

const nobody = { session: 0, user: 'before' }

/** Sequences as counters that begin at 1. This position means all zeros. */
class Counters implements Numbering {
  readonly #specs = new Map<string, SequenceState['spec']>()

  constructor(after: readonly SequenceState[]) {
    for (const { name, scope, spec } of after) this.#specs.set(sequenceKey(name, scope), spec)
  }

  keysOf(name: string, scope: Scope): readonly string[] {
    if (scope.period !== undefined) return [sequenceKey(name, scope)]
    const start = sequenceKey(name, { ...scope, period: '' })
    return [...this.#specs.keys()].filter((key) => key.startsWith(start))
  }

  positionOf(key: string, value: string): number | undefined {
    const spec = this.#specs.get(key)
    return spec && rankOf(value, spec) + 1
  }

  /** The state before the first call: the counters, and the numbers that are free or reserved. */
  left(before: readonly SequenceState[]): Operation[] {
    const operations: Operation[] = []
    for (const state of before) {
      const key = sequenceKey(state.name, state.scope)
      const free = state.free.map((value) => ({ value, isFree: true }))
      const values = [...state.reserved.map(({ value }) => value), ...state.inDoubt]
      const reserved = values.map((value) => ({ value, isFree: false }))
      const open = [...free, ...reserved]
        .map(({ value, isFree }) => ({ position: this.positionOf(key, value), isFree }))
        .filter((each): each is { position: number; isFree: boolean } => each.position !== undefined)
        .sort((a, b) => a.position - b.position)
      let atMs = -1_000
      const add = (verb: string, args: Operation['args'], ret: Operation['ret']): void => {
        const call = { ...nobody, callMs: atMs, returnMs: atMs + 0.000_1 }
        operations.push(done(call, { op: `seq.${verb}`, args: { seq: key, ...args }, ret }))
        atMs += 0.000_2
      }
      for (const { position, isFree } of open) {
        add('raise', { next: position }, { ok: true })
        add('reserve', isFree ? {} : { ttl_ms: 0 }, { value: position })
        if (isFree) add('rollback', { value: position }, { ok: true })
      }
      const last = state.last === undefined ? undefined : this.positionOf(key, state.last)
      if (last !== undefined) add('raise', { next: last + 1 }, { ok: true })
    }
    return operations
  }

  /** A counter begins after its start, or after the seed of the first request. */
  begun(before: readonly SequenceState[], calls: readonly Call[]): Operation[] {
    const operations: Operation[] = []
    const known = new Set(
      before.filter(({ last }) => last !== undefined).map(({ name, scope }) => sequenceKey(name, scope)),
    )
    for (const [seq, spec] of this.#specs) {
      if (known.has(seq)) continue
      operations.push(
        maybe(nobody, -1, { op: 'seq.raise', args: { seq, next: rankOf(spec.start, spec) + 1 } }),
      )
    }
    const seeds = new Set<string>()
    for (const call of calls) {
      const { request, client, callMs } = call
      if (request.op !== 'sequence.next' && request.op !== 'sequence.reserve') continue
      if (request.seedIfAbsent === undefined || call.outcome.status === 'refused') continue
      const answer = doneAs(call, 'sequence.next') ?? doneAs(call, 'sequence.reserve')
      const scope = answer ? { ...request.scope, period: answer.result.period } : request.scope
      for (const seq of this.keysOf(request.name, scope)) {
        const next = (this.positionOf(seq, request.seedIfAbsent) ?? 0) + 1
        if (seeds.has(`${seq} ${next}`)) continue
        seeds.add(`${seq} ${next}`)
        const who = { session: client.session, user: request.owner }
        operations.push(maybe(who, callMs, { op: 'seq.raise', args: { seq, next } }))
      }
    }
    return operations
  }
}
