import type { Facts } from '../facts.ts'
import { bad, type Finding, outage, warn } from '../finding.ts'

// Members describe some troubles in English sentences, which every release sends. These rules pass them on.

/** The beginnings of sentences whose trouble another rule finds in the facts. */
const COVERED = [
  'the clock of ',
  'a path to ',
  'counters held since a restore',
  'counters that are not settled',
  'numbers issued twice',
  'the virtual address was not announced',
  'this machine cannot have the virtual address',
]
const NO_LEADER = 'no leader is known'
const GAPS_OVERDUE = 'gaps that should have been declared'
const STOPS_SERVICE = /^(no member proves a hardlock|two machines have the virtual address)/

export function hasOwnRule(sentence: string): boolean {
  return COVERED.some((beginning) => sentence.startsWith(beginning))
}

/** What the nodes themselves say: why one cannot work, and what somebody must look after before it can harm. */
export function checkHealth({ best, isLed, numbering, patients }: Facts): Finding[] {
  const isCovered = (reason: string) =>
    hasOwnRule(reason) ||
    (reason === NO_LEADER && !isLed) ||
    (reason.startsWith(GAPS_OVERDUE) && (numbering?.gapsDue?.overdue ?? 0) > 0)
  const of = (field: 'reasons' | 'warnings') =>
    patients.flatMap(({ status: { name }, health }) =>
      (health?.[field] ?? [])
        .filter((reason) => !isCovered(reason))
        .map((reason) => {
          const saying = patients.filter((other) => other.health?.[field].includes(reason))
          return { name, names: saying.map(({ status }) => status.name).join(', '), reason }
        }),
    )
  const leader = isLed ? patients.find(({ status }) => status.node === best.node) : undefined
  const idleLeader = leader?.health?.leader === false ? best.name : undefined
  return [
    ...of('reasons').map((said) =>
      (said.name === idleLeader || STOPS_SERVICE.test(said.reason) ? outage : bad)('complaint', said),
    ),
    ...of('warnings').map((said) => warn('warning', said)),
  ]
}
