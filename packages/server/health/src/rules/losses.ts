import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { type Finding, info, ok, warn } from '../finding.ts'
import { lossesIn, votersOf, votesOf } from '../survival.ts'

/**
 * Reports whether the cluster would survive the loss of each place (a physical location of members, such as a data
 * center). Returns no finding if no member has a place configured.
 */
export function checkPlaces(facts: Facts): Finding[] {
  const { best, isLed } = facts
  // Skip this check if the cluster has no leader or cannot lose even one machine, because another finding already
  // reports that.
  if (!isLed || votesOf(best, true, new Set()).spare <= 0) return []
  const places = lossesIn(best, cutLines(facts)).filter(({ kind }) => kind === 'place')
  const findings = places.flatMap(({ name: place, stop }) => {
    if (stop === undefined) return []
    if (stop === 'lineCut') return info('placeBridgesCut', { place })
    // A location that holds the majority of the voters is reported only as a note, without an alarm. With just two
    // locations, that risk cannot be avoided.
    return stop === 'noMajority' ? info('placeHasMajority', { place }) : warn('placeHasHardlocks', { place })
  })
  if (findings.length > 0 || places.length === 0) return findings
  const unplaced = votersOf(best).filter(({ place }) => place === undefined)
  if (unplaced.length > 0) return unplaced.map(({ name }) => info('placeUnknown', { name }))
  return [ok('places', { places: places.map(({ name }) => name).join(', ') })]
}
