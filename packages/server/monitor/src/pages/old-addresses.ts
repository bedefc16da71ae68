import { go, placeOf } from '@tranca/web'
import { base, to } from './context.ts'

/** A bookmark of one of the three lists of earlier releases opens the page Numbers, with the filters that it has too. */
export function leaveOldAddress(): void {
  const { path, query } = placeOf(base)
  if (path !== 'numbering') return
  const kept = [...query].filter(([name]) => ['name', 'company', 'branch'].includes(name))
  go(to('numbers', Object.fromEntries(kept)), true)
}
