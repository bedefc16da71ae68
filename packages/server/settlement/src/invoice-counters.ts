import type { Requester } from '@tranca/client/internal'
import { listCountersOf } from './counter-keys.ts'
import { whenIdle } from './evidence.ts'
import { isSelected, labelOf, latestOf } from './names.ts'
import type { Selection } from './types.ts'

/**
 * Returns the counters from which the user chooses one for each group of invoice files, or undefined if there is
 * nothing to choose.
 */
export async function invoiceCounters(
  session: Requester,
  selection: Selection,
): Promise<Record<'label' | 'sequence' | 'company' | 'branch', string>[] | undefined> {
  const { refused, floors } = await whenIdle(session)
  const known = [...(await listCountersOf(session, [session.namespace])), ...refused, ...floors]
  const counters = latestOf(known.filter((one) => isSelected(one, selection)))
  if (counters.length <= (selection.name === undefined ? 0 : 1)) return undefined
  return counters.map(({ name, scope: { company, branch } }) => {
    return {
      label: labelOf({ name, scope: { company, branch, period: '' } }),
      sequence: name,
      company,
      branch,
    }
  })
}
