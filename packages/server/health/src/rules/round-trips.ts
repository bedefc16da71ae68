import { examinationsOf, type Facts } from '../facts.ts'
import { type Finding, ok } from '../finding.ts'

/**
 * Reports one round-trip time for each pair of members. Uses the shorter of the two directions, because a busy process
 * measures too long a time.
 */
export function checkRoundTrips(facts: Facts): Finding[] {
  const { members } = facts.best
  const measured = (from: string, to: number): number[] =>
    examinationsOf(facts)
      .filter(({ name }) => name === from)
      .flatMap(({ peers }) => peers.find(({ id }) => id === to)?.roundTripUs ?? [])
  const pairs = members.flatMap((one, at) =>
    members.slice(at + 1).flatMap((other) => {
      const times = [...measured(one.name, other.id), ...measured(other.name, one.id)]
      if (times.length === 0) return []
      const ms = Math.min(...times) / 1_000
      return `${one.name}-${other.name} ${ms < 1 ? '<1' : Math.round(ms)} ms`
    }),
  )
  return pairs.length === 0 ? [] : [ok('roundTrips', { list: pairs.join(', ') })]
}
