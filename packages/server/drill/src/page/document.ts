import type { Language } from '@tranca/tool/internal'
import { escaped } from './escaped.ts'

const style = `
body { font: 15px/1.5 system-ui, sans-serif; color: #1a1a1a; background: #fff; max-width: 62rem; margin: 2rem auto; padding: 0 1rem }
h1, h2 { line-height: 1.2 } h2 { margin-top: 2.5rem }
table { border-collapse: collapse; font-variant-numeric: tabular-nums }
th, td { padding: .15rem .7rem; text-align: right; border-bottom: 1px solid #ddd } th:first-child, td:first-child { text-align: left }
.plots { display: flex; flex-wrap: wrap; gap: 1rem } .plots svg { flex: 0 1 29rem; min-width: 0 }
svg { font-size: 11px } .title { font-size: 13px; font-weight: 600 } .grid { stroke: #ddd }
pre { overflow-x: auto; font-size: 12px } svg, tr { break-inside: avoid }
@media (max-width: 40rem) { table { font-size: 12px } th, td { padding: .15rem .25rem } }
@media print { body { max-width: none; margin: 0; font-size: 11px } pre { white-space: pre-wrap } }
`

/** Returns a complete HTML page that needs no script and no other file. */
export function document(
  title: string,
  startedAt: string,
  parts: readonly string[],
  { language = 'en', moreStyle = '' }: { readonly language?: Language; readonly moreStyle?: string } = {},
): string {
  return [
    '<!doctype html>',
    `<html lang="${language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width">`,
    `<title>${escaped(title)} ${escaped(startedAt)}</title><style>${style}${moreStyle}</style></head><body>`,
    `<h1>${escaped(title)}</h1>`,
    ...parts,
    '</body></html>',
    '',
  ].join('\n')
}

/**
 * Returns an HTML table. Each cell carries its column's title as `data-label`, so that a style sheet can turn the rows
 * into lists on a phone.
 */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const titles = head.map((title) => `<th>${escaped(title)}</th>`)
  const lines = rows.map((cells) =>
    cells.map((cell, at) => `<td data-label="${escaped(head[at] ?? '')}">${escaped(cell)}</td>`),
  )
  return `<table>\n${[titles, ...lines].map((cells) => `<tr>${cells.join('')}</tr>`).join('\n')}\n</table>`
}
