import type { NodeStatus } from '@tranca/client'

/** The progress of an upgrade of the cluster's members. The lists hold names of members. */
export interface UpgradeState {
  /** The feature level that the cluster uses, which all members support. */
  readonly level: number
  /** The members that support a lower feature level than the newest member. */
  readonly older: readonly string[]
  /** The members that have not reported their feature level yet, and so delay the change to a higher level. */
  readonly unheard: readonly string[]
}

export function upgradeOf({ featureLevel: level, members }: NodeStatus): UpgradeState {
  const newest = Math.max(level, ...members.map((member) => member.featureLevel ?? level))
  if (newest === level) return { level, older: [], unheard: [] }
  const names = (found: typeof members) => found.map(({ name }) => name)
  return {
    level,
    older: names(
      members.filter((member) => member.featureLevel !== undefined && member.featureLevel < newest),
    ),
    unheard: names(members.filter((member) => member.featureLevel === undefined)),
  }
}
