import { formatTable } from '@tranca/tool'

/** `12,345` */
export function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US')
}

/** Milliseconds with a useful number of digits. */
export function millis(value: number): string {
  if (!Number.isFinite(value)) return '-'
  if (value < 10) return value.toFixed(2)
  return value < 100 ? value.toFixed(1) : whole(value)
}

/** The lines of a table. The first column is aligned to the left, the others to the right. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const columns = head.map((title, at) => ({ title, align: at === 0 ? 'left' : 'right' }) as const)
  return formatTable(columns, rows).trimEnd().split('\n')
}
