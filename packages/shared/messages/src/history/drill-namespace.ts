export const DRILL_NAMESPACE_PREFIX = 'tranca-drill-'

const NAME = new RegExp(`^${DRILL_NAMESPACE_PREFIX}[0-9a-f]{12}$`)

/** Returns true if the name has the form that `tranca drill` gives to its namespaces. */
export function isDrillNamespace(namespace: string): boolean {
  return NAME.test(namespace)
}
