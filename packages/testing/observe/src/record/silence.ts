import { SilenceMeter } from '@tranca/drill/internal/silence-meter'
import type { Call } from './history.ts'
import { isWaitingKind, kindOf } from './operation.ts'

export interface Silence {
  readonly kind: string
  /** The longest period with open requests of this kind and without an answer to any of them. */
  readonly longestMs: number
  readonly fromMs: number
  /** Requests that were answered after this period or never. */
  readonly waiting: number
}

/**
 * How long clients got no answer around an event: for each kind of operation, and for all together as `all`. Only time
 * with an open request of this kind counts, so a rare kind does not look slow. Requests that may wait for other users
 * are left out.
 *
 * @param window only periods that end after `fromMs` and begin before `toMs`
 */
export function longestSilences(
  calls: readonly Call[],
  window: { readonly fromMs: number; readonly toMs: number },
): Silence[] {
  const byKind = new Map<string, Call[]>([['all', []]])
  for (const call of calls) {
    const kind = kindOf(call.request)
    if (isWaitingKind(kind)) continue
    if (call.returnMs < window.fromMs || call.callMs > window.toMs) continue
    byKind.getOrInsert(kind, []).push(call)
    byKind.get('all')?.push(call)
  }
  const silences: Silence[] = []
  for (const [kind, list] of byKind) {
    const found = longestSilence(list, window)
    if (found !== undefined) silences.push({ kind, ...found })
  }
  return silences.sort((a, b) => (a.kind === 'all' ? -1 : b.kind === 'all' ? 1 : a.kind < b.kind ? -1 : 1))
}

function longestSilence(
  calls: readonly Call[],
  window: { readonly fromMs: number; readonly toMs: number },
): Omit<Silence, 'kind'> | undefined {
  // `SilenceMeter` needs its events in order of time, so the starts and ends of all calls are collected and sorted.
  const marks: { readonly atMs: number; readonly kind: 'call' | 'end' | 'answer' }[] = []
  for (const call of calls) {
    marks.push({ atMs: call.callMs, kind: 'call' })
    // A call without an answer ends with its client, because nobody waits for it any more. The others still do.
    const answered = Number.isFinite(call.returnMs)
    const endMs = answered ? call.returnMs : (call.client.endedMs ?? window.toMs)
    marks.push({ atMs: endMs, kind: answered ? 'answer' : 'end' })
  }
  marks.sort((a, b) => a.atMs - b.atMs || Number(b.kind === 'call') - Number(a.kind === 'call'))
  const meter = new SilenceMeter()
  let best: Omit<Silence, 'kind'> | undefined
  for (const { atMs, kind } of marks) {
    if (kind === 'call') {
      meter.called(atMs)
      continue
    }
    const { fromMs, lengthMs: longestMs, waiting } = meter.ended(atMs, kind === 'answer')
    const inWindow = atMs >= window.fromMs && fromMs <= window.toMs
    if (inWindow && (best === undefined || longestMs > best.longestMs)) best = { longestMs, fromMs, waiting }
  }
  return best
}
