import { activationGet } from './activation/duties.ts'
import { codeList } from './code/reads.ts'
import { credentialList } from './credential/reads.ts'
import { sequenceDatabases } from './database/reads.ts'
import { historyList } from './history/reads.ts'
import { licenseDays } from './license/day-report.ts'
import { licenseNamed } from './license/named-list.ts'
import {
  keyHistory,
  keyShow,
  licenseBorrowed,
  licenseDenials,
  licenseExplain,
  licenseGrants,
  licenseList,
  licenseMetrics,
  licenseRulesGet,
  licenseRulesVersions,
  licenseUsage,
  licenseValidity,
} from './license/reads.ts'
import { siteUnits } from './license/site.ts'
import { siteList } from './license/site-admin.ts'
import { siteCheck } from './license/site-check.ts'
import { seatFree, seatList } from './license/timed-grant-reads.ts'
import { licenseRulesTry } from './license/try-rules.ts'
import { lockGet, lockList } from './lock/reads.ts'
import { memberList } from './member/reads.ts'
import { namespaceList } from './namespaces.ts'
import type { Reads } from './operation.ts'
import { sequenceEvidence } from './recovery/evidence.ts'
import { sequenceRemoval } from './removal/plan.ts'
import { semaphoreGet, semaphoreList } from './semaphore/reads.ts'
import { sequenceInDoubt } from './sequence/in-doubt.ts'
import { sequenceLookup } from './sequence/lookup.ts'
import { sequenceNumbers } from './sequence/numbers.ts'
import { sequenceRanges } from './sequence/ranges.ts'
import { sequenceGaps, sequenceGet, sequenceList } from './sequence/reads.ts'
import { sequenceReconciliations } from './sequence/reconciled.ts'
import { requestGet, sessionGet, sessionList } from './session/reads.ts'
import { policyGet, userList, userPassword } from './user/reads.ts'

/**
 * The handlers of all reads, by operation name. A read changes nothing. Lists of names, such as that of locks, are
 * sorted by UTF-16 code unit and paged: if the answer has `next`, pass it as `after` in the following read. Such a page
 * has at most `listMax` items.
 */
export const reads: Reads = {
  'session.get': sessionGet,
  'session.list': sessionList,
  'request.get': requestGet,
  'lock.get': lockGet,
  'lock.list': lockList,
  'code.list': codeList,
  'semaphore.get': semaphoreGet,
  'semaphore.list': semaphoreList,
  'sequence.get': sequenceGet,
  'sequence.list': sequenceList,
  'sequence.gaps': sequenceGaps,
  'sequence.ranges': sequenceRanges,
  'sequence.inDoubt': sequenceInDoubt,
  'sequence.lookup': sequenceLookup,
  'sequence.numbers': sequenceNumbers,
  'sequence.evidence': sequenceEvidence,
  'sequence.databases': sequenceDatabases,
  'sequence.reconciliations': sequenceReconciliations,
  'sequence.removal': sequenceRemoval,
  'license.list': licenseList,
  'license.days': licenseDays,
  'license.metrics': licenseMetrics,
  'license.grants': licenseGrants,
  'license.explain': licenseExplain,
  'license.named': licenseNamed,
  'license.usage': licenseUsage,
  'license.denials': licenseDenials,
  'license.validity': licenseValidity,
  'license.rulesGet': licenseRulesGet,
  'license.rulesTry': licenseRulesTry,
  'license.rulesVersions': licenseRulesVersions,
  'license.borrowed': licenseBorrowed,
  'seat.list': seatList,
  'seat.free': seatFree,
  'activation.get': activationGet,
  'site.units': siteUnits,
  'site.check': siteCheck,
  'site.list': siteList,
  'key.show': keyShow,
  'key.history': keyHistory,
  'member.list': memberList,
  'history.list': historyList,
  'credential.list': credentialList,
  'user.list': userList,
  'user.password': userPassword,
  'policy.get': policyGet,
  'namespace.list': namespaceList,
}
