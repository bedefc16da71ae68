import { usePortal } from './context.ts'

/** The line below a shortened list that says how many rows it leaves out. */
export function More({ count = 0 }: { count: number | undefined }) {
  const { texts } = usePortal()
  return count > 0 ? <p class="panel-foot">{texts.catalog.more(count)}</p> : null
}
