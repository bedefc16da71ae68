import type { Capacity } from '@tranca/ledger/internal'
import type { DutyRequest } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'
import type { Clients } from '../clients/clients.ts'
import { limits } from '../limits.ts'
import type { Heaps } from '../members/heaps.ts'
import type { Heap } from '../memory/heap.ts'
import type { MemoryGuard } from '../memory/memory-guard.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'

type Consumer = Capacity['largest'][number]
type Report = Capacity & { readonly members: readonly string[] }

/**
 * The maximum length, in characters, of a name pattern in the report of memory use. A pattern describes the names that
 * take much memory. For counters it joins several name parts, and so could exceed the protocol's limit for this text
 * field.
 */
const PATTERN_LENGTH_MAX = 120
const LOG_LINES = [
  '',
  'the data takes more than half of the memory that it may: see tranca doctor',
  'the data has filled its memory, and some growth is refused: see tranca doctor',
] as const

/**
 * Reports how much of the members' memory the ledger uses. The warnings for `health` name no tenant, because every
 * client may read them.
 */
export class LedgerMemory implements Part {
  readonly #context: NodeContext
  readonly #heaps: Pick<Heaps, 'membersWith'>
  readonly #guard: MemoryGuard
  readonly #ownHeap: Heap | undefined
  readonly #clients: Pick<Clients, 'nearQuotas'>
  #last: { readonly atMs: number; readonly capacity: Report } | undefined
  /**
   * The most severe memory warning that was logged (an index into `LOG_LINES`), and the last time at which its
   * condition was true.
   */
  #logged = { stage: 0, seenMs: 0 }

  constructor(
    context: NodeContext,
    heaps: Pick<Heaps, 'membersWith'>,
    guard: MemoryGuard,
    ownHeap: Heap | undefined,
    clients: Pick<Clients, 'nearQuotas'>,
  ) {
    this.#clients = clients
    this.#context = context
    this.#heaps = heaps
    this.#guard = guard
    this.#ownHeap = ownHeap
    const { metrics } = context
    metrics.gauge('tranca_data_used_bytes', 'Estimate of the memory that the data takes', () => {
      return this.#capacity().usedBytes
    })
    metrics.gaugeBy('tranca_data_allowed_bytes', 'What the fullest heap allows the data to take', [], () => {
      const { budgetBytes } = this.#capacity()
      return budgetBytes === undefined ? [] : [[{}, budgetBytes]]
    })
    metrics.gaugeBy(
      'tranca_data_largest_bytes',
      'What grows, or else takes most memory. Only while the data takes more than half of what is allowed',
      ['namespace', 'kind', 'pattern'],
      () =>
        this.#capacity()
          .largest.slice(0, 1)
          .map(({ namespace, kind, pattern = '', bytes }) => [{ namespace, kind, pattern }, bytes]),
    )
  }

  /**
   * Rebuilds the report of memory use periodically, so that low memory is logged even if nobody requests the report.
   */
  tick(): void {
    if (this.#context.ledger().heapBytes === undefined) return
    this.#capacity(this.#last?.capacity.largest.length ? limits.capacityTightLookMs : limits.capacityAgeMs)
  }

  applied({ op }: DutyRequest): void {
    if (op === 'memory.measured' || op === 'memory.limited') this.#last = undefined
  }

  installed(): void {
    this.#last = undefined
  }

  warnings(): Sentence[] {
    const { usedBytes, budgetBytes, largest } = this.#capacity()
    if (budgetBytes === undefined || largest.length === 0) return []
    const percent = Math.floor((100 * usedBytes) / budgetBytes)
    return [say(largest.some(({ isRefused }) => isRefused) ? 'memoryFull' : 'memoryTight', { percent })]
  }

  examine(): object {
    // While memory is plentiful, build a new report of memory use for each call: that is cheap, and a cached report
    // could miss a sudden growth. While memory is low, use the cached report.
    const capacity = this.#capacity(this.#last?.capacity.largest.length ? limits.capacityAgeMs : 0)
    const own = this.#ownHeap
    const ownHeap = own && { liveBytes: own.lastingBytes + capacity.usedBytes, maxBytes: own.heapBytes }
    const nearLimits = [...capacity.nearLimits, ...this.#clients.nearQuotas()]
    return { capacity: { ...capacity, nearLimits, ...(ownHeap && { ownHeap }) } }
  }

  #capacity(ageMaxMs: number = limits.capacityAgeMs): Report {
    const { environment, ledger } = this.#context
    const atMs = environment.clock.nowMs()
    if (this.#last !== undefined && atMs - this.#last.atMs < ageMaxMs) return this.#last.capacity
    const observed = this.#guard.observed()
    const found = ledger().capacity(observed)
    const members = observed?.member === undefined ? this.#smallest(found) : [observed.member]
    const capacity = { ...found, members, largest: causeFirst(found.largest).map(withShortPattern) }
    this.#last = { atMs, capacity }
    this.#log(capacity, atMs)
    return capacity
  }

  #log(capacity: Report, nowMs: number): void {
    const { usedBytes, budgetBytes, heapBytes, members, largest } = capacity
    const stage = largest.some(({ isRefused }) => isRefused) ? 2 : Math.min(largest.length, 1)
    if (stage < this.#logged.stage && nowMs - this.#logged.seenMs < limits.capacityCalmMs) return
    if (stage > this.#logged.stage) {
      const facts = { usedBytes, budgetBytes, heapBytes, members, ...largest[0] }
      this.#context.logger.warn(facts, LOG_LINES[stage])
    }
    this.#logged = { stage, seenMs: nowMs }
  }

  #smallest({ heapBytes }: Capacity): string[] {
    return heapBytes === undefined ? [] : this.#heaps.membersWith(heapBytes)
  }
}

/**
 * Reorders the list of the largest memory consumers, so that the cause of the growth comes first. Each sequence has at
 * least one counter, and a counter is slightly larger than a sequence. So if a namespace's counters are first, but it
 * has fewer than two counters per sequence, its sequences are moved to the front.
 */
function causeFirst(largest: readonly Consumer[]): readonly Consumer[] {
  const [first] = largest
  if (first?.kind !== 'counters') return largest
  const cause = largest.find(
    ({ namespace, kind, count = 0 }) =>
      namespace === first.namespace && kind === 'sequences' && 2 * count > (first.count ?? 0),
  )
  return cause === undefined ? largest : [cause, ...largest.filter((one) => one !== cause)]
}

function withShortPattern(consumer: Consumer): Consumer {
  const characters = [...(consumer.pattern ?? '')]
  if (characters.length <= PATTERN_LENGTH_MAX) return consumer
  return { ...consumer, pattern: `${characters.slice(0, PATTERN_LENGTH_MAX).join('')}*` }
}
