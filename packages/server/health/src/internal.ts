// These exports are only for the other packages of this project. They are not a public API.
export { mayTakeOver, outlookOf } from '@tranca/node/internal/survival'
export { cutLines, isLeaderBehindCut, reportOn } from './cut-lines.ts'
export { checks, isServing, obstaclesOf } from './diagnose.ts'
export {
  BLOCKED,
  keyOf,
  MEMORY_FULL,
  MEMORY_TIGHT,
  withoutCauses,
} from './finding-key.ts'
export { type Incident, incidentsOf } from './incidents/incidents.ts'
export { storyOf } from './incidents/story.ts'
export { type Gap, gapBatches, namespacesOf } from './numbering/lists.ts'
export { surveyNumbering } from './numbering/survey.ts'
export { problemCatalogs } from './problems/catalogs.ts'
export { identityOf, type Problem, problemsOf } from './problems/problem.ts'
export { evaluate } from './round.ts'
export { type AlarmOutline, alarmOutlineOf, deliveryFailure } from './rules/alarms.ts'
export { checkBackups } from './rules/cluster.ts'
export { directoryFindings } from './rules/directory.ts'
export { undelivered } from './rules/history.ts'
export { stuckLocksIn } from './rules/locks.ts'
export { occasionOf } from './rules/past.ts'
export { silenceProblem } from './silence.ts'
export { isLeaderSlow, slowMembers } from './slow.ts'
export { joinFacts, type LeaderFacts, type SourceName, sourceNames, sources } from './sources.ts'
export { bridgeIn, hungVoters, lossesIn, votersOf } from './survival.ts'
export { findingTitle, readHistory, type TimelineEntry, timelineOf } from './timeline.ts'
export { assessProbe } from './verdict/assess.ts'
export { QuickAssessor } from './verdict/quick.ts'
export type { ClusterVerdict } from './verdict/types.ts'
