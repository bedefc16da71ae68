// Only for the other packages of this project.
export { isServing, obstaclesOf } from './diagnose.ts'
export { problemCatalogs } from './problems/catalogs.ts'
export { identityOf, type Problem, problemsOf } from './problems/problem.ts'
export { deliveryFailure } from './rules/alarms.ts'
export { directoryFindings } from './rules/directory.ts'
export { undelivered } from './rules/history.ts'
export { silenceProblem } from './silence.ts'
export { isLeaderSlow, slowMembers } from './slow.ts'
