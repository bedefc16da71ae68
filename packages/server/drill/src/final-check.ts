import { type Admin, TrancaError } from '@tranca/client'
import { limits } from './limits.ts'
import type { Load } from './load.ts'
import { counterOf, sequencesOf } from './namespace.ts'

/**
 * Compares the cluster's sequence counters with the numbers that the drill has received, to find lost numbers.
 *
 * @returns an error code if the comparison was not possible
 */
export async function checkCounters(
  admin: Admin,
  load: Load,
  { namespace, deadlineMs }: { readonly namespace: string; readonly deadlineMs: number },
): Promise<string | undefined> {
  try {
    for (const name of Object.values(sequencesOf(namespace))) {
      const counter = await counterOf(admin, namespace, name)
      if (counter === undefined && (await wasRemoved(admin, namespace))) return 'sequenceRemoved'
      load.checks.counterIsAt(name, Number(counter?.last ?? 0))
      for (const { value } of counter?.reserved ?? []) load.checks.isReserved(name, Number(value))
      // A gapless sequence issues its free (returned) numbers before new ones. Drawing that many numbers shows whether
      // a number that was already confirmed has wrongly become free.
      const free = Math.min(counter?.free ?? 0, limits.sessions * limits.tasksMax)
      for (let count = 0; count < free; count++) await load.drawGapless(deadlineMs)
    }
    return undefined
  } catch (error) {
    if (error instanceof TrancaError) return error.code
    throw error
  }
}

/**
 * Returns true if the cluster's history shows that sequences of the namespace were removed. This can happen if this
 * drill is disconnected until its sessions expire: another drill then assumes that this one was killed, and removes
 * this drill's namespace.
 */
async function wasRemoved(admin: Admin, namespace: string): Promise<boolean> {
  const { lines } = await admin.request({ op: 'history.list' })
  return lines.some((line) => line.kind === 'sequence.closed' && line.namespace === namespace)
}
