import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'
import { checkBeforeStop } from './before-stop.ts'

/** The software release to which the members are to be upgraded. */
export interface Release {
  readonly version: string
  readonly featureLevel: number
}

/**
 * Reports what an upgrade to this release changes, in which order to upgrade the members, and whether each member can
 * be stopped safely.
 */
export function checkUpgrade(facts: Facts, { featureLevel: known, version }: Release): Finding[] {
  const { best, patients } = facts
  const versions = [...new Set(patients.map(({ status }) => status.version))]
  const level = best.featureLevel
  if (level > known) return [bad('upgradeOutdated', { known, level, version })]
  if (versions.length === 1 && versions[0] === version) return [warn('upgradeSame', { version })]
  const others = patients.filter(({ status }) => status.node !== best.node)
  // Upgrade the leader last, and skip the members that already run the new version.
  const order = [...others, ...patients.filter(({ status }) => status.node === best.node)]
    .filter(({ status }) => status.version !== version)
    .map(({ status }) => status.name)
  const stops = best.members.flatMap((member) => checkBeforeStop(facts, member))
  return [
    ok('upgradeFrom', { list: versions.filter((each) => each !== version).join(', '), version }),
    level < known ? ok('upgradeLevel', { known, level }) : ok('upgradeReversible', { level }),
    ...stops.filter(({ severity }) => severity === 'bad'),
    ok('upgradeOrder', { names: order.join(', ') }),
  ]
}
