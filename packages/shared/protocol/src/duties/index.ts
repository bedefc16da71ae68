import type { Message } from '../operation.ts'
import { activationAnswered } from './activation-answered.ts'
import { activationAsked } from './activation-asked.ts'
import { activationBegun } from './activation-begun.ts'
import { activationReleased } from './activation-released.ts'
import { answersExpire } from './answers-expire.ts'
import { clusterCopyUsed } from './cluster-copy-used.ts'
import { clusterCutOff } from './cluster-cut-off.ts'
import { clusterSetBack } from './cluster-set-back.ts'
import { credentialSeen } from './credential-seen.ts'
import { hardlockEnrolled } from './hardlock-enrolled.ts'
import { hardlockEscrow } from './hardlock-escrow.ts'
import { hardlockLed } from './hardlock-led.ts'
import { hardlockProved } from './hardlock-proved.ts'
import { hardlockStruck } from './hardlock-struck.ts'
import { hardlockVerifier } from './hardlock-verifier.ts'
import { historyNoted } from './history-noted.ts'
import { historySent } from './history-sent.ts'
import { historyWritten } from './history-written.ts'
import { incidentChanged } from './incident-changed.ts'
import { keyInstalled } from './key-installed.ts'
import { leaderPlanned } from './leader-planned.ts'
import { leaderStart } from './leader-start.ts'
import { levelRaised } from './level-raised.ts'
import { licenseCalendar } from './license-calendar.ts'
import { licenseNotValidated } from './license-not-validated.ts'
import { licenseRestrict } from './license-restrict.ts'
import { licenseTokenIssued } from './license-token-issued.ts'
import { licenseValidated } from './license-validated.ts'
import { marksBegun } from './marks-begun.ts'
import { memberDeclared } from './member-declared.ts'
import { memberDrainEnded } from './member-drain-ended.ts'
import { memberDrained } from './member-drained.ts'
import { memberPromoted } from './member-promoted.ts'
import { memberRemoved } from './member-removed.ts'
import { memberSeen } from './member-seen.ts'
import { memberSet } from './member-set.ts'
import { memoryLimited } from './memory-limited.ts'
import { memoryMeasured } from './memory-measured.ts'
import { sequencesHeld } from './sequences-held.ts'
import { sessionExpire } from './session-expire.ts'
import { sessionNamed } from './session-named.ts'
import { siteLent } from './site-lent.ts'

/**
 * All duties: the commands that the leader itself proposes. The log stores them in the same form as requests, with
 * codes from 224 on. A node never accepts a duty from a client.
 */
const dutyList = [
  historyWritten,
  historyNoted,
  historySent,
  incidentChanged,
  sessionNamed,
  credentialSeen,
  leaderStart,
  sessionExpire,
  memberSet,
  memberRemoved,
  memberDrained,
  memberDeclared,
  leaderPlanned,
  memberDrainEnded,
  memberSeen,
  memberPromoted,
  keyInstalled,
  licenseCalendar,
  licenseValidated,
  licenseNotValidated,
  licenseRestrict,
  licenseTokenIssued,
  hardlockEscrow,
  hardlockEnrolled,
  hardlockLed,
  hardlockStruck,
  activationBegun,
  activationAsked,
  activationAnswered,
  activationReleased,
  siteLent,
  hardlockVerifier,
  hardlockProved,
  sequencesHeld,
  marksBegun,
  clusterCopyUsed,
  clusterCutOff,
  memoryMeasured,
  memoryLimited,
  answersExpire,
  clusterSetBack,
  levelRaised,
] as const

type Listed = (typeof dutyList)[number]

export type Duties = { readonly [O in Listed as O['name']]: O }
export type DutyName = Listed['name']

export const duties: Duties = Object.fromEntries(
  dutyList.map((duty) => [duty.name, duty]),
) as unknown as Duties

const byCode = new Map<number, Message>((dutyList as readonly Message[]).map((duty) => [duty.code, duty]))

export function dutyByCode(code: number): Message | undefined {
  return byCode.get(code)
}
