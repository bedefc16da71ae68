import { page } from '../capacity/page.ts'
import { nameKey, nameOf } from '../names.ts'
import type { Read } from '../operation.ts'
import { filteredHolders, holdersOf, queueOf } from '../shown.ts'

export const lockGet: Read<'lock.get'> = ({ locks }, { name, ...asked }, namespace) => {
  const lock = locks.table.get(nameKey(namespace, name))
  const { limits } = locks.core
  if (lock === undefined) return { ok: true, value: { name, holders: [], queue: [] } }
  const view = { name, ...filteredHolders(lock, limits, asked), ...queueOf(lock, limits) }
  if (lock.delay === undefined) return { ok: true, value: view }
  return { ok: true, value: { ...view, delayMs: lock.delay.deadlineMs - locks.core.timeMs } }
}

export const lockList: Read<'lock.list'> = ({ locks }, request, namespace) => {
  const { core, table } = locks
  const found = page(
    table,
    namespace,
    request,
    core.limits.listMax,
    (lock) => !request.queued || lock.claimCount > 0,
  )
  const views = found.keys.map((key) => {
    const lock = table.get(key)!
    const view = { name: nameOf(key), ...holdersOf(lock, core.limits), queued: lock.claimCount }
    return lock.delay === undefined ? view : { ...view, delayMs: lock.delay.deadlineMs - core.timeMs }
  })
  return { ok: true, value: { locks: views, ...found.rest } }
}
