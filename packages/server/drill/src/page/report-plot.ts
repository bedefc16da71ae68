import type { DrillReport, TimelinePoint } from '../report.ts'
import { escaped } from './escaped.ts'
import type { PageWords } from './page-words.ts'
import { timePlot } from './time-plot.ts'

/** A run that is longer than this is plotted in minutes. */
const SECONDS_UP_TO_MS = 600_000
const SILENCE_COLOR = '#f3c9c4'
/** The plot is drawn once for each width, because text in a shrunken plot is too small for a phone. */
const widths = { wide: 720, narrow: 340 }

/**
 * Returns an HTML figure that plots the response times, the periods without answers and the faults of a drill. Returns
 * an empty string if the drill got no answer.
 */
export function delayFigure(report: DrillReport, { language, say }: PageWords): string {
  const isLong = report.durationMs > SECONDS_UP_TO_MS
  const unitMs = isLong ? 60_000 : 1_000
  const pointsOf = (value: (point: TimelinePoint) => number) =>
    report.timeline.points.map((point) => ({ x: point.atMs / unitMs, y: value(point) }))
  const plot = {
    title: say('plotTitle'),
    unit: say(isLong ? 'minutes' : 'seconds'),
    language,
    end: report.durationMs / unitMs,
    lines: [
      { name: say('slowest'), points: pointsOf(({ maxMs }) => maxMs) },
      { name: say('mean'), points: pointsOf(({ meanMs }) => meanMs) },
    ],
    bands: report.silences.map(({ atMs, lengthMs }, at) => ({
      name: String(at + 1),
      from: atMs / unitMs,
      to: (atMs + lengthMs) / unitMs,
      color: SILENCE_COLOR,
    })),
    marks: report.faults.filter(({ error }) => error === undefined).map(({ atMs }) => atMs / unitMs),
  }
  const drawn = Object.entries(widths).flatMap(([name, width]) => {
    const svg = timePlot({ ...plot, width })
    return svg === '' ? [] : [`<div class="${name}">${svg}</div>`]
  })
  if (drawn.length === 0) return ''
  const caption = [
    say('scaleNote'),
    ...(plot.marks.length > 0 ? [say('marksNote')] : []),
    ...(plot.bands.length > 0 ? [say('bandsNote')] : []),
  ]
  return `<figure>${drawn.join('\n')}<figcaption>${escaped(caption.join(' '))}</figcaption></figure>`
}
