import {
  activationAnswered,
  activationAsked,
  activationBegun,
  activationReleased,
} from './activation/duties.ts'
import { answersExpire, memoryLimited, memoryMeasured } from './capacity/duties.ts'
import { credentialSeen } from './credential/duties.ts'
import {
  hardlockEnrolled,
  hardlockEscrow,
  hardlockLed,
  hardlockProved,
  hardlockStruck,
  hardlockVerifier,
} from './hardlock/duties.ts'
import { historyNoted, historySent, historyWritten, incidentChanged, sessionNamed } from './history/duties.ts'
import { GAP_RULES_LEVEL } from './levels.ts'
import {
  licenseCalendar,
  licenseNotValidated,
  licenseRestrict,
  licenseTokenIssued,
  licenseValidated,
} from './license/duties.ts'
import { keyInstalled } from './license/install.ts'
import { followLapses } from './license/lapses.ts'
import { siteLent } from './license/site.ts'
import {
  leaderPlanned,
  memberDeclared,
  memberDrainEnded,
  memberDrained,
  memberPromoted,
  memberRemoved,
  memberSeen,
  memberSet,
} from './member/duties.ts'
import type { Duties, Duty } from './operation.ts'
import { clusterCopyUsed } from './recovery/copies.ts'
import { sequencesHeld } from './recovery/hold.ts'
import { firstIncarnation } from './recovery/incarnation.ts'
import { clusterCutOff, noteInterruption } from './recovery/interruptions.ts'
import { marksBegun, noteTerm } from './recovery/lineage.ts'
import { clusterSetBack } from './recovery/set-back.ts'
import { DONE } from './result.ts'
import { convertGapReasons } from './sequence/upgrade.ts'
import { sessionExpire } from './session/expire.ts'

/** Applies the command with which a leader begins its Raft term. The ledger stores the term of that log entry. */
const leaderStart: Duty<'leader.start'> = ({ core }, { nonce, isRestart }) => {
  core.term = core.stampTerm
  noteTerm(core, nonce)
  if (isRestart) noteInterruption(core)
  if (nonce !== '' && core.incarnation === '') core.incarnation = firstIncarnation(nonce)
  return DONE
}

/**
 * Raises the cluster's feature level once all members support the new level, and adapts the stored state to that level.
 */
const levelRaised: Duty<'level.raised'> = (state, { level }) => {
  const { core, hardlocks, licenses } = state
  if (level > core.level) {
    if (core.level < GAP_RULES_LEVEL && level >= GAP_RULES_LEVEL) convertGapReasons(state)
    core.level = level
    hardlocks.followLevel()
    if (licenses.validity.exists) licenses.validity.refresh()
    licenses.bindSessions()
    followLapses(licenses)
  }
  return { ok: true, value: { level: core.level } }
}

/** The handlers of the duties (the commands that the leader itself proposes), by operation name. */
export const duties: Duties = {
  'leader.start': leaderStart,
  'session.expire': sessionExpire,
  'memory.measured': memoryMeasured,
  'memory.limited': memoryLimited,
  'answers.expire': answersExpire,
  'session.named': sessionNamed,
  'credential.seen': credentialSeen,
  'history.written': historyWritten,
  'history.noted': historyNoted,
  'history.sent': historySent,
  'incident.changed': incidentChanged,
  'member.set': memberSet,
  'member.removed': memberRemoved,
  'member.drained': memberDrained,
  'member.declared': memberDeclared,
  'leader.planned': leaderPlanned,
  'member.drainEnded': memberDrainEnded,
  'member.seen': memberSeen,
  'member.promoted': memberPromoted,
  'key.installed': keyInstalled,
  'license.calendar': licenseCalendar,
  'license.validated': licenseValidated,
  'license.notValidated': licenseNotValidated,
  'license.restrict': licenseRestrict,
  'license.tokenIssued': licenseTokenIssued,
  'hardlock.escrow': hardlockEscrow,
  'hardlock.enrolled': hardlockEnrolled,
  'hardlock.led': hardlockLed,
  'hardlock.struck': hardlockStruck,
  'activation.begun': activationBegun,
  'activation.asked': activationAsked,
  'activation.answered': activationAnswered,
  'activation.released': activationReleased,
  'site.lent': siteLent,
  'hardlock.verifier': hardlockVerifier,
  'hardlock.proved': hardlockProved,
  'sequences.held': sequencesHeld,
  'marks.begun': marksBegun,
  'cluster.copyUsed': clusterCopyUsed,
  'cluster.cutOff': clusterCutOff,
  'cluster.setBack': clusterSetBack,
  'level.raised': levelRaised,
}
