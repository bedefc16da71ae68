import { examined, type Facts } from '../facts.ts'
import type { Stop } from './types.ts'

/** The leader's stops. Its status is the newer report, and its examination has the names. */
export function stopsIn(facts: Facts): Stop[] {
  const named = examined(facts).find(({ name }) => name === facts.best.name)?.stops ?? []
  return (facts.best.service?.stops ?? []).map((stop) => ({
    ...named.find(({ service, cause }) => service === stop.service && cause === stop.cause),
    ...stop,
  }))
}
