import type { Facts } from '../facts.ts'
import { bad, type Finding, type FindingCode, outage } from '../finding.ts'
import { counterNames, listOf } from '../verdict/names.ts'
import { stopsIn } from '../verdict/stops.ts'

const CODES: ReadonlyMap<string, FindingCode> = new Map([
  ['counterMissing', 'counterMissing'],
  ['numberFails', 'counterStuck'],
  ['overflow', 'counterUsedUp'],
  ['rangeExhausted', 'counterUnauthorized'],
  ['rangeExpired', 'counterUnauthorized'],
  ['chainOpen', 'counterWaits'],
  ['doubtsExceeded', 'counterWaits'],
])

/**
 * Reports the counters for which the leader refuses to issue numbers. The suggested fix applies to one namespace, so
 * each namespace gets its own finding.
 */
export function checkRefusedCounters(facts: Facts): Finding[] {
  return stopsIn(facts).flatMap(({ cause, count = 0, counters = [] }) => {
    if (cause === 'sequenceHeld' && counters.length > 0)
      return [bad('countersHeld', { counters: listOf(counterNames(counters), count) })]
    const code = CODES.get(cause)
    if (code === undefined) return []
    if (counters.length === 0) return [bad('countersUnnamed', { count, name: cause })]
    if (code === 'counterStuck')
      return counters.map(({ name: sequence, value = '', ...scope }) => {
        const name = counterNames([{ name: sequence, ...scope }]).join()
        return outage(code, { name, sequence, value, ...scope })
      })
    return [...new Set(counters.map(({ namespace }) => namespace))].map((namespace) => {
      const own = counters.filter((counter) => counter.namespace === namespace)
      const names = counterNames(own).sort().join(', ')
      return outage(code, { name: `${namespace}/${cause}`, namespace, counters: names })
    })
  })
}

export function checkLimits(facts: Facts): Finding[] {
  const causes = new Set(stopsIn(facts).map(({ cause }) => cause))
  return (['sessionsExceeded', 'namesExceeded'] as const)
    .filter((code) => causes.has(code))
    .map((code) => outage(code))
}
