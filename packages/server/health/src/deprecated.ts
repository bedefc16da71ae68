import type { Examination, Facts } from './facts.ts'

/**
 * Returns the facts without the details that contain names, such as those of counters and namespaces.
 * @deprecated The members themselves omit the names that a caller may not see.
 */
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
