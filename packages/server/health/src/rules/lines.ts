import { cutLines } from '../cut-lines.ts'
import type { Facts } from '../facts.ts'
import { bad, type Finding } from '../finding.ts'

/**
 * Reports broken network links between members. Every machine computes the same findings, so one broken link causes
 * only one alarm.
 */
export function checkLines(facts: Facts): Finding[] {
  return cutLines(facts).flatMap(({ ends, third }) => {
    const cut = bad('lineCut', { from: ends[0].name, to: ends[1].name, third: third.name })
    const leader = ends.find(({ id }) => id === third.leader?.node)
    const { name, place, witness } = ends[0] === leader ? ends[1] : ends[0]
    if (leader === undefined || witness || !place || place === leader.place) return [cut]
    return [cut, bad('placeCutOff', { leader: leader.name, name, place })]
  })
}
