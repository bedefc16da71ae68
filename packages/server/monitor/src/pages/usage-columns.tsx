import type { TableColumn } from '@tranca/web'
import type { Texts } from '../texts/index.ts'
import { Count } from './count.tsx'

type Amount = 'inUse' | 'peak' | 'unitHours' | 'checkouts' | 'denied'

/** Parameters of the address that say which use is shown. */
export const usageChoices = ['days', 'by', 'part'] as const

/** Returns a table column for each named amount. On a telephone, the first one is shown in the corner of the row. */
export function amountColumns<Name extends Amount>(
  words: Texts['usage'],
  names: readonly Name[],
): readonly TableColumn<Readonly<Record<Name, number>>>[] {
  return names.map((name, at) => ({
    name,
    title: words[name],
    sorted: true,
    look: at === 0 ? 'num corner' : 'num',
    cell: (row) => <Count value={row[name]} />,
  }))
}
