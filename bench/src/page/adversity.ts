import { type Band, document, escaped, table, timePlot } from '@tranca/drill/internal'
import { adversityLines, columns, phaseCells } from '../adversity/print.ts'
import { type AdversityResult, aims, type Moment } from '../adversity/result.ts'

/** The phases as a table, and what clients saw over the whole run as curves. */
export function adversityPage(result: AdversityResult): string {
  const { startedAt, command, machine, offered, clients } = result
  return document('Tranca in adversity', startedAt, [
    `<p><code>${escaped(command)}</code> at ${escaped(startedAt)}, on ${machine.cores} cores (${escaped(machine.model)}), ${escaped(machine.system)}, Node ${escaped(machine.node)}; load before: ${machine.loadBefore}. Members and clients share the machine.</p>`,
    `<p>${clients} clients have ${offered} tasks a second, whatever happens. A time goes from the moment at which a task was due to its end. Silence is the longest time in which one kind of work had no answer. The aims: p99 at most ${aims.p99Times} times that of the calm phase, a silence of at most ${aims.silenceMs} ms (unless the leader hangs or nobody hears it), no error.</p>`,
    latencyPlot(result),
    throughputPlot(result),
    '<h2>Phases</h2>',
    table(columns, phaseCells(result)),
    '<h2>As printed</h2>',
    `<pre>${escaped(adversityLines(result).join('\n'))}</pre>`,
  ])
}

function latencyPlot(result: AdversityResult): string {
  const lines = [lineOf('p99', result, ({ p99Ms }) => p99Ms), lineOf('p50', result, ({ p50Ms }) => p50Ms)]
  return timePlot({ title: 'time of a task, ms', lines, ...phasesOf(result) })
}

function throughputPlot(result: AdversityResult): string {
  const lines = [lineOf('done', result, ({ perSecond }) => perSecond)]
  return timePlot({ title: 'tasks done in a second', lines, ...phasesOf(result) })
}

function lineOf(name: string, { moments }: AdversityResult, value: (moment: Moment) => number) {
  return { name, points: moments.map((moment) => ({ x: moment.atMs / 1_000, y: value(moment) })) }
}

function phasesOf({ phases }: AdversityResult): { bands: Band[]; end: number } {
  const startMs = phases[0]?.fromMs ?? 0
  const bands = phases.map(({ name, fromMs, toMs }, number) => ({
    name,
    from: (fromMs - startMs) / 1_000,
    to: (toMs - startMs) / 1_000,
    color: number % 2 === 0 ? '#f4f6f8' : '#fff',
  }))
  return { bands, end: bands.at(-1)?.to ?? 0 }
}
