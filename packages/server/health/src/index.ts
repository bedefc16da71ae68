export { byCause, type Cause } from './causes.ts'
export { collectFacts, collectUpgradeFacts, examineMembers } from './collect.ts'
export { diagnose, type Topic, type TopicFinding } from './diagnose.ts'
export { type Facts, factsOf, type MemberFacts, type Numbering } from './facts.ts'
export type { Finding, FindingCode, Severity } from './finding.ts'
export { type KeyOutline, outlineOf } from './key-outline.ts'
export { checkBeforeStop } from './rules/before-stop.ts'
export { checkUpgrade } from './rules/upgrade.ts'
export { urgency } from './rules/worst.ts'
export { NOBODY_THERE, silenceOf } from './silence.ts'
export { settledReports } from './slow.ts'
export { type Votes, votesOf } from './survival.ts'
export { assess } from './verdict/assess.ts'
export { collectVerdict } from './verdict/quick.ts'
export type {
  Assessment,
  ClusterVerdict,
  Reason,
  Service,
  ServiceVerdict,
  WorstFinding,
} from './verdict/types.ts'
export { isStopped, sessionsMayLive, stoppedServices, verdictOf } from './verdict/verdict.ts'
