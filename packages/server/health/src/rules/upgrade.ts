import { levelMin } from '@tranca/protocol'
import type { Facts } from '../facts.ts'
import { bad, type Finding, ok, warn } from '../finding.ts'
import { checkBeforeStop } from './before-stop.ts'

/** The number of programs that a finding names. */
const NAMED_MAX = 10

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
  const { best, patients, outdatedPrograms = [] } = facts
  const versions = [...new Set(patients.map(({ status }) => status.version))]
  const level = best.featureLevel
  if (level > known) return [bad('upgradeOutdated', { known, level, version })]
  if (level < levelMin) return [bad('upgradeStopAll', { list: versions.join(', '), version })]
  const levelOf = (id: number) => best.members.find((member) => member.id === id)?.featureLevel ?? known
  const older = patients
    .map(({ status }) => status)
    .filter((status) => status.version !== version || levelOf(status.node) < known)
  if (older.length === 0) return [warn('upgradeSame', { version })]
  // Upgrade the leader last.
  const order = older.toSorted((a, b) => Number(a.node === best.node) - Number(b.node === best.node))
  const programs = { count: outdatedPrograms.length, names: outdatedPrograms.slice(0, NAMED_MAX).join(', ') }
  const stops = best.members.flatMap((member) => checkBeforeStop(facts, member))
  return [
    ok('upgradeFrom', { list: [...new Set(older.map((status) => status.version))].join(', '), version }),
    level < known ? ok('upgradeLevel', { known, level }) : ok('upgradeReversible', { level }),
    ...(programs.count > 0 ? [bad('upgradeLibraries', programs)] : []),
    ...stops.filter(({ severity }) => severity === 'bad'),
    ok('upgradeOrder', { names: order.map(({ name }) => name).join(', ') }),
  ]
}
