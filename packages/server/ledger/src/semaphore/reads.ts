import { page } from '../capacity/page.ts'
import { nameKey, nameOf } from '../names.ts'
import type { Read } from '../operation.ts'
import { refuse } from '../result.ts'
import { filteredHolders, queueOf } from '../shown.ts'

export const semaphoreGet: Read<'semaphore.get'> = ({ semaphores }, { name, ...asked }, namespace) => {
  const semaphore = semaphores.table.get(nameKey(namespace, name))
  if (semaphore === undefined) return refuse('unknownSemaphore', { name })
  const { limits } = semaphores.core
  const { total, used, explicit } = semaphore
  return {
    ok: true,
    value: {
      name,
      total,
      used,
      explicit,
      ...filteredHolders(semaphore, limits, asked),
      ...queueOf(semaphore, limits),
    },
  }
}

export const semaphoreList: Read<'semaphore.list'> = ({ semaphores }, request, namespace) => {
  const { core, table } = semaphores
  const found = page(table, namespace, request, core.limits.listMax)
  const views = found.keys.map((key) => {
    const { total, used, explicit, claimCount } = table.get(key)!
    return { name: nameOf(key), total, used, explicit, queued: claimCount }
  })
  return { ok: true, value: { semaphores: views, ...found.rest } }
}
