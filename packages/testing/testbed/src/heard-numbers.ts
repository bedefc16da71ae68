import { type Call, doneAs } from '@tranca/observe'
import { FAST, GAPLESS } from './load/names.ts'

type Name = typeof FAST | typeof GAPLESS

/** The largest number of each sequence that a client has seen. An administrator would find these numbers in the ERP. */
export function heardNumbers(calls: readonly Call[]): ReadonlyMap<Name, number> {
  const heard = new Map<Name, number>()
  const hear = (name: Name, value: number): void => {
    if (value > (heard.get(name) ?? 0)) heard.set(name, value)
  }
  for (const call of calls) {
    const fast = doneAs(call, 'sequence.next')
    if (fast !== undefined) hear(FAST, Number(fast.result.last))
    const read = doneAs(call, 'sequence.get')
    if (read !== undefined) hear(FAST, Number(read.result.next) - 1)
    const reserved = doneAs(call, 'sequence.reserve')
    if (reserved !== undefined) hear(GAPLESS, Number(reserved.result.value))
  }
  return heard
}
