import { examinationsOf, type Facts } from '../facts.ts'
import type { Stop } from './types.ts'

/**
 * Returns the stops (the reasons why numbers, locks or licenses are refused) that the leader reports. Merges its
 * status, which is newer, with its self-examination, which names the affected counters, products and clients.
 */
export function stopsIn(facts: Facts): Stop[] {
  const named = examinationsOf(facts).find(({ name }) => name === facts.best.name)?.stops ?? []
  return (facts.best.service?.stops ?? []).map((stop) => ({
    ...named.find(({ service, cause }) => service === stop.service && cause === stop.cause),
    ...stop,
  }))
}
