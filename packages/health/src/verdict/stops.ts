import { type Examination, examined, type Facts } from '../facts.ts'
import type { Stop } from './types.ts'

/** The leader's stops. Its status is the newer report, and its examination has the names. */
export function stopsIn(facts: Facts): Stop[] {
  const named = examined(facts).find(({ name }) => name === facts.best.name)?.stops ?? []
  return (facts.best.service?.stops ?? []).map((stop) => ({
    ...named.find(({ service, cause }) => service === stop.service && cause === stop.cause),
    ...stop,
  }))
}

/** The facts for somebody who may not see which counters and clients are refused, or who takes the memory. */
export function withoutNames(facts: Facts): Facts {
  const patients = facts.patients.map(({ examination, ...patient }) => ({
    ...patient,
    examination: examination && { ...examination, stops: [], ...capacityWithoutNames(examination) },
  }))
  return { ...facts, patients, sites: facts.sites && { ...facts.sites, conflicts: [] } }
}

function capacityWithoutNames({ capacity }: Examination): Pick<Examination, 'capacity'> {
  if (capacity === undefined) return {}
  const largest = capacity.largest.map(({ kind, bytes, isRefused }) => ({ kind, bytes, isRefused }))
  return { capacity: { ...capacity, largest, nearLimits: [], removals: [] } }
}
