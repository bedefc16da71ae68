import type { Examination, Facts } from './facts.ts'

/** @deprecated The members leave out the names that a caller may not see. */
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
