import { useMonitor } from './context.ts'

/** A number in a table. A zero is quiet, so that the others are seen first. */
export function Count({ value }: { value: number }) {
  const { format } = useMonitor()
  return value === 0 ? <span class="quiet zero">0</span> : <span>{format.number(value)}</span>
}
