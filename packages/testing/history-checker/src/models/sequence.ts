import { limits } from '../limits.ts'
import type { Contradiction, Model, Question, Step, Timed } from '../model.ts'
import { answerOf, integerField, ttlOf } from './fields.ts'
import { requestsOf } from './requests.ts'
import type { SequenceAction } from './sequence-action.ts'
import { sequenceHint } from './sequence-hint.ts'
import { outsideOfRanges, valuesAtFault } from './sequence-values.ts'

/** A number that is out: reserved or in doubt, neither confirmed nor given back. */
interface Reservation {
  readonly value: bigint
  /** When it may come back by itself; `Infinity` for never. */
  readonly untilNs: number
  /** Its document was sent: it comes back only with evidence. */
  readonly hasDeparted?: boolean
}

interface SequenceState {
  readonly next: bigint
  readonly reserved: readonly Reservation[]
  /** Numbers that came back and will be issued again, ascending. */
  readonly free: readonly bigint[]
}

/**
 * A gapless sequence that begins at 1. `next` takes the number that follows, or `n` of
 * them, or one that came back. `reserve` takes one that
 * came back, or the one that follows; it is out until it is confirmed (then it is never issued again), given back,
 * or its ttl is over. Once its document was sent (`depart`), its ttl is over never, and it is given back only
 * with evidence.
 */
export function sequenceQuestion(
  timed: readonly Timed[],
): Question<SequenceState, SequenceAction> | Contradiction {
  const atFault = valuesAtFault(timed) ?? outsideOfRanges(timed)
  if (atFault !== undefined) return atFault
  const steps: Step<SequenceAction>[] = []
  for (const { operation, operations, callNs, returnNs } of requestsOf(timed, isDone)) {
    const action = actionOf(operation, callNs)
    if (action === undefined) continue
    const observes = action.verb === 'get' || ('isDone' in action && !action.isDone)
    if (observes && returnNs === Number.POSITIVE_INFINITY) continue
    steps.push({ action, callNs, returnNs, observes, operations })
  }
  const starts = timed.flatMap(({ operation: { op, args } }) =>
    op === 'seq.authorize' ? [integerField(args, 'from') ?? 1n] : [],
  )
  // Numbers that nobody saw may have been taken before the counter was raised, and then it goes less far, or before
  // it went to another range, and then they may come back.
  const isUnseen = steps.some(
    ({ action }) => (action.verb === 'reserve' || action.verb === 'next') && action.value === undefined,
  )
  for (const [at, step] of steps.entries())
    if (isUnseen && jumps(step.action, starts)) steps[at] = { ...step, narrows: true }
  const taken = steps.flatMap(({ action, returnNs }) =>
    action.verb === 'next' && action.value !== undefined && returnNs !== Number.POSITIVE_INFINITY
      ? [action.value]
      : [],
  )
  const furthest = steps.reduce((most, { action }) => {
    const seen = action.verb === 'get' ? action.next : 'value' in action ? action.value : undefined
    return seen !== undefined && seen > most ? seen : most
  }, 0n)
  const model = new Sequence(taken, starts, furthest)
  return { model, steps, hint: sequenceHint(steps, starts), parts: () => numberByNumber(steps) }
}

/** The steps of each number that was drawn more than once, as if it were the only number. */
function* numberByNumber(
  steps: readonly Step<SequenceAction>[],
): Iterable<Question<SequenceState, SequenceAction>> {
  const byValue = new Map<bigint, Step<SequenceAction>[]>()
  for (const step of steps) {
    const { action } = step
    if (!('value' in action) || action.value === undefined) continue
    if (action.verb === 'next' && action.count !== 1n) continue
    byValue.set(action.value, [...(byValue.get(action.value) ?? []), step])
  }
  const reservations = steps.filter(({ action }) => action.verb === 'reserve' && action.value === undefined)
  for (const [value, own] of byValue) {
    if (own.filter(({ action }) => !('isDone' in action)).length < 2) continue
    const unseen = reservations.map((step) => ({ ...step, action: { ...step.action, value } }))
    yield { model: new OneNumber(value), steps: [...own, ...unseen] }
  }
}

/** The counter may pass numbers that were free until then. */
function jumps(action: SequenceAction, starts: readonly bigint[]): boolean {
  if (action.verb === 'raise') return true
  return action.verb === 'reserve' && action.value !== undefined && starts.includes(action.value)
}

/** A number that nobody has can be refused, also under the id of an earlier request. */
function isDone(operation: Timed['operation']): boolean {
  return answerOf(operation)?.ok !== false
}

function actionOf(operation: Timed['operation'], callNs: number): SequenceAction | undefined {
  const { op, args } = operation
  const answer = answerOf(operation)
  const value = answer === undefined ? undefined : integerField(answer, 'value')
  switch (op) {
    case 'seq.next':
      return { verb: 'next', value, count: integerField(args, 'n') ?? 1n }
    case 'seq.reserve':
      return { verb: 'reserve', value, untilNs: callNs + (ttlOf(args) ?? Number.POSITIVE_INFINITY) }
    case 'seq.get': {
      const next = answer === undefined ? undefined : integerField(answer, 'next')
      return next === undefined ? undefined : { verb: 'get', next }
    }
    case 'seq.authorize':
      return undefined
    case 'seq.raise':
      return { verb: 'raise', next: integerField(args, 'next') ?? 0n }
    default:
      return {
        verb: op === 'seq.confirm' ? 'confirm' : op === 'seq.depart' ? 'depart' : 'rollback',
        value: integerField(args, 'value') ?? 0n,
        isDone: isDone(operation),
        hasEvidence: args.evidence === true,
      }
  }
}

class Sequence implements Model<SequenceState, SequenceAction> {
  readonly initial: readonly SequenceState[] = [{ next: 1n, reserved: [], free: [] }]
  /** First numbers of the draws that must happen, ascending: no draw that nobody saw may reach into them. */
  readonly #taken: readonly bigint[]
  /** Where authorized ranges begin, ascending: the counter goes there when the range before is used up. */
  readonly #starts: readonly bigint[]
  /** The largest number that anybody saw. */
  readonly #furthest: bigint

  constructor(taken: readonly bigint[], starts: readonly bigint[], furthest: bigint) {
    this.#furthest = furthest
    this.#taken = ascending(taken)
    this.#starts = ascending([...new Set(starts)])
  }

  key({ next, reserved, free }: SequenceState, nowNs: number): string {
    const out = reserved
      .map(({ value, untilNs, hasDeparted = false }) => {
        return `${value} ${hasDeparted ? 'in doubt' : Math.max(untilNs, nowNs)}`
      })
      .sort()
    return `${next} ${out.join()} ${free.join()}`
  }

  take(state: SequenceState, action: SequenceAction): readonly SequenceState[] {
    const { next, reserved, free } = state
    switch (action.verb) {
      case 'next':
        if (action.value === undefined) {
          const seen = this.#takenFrom(next)
          if (seen !== undefined && seen < next + action.count) return []
        } else if (action.value !== next) {
          if (action.count !== 1n || !free.includes(action.value)) return []
          return [{ ...state, free: free.filter((each) => each !== action.value) }]
        }
        return [{ ...state, next: next + action.count }]
      case 'reserve': {
        const wanted =
          action.value === undefined ? [...free, next, ...this.#startsAfter(next)] : [action.value]
        return wanted.flatMap((value) => {
          const out = [...reserved, { value, untilNs: action.untilNs }]
          if (this.#follows(next, value)) return [{ next: value + 1n, reserved: out, free }]
          return free.includes(value)
            ? [{ next, reserved: out, free: free.filter((each) => each !== value) }]
            : []
        })
      }
      case 'get':
        return action.next === next ? [state] : []
      case 'raise':
        return action.next > next ? [{ ...state, next: action.next }] : [state]
      default: {
        const at = reserved.findIndex(({ value }) => value === action.value)
        const needsEvidence = action.verb === 'rollback' && reserved[at]?.hasDeparted === true
        const isPossible = at >= 0 && (action.hasEvidence || !needsEvidence)
        if (!action.isDone) return isPossible ? [] : [state]
        if (!isPossible) return []
        if (action.verb === 'rollback') return [returned(state, at)]
        if (action.verb === 'confirm') return [{ ...state, reserved: reserved.toSpliced(at, 1) }]
        const departed = { value: action.value, untilNs: Number.POSITIVE_INFINITY, hasDeparted: true }
        return [{ ...state, reserved: reserved.with(at, departed) }]
      }
    }
  }

  lapse(state: SequenceState, nowNs: number, target: SequenceAction): readonly SequenceState[] {
    return state.reserved.flatMap(({ value, untilNs }, at) => {
      const isAsked = target.verb !== 'get' && target.verb !== 'raise' && target.value === value
      return isAsked && untilNs <= nowNs ? [returned(state, at)] : []
    })
  }

  kind(action: SequenceAction, nowNs: number): string {
    switch (action.verb) {
      case 'next':
        return `next ${action.count} ${action.value ?? '?'}`
      case 'reserve':
        return `reserve ${action.value ?? '?'} ${Math.max(action.untilNs, nowNs)}`
      case 'get':
      case 'raise':
        return `${action.verb} ${action.next}`
      default:
        return `${action.verb} ${action.value}`
    }
  }

  helps(state: SequenceState, action: SequenceAction, target: SequenceAction): 'no' | 'may' | 'must' {
    if (action.verb === 'get') return 'no'
    if (target.verb === 'raise') return 'isDone' in action ? 'no' : 'may'
    const wanted = target.verb === 'get' ? target.next : target.value
    if (wanted === undefined) return 'may'
    // The counter must still get there, and may not pass it.
    const isAhead = target.verb === 'get' || wanted >= state.next
    switch (action.verb) {
      case 'raise':
        return isAhead && action.next <= wanted ? 'may' : 'no'
      case 'next':
      case 'reserve':
        // One that nobody saw cannot bring back a number.
        if (action.value === undefined) return isAhead || 'isDone' in target ? 'may' : 'no'
        if (!isAhead) return action.value === wanted ? 'may' : 'no'
        return this.#follows(state.next, action.value) && action.value <= wanted ? 'may' : 'no'
      default:
        return action.value === wanted ? 'may' : 'no'
    }
  }

  hinders(first: SequenceAction, second: SequenceAction): boolean {
    if (first.verb === 'get' || second.verb === 'raise') return false
    if (second.verb === 'get') return true
    if (first.verb === 'raise') return 'isDone' in second ? false : (second.value ?? 0n) < first.next
    if (first.value === undefined || second.value === undefined) return true
    return first.value === second.value || this.#passes(first, second.value)
  }

  /** The counter goes to another range, and so beyond the number. */
  #passes({ verb, value }: SequenceAction & { readonly value: bigint | undefined }, number: bigint): boolean {
    return verb === 'reserve' && value !== undefined && value > number && this.#starts.includes(value)
  }

  describe({ next, reserved, free }: SequenceState): string {
    const parts = [`the next number is ${next}`]
    if (reserved.length > 0) parts.push(`${some(reserved.map(({ value }) => value))} reserved`)
    if (free.length > 0) parts.push(`${some(free)} free again`)
    return parts.join(', ')
  }

  #follows(next: bigint, value: bigint): boolean {
    return value === next || (value > next && this.#starts.includes(value))
  }

  /** Where the counter may go: it passes ranges that have expired. Beyond all that was seen it makes no difference. */
  #startsAfter(next: bigint): readonly bigint[] {
    return this.#starts.filter((start) => start > next && start <= this.#furthest)
  }

  /** The smallest number, from this one on, that some draw is known to have begun with. */
  #takenFrom(value: bigint): bigint | undefined {
    let low = 0
    let high = this.#taken.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (this.#taken[middle]! >= value) high = middle
      else low = middle + 1
    }
    return this.#taken[low]
  }
}

/** One number, which is free at first. */
class OneNumber extends Sequence {
  override readonly initial: readonly SequenceState[]

  constructor(value: bigint) {
    super([], [], value)
    this.initial = [{ next: value + 1n, reserved: [], free: [value] }]
  }

  override describe({ next, reserved, free }: SequenceState): string {
    return `number ${next - 1n} is ${reserved.length > 0 ? 'reserved' : free.length > 0 ? 'free' : 'used'}`
  }
}

function ascending(values: readonly bigint[]): readonly bigint[] {
  return [...values].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0))
}

function some(values: readonly bigint[]): string {
  const left = values.length - limits.valuesShownMax
  return `${values.slice(-limits.valuesShownMax).join(', ')}${left > 0 ? ` and ${left} more` : ''}`
}

function returned(state: SequenceState, at: number): SequenceState {
  const free = [...state.free, state.reserved[at]!.value].sort((a, b) => (a < b ? -1 : 1))
  return { ...state, reserved: state.reserved.toSpliced(at, 1), free }
}
