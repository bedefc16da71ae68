import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'
import { checkBeforeStop } from './before-stop.ts'

/** The version that the members are to get. */
export interface Release {
  readonly version: string
  readonly featureLevel: number
}

/** What an upgrade to this version does, in which order, and whether each member may stop for it. */
export function checkUpgrade(facts: Facts, { featureLevel: known, version }: Release): Finding[] {
  const { best, patients } = facts
  const versions = [...new Set(patients.map(({ status }) => status.version))]
  const level = best.featureLevel
  if (level > known) return [bad('upgradeOutdated', { known, level, version })]
  if (versions.length === 1 && versions[0] === version) return [warn('upgradeSame', { version })]
  const others = patients.filter(({ status }) => status.node !== best.node)
  // Those of them that have it already are done.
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
