/** More units would have helped. `timeout`: the request waited for a unit, and none came. */
const shortageCauses: ReadonlySet<string> = new Set([
  'exhausted',
  'timeout',
  'reservedForOthers',
  'notDistributed',
  'notInContract',
])

/** Whether a refusal with this cause is demand for a unit. A wrong request, a rule or an expired key is not. */
export function isShortage(cause: string): boolean {
  return shortageCauses.has(cause)
}
