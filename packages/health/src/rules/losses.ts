import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { type Finding, info, ok, warn } from '../finding.ts'
import { lossesIn, votersOf, votesOf } from '../survival.ts'

/** Which places the cluster could do without. Nothing is said where no member has a place. */
export function checkPlaces(facts: Facts): Finding[] {
  const { best, isLed } = facts
  // A cluster that can spare no machine has a line already.
  if (!isLed || votesOf(best, true, new Set()).spare <= 0) return []
  const places = lossesIn(best, cutLines(facts)).filter(({ kind }) => kind === 'place')
  const findings = places.flatMap(({ name: place, stop }) => {
    if (stop === undefined) return []
    if (stop === 'lineCut') return info('placeBridgesCut', { place })
    // With only two rooms one of them has the majority. That cannot be mended, so it raises no alarm.
    return stop === 'noMajority' ? info('placeHasMajority', { place }) : warn('placeHasHardlocks', { place })
  })
  if (findings.length > 0 || places.length === 0) return findings
  const unplaced = votersOf(best).filter(({ place }) => place === undefined)
  if (unplaced.length > 0) return unplaced.map(({ name }) => info('placeUnknown', { name }))
  return [ok('places', { places: places.map(({ name }) => name).join(', ') })]
}
