// These exports are only for the other packages of this project.

export { DRILL_NAMESPACE_PREFIX, isDrillNamespace } from './history/drill-namespace.ts'
export { gapReasonText } from './texts/gap-reason.ts'
