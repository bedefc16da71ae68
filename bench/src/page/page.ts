import { document, escaped, type Line, linePlot, table } from '@tranca/drill/internal'
import { millis, whole } from '@tranca/testbed/text'
import { resultLines } from '../measure/print.ts'
import type { BenchResult, RowResult } from '../measure/result.ts'
import { clientsText } from '../measure/rows.ts'
import type { PeerResult } from '../peers/result.ts'
import { experimentSections } from './experiments.ts'

/** All results on one page, without scripts and without other files. */
export function htmlPage(result: BenchResult): string {
  const { machine, startedAt, command } = result
  return document('Tranca, measured', startedAt, [
    `<p><code>${escaped(command)}</code> at ${escaped(startedAt)}, on ${machine.cores} cores (${escaped(machine.model)}), ${escaped(machine.system)}, Node ${escaped(machine.node)}; load before: ${machine.loadBefore}. Nodes and load share the machine.</p>`,
    ...rowSections(result.rows),
    ...experimentSections(result),
    ...result.peers.map(peerSection),
    '<h2>As printed</h2>',
    `<pre>${escaped(resultLines(result).join('\n'))}</pre>`,
  ])
}

function rowSections(rows: readonly RowResult[]): string[] {
  if (rows.length === 0) return []
  const cells = rows.map((row) => [
    row.title,
    clientsText(row),
    row.perSecond < 100 ? row.perSecond.toFixed(1) : whole(row.perSecond),
    ...[row.latency.p50Ms, row.latency.p99Ms, row.latency.p999Ms].map(millis),
  ])
  const plots = [
    linePlot({
      title: 'operations a second',
      xName: 'clients',
      lines: linesOf(rows, (row) => row.perSecond),
    }),
    linePlot({ title: 'p50, ms', xName: 'clients', lines: linesOf(rows, (row) => row.latency.p50Ms) }),
    linePlot({ title: 'p99, ms', xName: 'clients', lines: linesOf(rows, (row) => row.latency.p99Ms) }),
  ]
  return [
    '<h2>By number of clients</h2>',
    `<div class="plots">${plots.join('\n')}</div>`,
    '<h2>Rows</h2>',
    table(['row', 'clients', 'a second', 'p50 ms', 'p99 ms', 'p99.9 ms'], cells),
  ]
}

/** One line for each work that was done with several numbers of clients, each with its own connection. */
function linesOf(rows: readonly RowResult[], value: (row: RowResult) => number): Line[] {
  const lines = new Map<string, { x: number; y: number }[]>()
  for (const row of rows) {
    if (row.connections !== row.clients) continue
    lines.getOrInsert(row.work, []).push({ x: row.clients, y: value(row) })
  }
  return [...lines]
    .filter(([, points]) => points.length > 1)
    .map(([name, points]) => ({ name, points: points.sort((a, b) => a.x - b.x) }))
}

function peerSection({ name, version, settings, rows }: PeerResult): string {
  const cells = rows.map(({ title, clients, byThroughput, byP50, byP99 }) => [
    title,
    String(clients),
    ...[byThroughput, byP50, byP99].map((ratio) => ratio.toFixed(2)),
  ])
  const works = [...new Set(rows.map(({ work }) => work))]
  const lines = works.map((work) => ({
    name: work,
    points: rows
      .filter((row) => row.work === work)
      .map(({ clients, byThroughput }) => ({ x: clients, y: byThroughput })),
  }))
  return [
    `<h2>Beside ${escaped(name)} ${escaped(version)}</h2>`,
    `<p>${escaped(settings)}. In turns with Tranca; each ratio is Tranca's value to the peer's, the median of the rounds.</p>`,
    table(['work', 'clients', 'a second', 'p50', 'p99'], cells),
    `<div class="plots">${linePlot({ title: `operations a second, Tranca to ${name}`, xName: 'clients', lines })}</div>`,
  ].join('\n')
}
