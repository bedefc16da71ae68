import { byCodeUnits, pageSize, withNext } from './names.ts'
import type { Read } from './operation.ts'

/**
 * Lists the namespaces that have a session, a sequence or a semaphore. Locks and codes need no check, because they are
 * held by a session of their namespace.
 */
export const namespaceList: Read<'namespace.list'> = (
  state,
  { after = '', limit },
  _namespace,
  _wallMs,
  mayUse,
) => {
  const { core, sequences, semaphores } = state
  const rest = [...core.namespaces.byName.values()]
    .filter(({ name }) => name > after && mayUse(name))
    .filter(
      ({ name, sessionCount }) =>
        sessionCount + sequences.table.in(name).size + semaphores.table.in(name).size > 0,
    )
    .map(({ name }) => name)
    .sort(byCodeUnits)
  const namespaces = rest.slice(0, pageSize(limit, core.limits.listMax))
  return {
    ok: true,
    value: withNext({ namespaces }, namespaces.length < rest.length ? namespaces.at(-1) : undefined),
  }
}
