import type { Core } from '../core.ts'
import { type Refusal, refuse } from '../result.ts'
import type { Growth } from './namespace.ts'
import type { NamespaceTable } from './namespace-table.ts'

/**
 * Returns a refusal if a namespace may not add `more` names to a table, because of the limit `namesMax` or of the
 * members' memory. Otherwise returns undefined.
 */
export function checkNames(
  core: Core,
  table: Pick<NamespaceTable<unknown>, 'size' | 'in'>,
  namespace: string,
  kind: Growth,
  more = 1,
): Refusal | undefined {
  const { namesMax: max } = core.limits
  if (table.size + more > max && table.in(namespace).size + more > max)
    return refuse('namesExceeded', { max })
  return core.namespaces.check(namespace, kind)
}
