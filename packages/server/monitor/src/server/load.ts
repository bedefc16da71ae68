import type { MemberFacts } from '@tranca/health'

/**
 * The load samples that the members took in the last minutes, the oldest first. A value is null where no member has a
 * sample.
 */
export interface Load {
  readonly times: readonly number[]
  readonly units: readonly (number | null)[]
  readonly connections: readonly (number | null)[]
  readonly requestsPerS: readonly (number | null)[]
  readonly delayMs: readonly (number | null)[]
}

/** The interval at which each member of the cluster measures its load. */
const stepMs = 10_000

/** Merges the samples that the members have taken between `fromMs` and `toMs` into one series. */
export function loadOf(members: MemberFacts, fromMs: number, toMs: number): Load {
  // Several members have a sample for the same moment, and the last one in this order is used. The leader's sample
  // comes last, because only the leader measures `delayMs`. Among the others, the member with the most samples wins:
  // one with fewer may have restarted, and its rate of commands then includes those that it replayed to catch up.
  const samples = [...members.values()]
    .map(({ examination }) => examination?.load ?? [])
    .toSorted((one, other) => one.length - other.length)
    .flat()
    .filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
    .toSorted((one, other) => Number(one.delayMs !== undefined) - Number(other.delayMs !== undefined))
  const byTime = new Map(samples.map((one) => [one.atMs, one]))
  const times: number[] = []
  const lastMs = Math.max(...byTime.keys())
  for (let atMs = Math.min(...byTime.keys()); atMs <= lastMs; atMs += stepMs) times.push(atMs)
  const valuesOf = (field: keyof (typeof samples)[number]) =>
    times.map((atMs) => byTime.get(atMs)?.[field] ?? null)
  return {
    times,
    units: valuesOf('units'),
    connections: valuesOf('connections'),
    requestsPerS: valuesOf('commandsPerS'),
    delayMs: valuesOf('delayMs'),
  }
}
