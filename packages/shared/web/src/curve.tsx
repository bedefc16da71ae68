import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import type { Format } from './format.ts'

export interface Line {
  readonly name: string
  readonly values: readonly (number | null)[]
}

/** The styles of a chart's lines: solid, dashed and dotted. A chart never has more than three. */
const strokes = [
  { color: '--curve-1', dash: [] },
  { color: '--curve-2', dash: [7, 3] },
  { color: '--curve-3', dash: [2, 3] },
] as const

const none: readonly number[] = []
const shortMs = 10 * 60_000
const shortestS = 60
const dayS = 86_400
/** Steps between the labels of a daily curve: shorter ones would repeat a day. */
const daySteps = [1, 2, 7, 14, 28, 56, 112, 364].map((days) => days * dayS)

/** Formats the time of a point. A short curve shows seconds, because minutes would not tell its points apart. */
function momentOf(atMs: number, times: readonly number[], format: Format, isDaily: boolean): string {
  if (isDaily) return format.dayOfYear(atMs)
  const last = times.at(-1) ?? atMs
  return last - (times[0] ?? atMs) <= shortMs ? format.time(atMs, true) : format.moment(atMs, last)
}

/** Returns the time range of a curve in seconds. uPlot's own range for a single value would be years long. */
function rangeOf(times: readonly number[], isDaily: boolean): [number, number] {
  const [first, last] = [(times[0] ?? 0) / 1_000, (times.at(-1) ?? 0) / 1_000]
  return [Math.min(first, last - (isDaily ? 6 * dayS : shortestS)), last]
}

/** A value between two unknown ones has no line, so it gets a point. */
function lonePoints({ data }: uPlot, series: number, showsAll: boolean): number[] | null {
  const isKnown = (at: number) => typeof data[series]![at] === 'number'
  return showsAll
    ? null
    : [...data[0].keys()].filter((at) => isKnown(at) && !isKnown(at - 1) && !isKnown(at + 1))
}

function drawMarks(plot: uPlot, marks: readonly number[], color: string): void {
  const { ctx, bbox } = plot
  ctx.save()
  ctx.strokeStyle = color
  ctx.lineWidth = devicePixelRatio
  ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio])
  for (const atMs of marks) {
    const x = plot.valToPos(atMs / 1_000, 'x', true)
    if (x < bbox.left || x > bbox.left + bbox.width) continue
    ctx.beginPath()
    ctx.moveTo(x, bbox.top)
    ctx.lineTo(x, bbox.top + bbox.height)
    ctx.stroke()
  }
  ctx.restore()
}

/**
 * Values over time.
 *
 * @param label what the picture shows, in a sentence, for people who cannot see it
 */
export function Curve({
  times,
  lines,
  format,
  label,
  height = 168,
  isDaily = false,
  marks = none,
}: {
  /** The time of each value, in epoch milliseconds and rising. */
  times: readonly number[]
  lines: readonly Line[]
  format: Format
  label: string
  height?: number
  /** True if there is one value for each day, so that no time of day is shown. */
  isDaily?: boolean
  /** The moments that get a vertical line, in epoch milliseconds. */
  marks?: readonly number[]
}) {
  const box = useRef<HTMLDivElement>(null)
  const shown = useRef<uPlot>(undefined)
  // The latest times and marks, which uPlot's callbacks read while it draws.
  const latest = useRef({ times, marks })
  latest.current = { times, marks }
  const data = [times.map((at) => at / 1_000), ...lines.map(({ values }) => [...values])] as uPlot.AlignedData
  const isEmpty = times.length === 0
  const names = lines.map(({ name }) => name).join('\n')
  useEffect(() => {
    const element = box.current
    if (element === null || isEmpty) return
    const style = getComputedStyle(element)
    const token = (name: string) => style.getPropertyValue(name).trim()
    const axis = {
      stroke: token('--ink-3'),
      grid: { stroke: token('--grid'), width: 1 },
      ticks: { show: false },
      font: `12px ${style.fontFamily}`,
    }
    const plot = new uPlot(
      {
        width: element.clientWidth,
        height,
        legend: { show: false },
        cursor: { show: false },
        padding: [8, 28, 0, 0],
        hooks: { drawAxes: [(drawn) => drawMarks(drawn, latest.current.marks, token('--ink-3'))] },
        scales: {
          // The range is set here, so that the first few values of a curve are drawn at its end, not stretched across
          // it.
          x: { time: true, range: () => rangeOf(latest.current.times, isDaily) },
          y: { range: (_plot, _min, max) => [0, Math.max(4, Math.ceil(max * 1.05))] },
        },
        axes: [
          {
            ...axis,
            size: 26,
            ...(isDaily && { incrs: daySteps }),
            values: (_plot, splits) =>
              splits.map((at) => momentOf(at * 1_000, latest.current.times, format, isDaily)),
            space: 96,
          },
          {
            ...axis,
            size: 44,
            values: (_plot, splits) => splits.map((value) => format.number(value)),
            space: 32,
          },
        ],
        series: [
          {},
          ...lines.slice(0, strokes.length).map(({ name }, at) => ({
            label: name,
            stroke: token(strokes[at]!.color),
            dash: [...strokes[at]!.dash],
            width: 2,
            points: {
              show: (_plot: uPlot, _series: number, from: number, to: number) => to - from < 2,
              filter: lonePoints,
            },
          })),
        ],
      },
      data,
      element,
    )
    shown.current = plot
    const watch = new ResizeObserver(() => plot.setSize({ width: element.clientWidth, height }))
    watch.observe(element)
    return () => {
      watch.disconnect()
      plot.destroy()
      shown.current = undefined
    }
  }, [isEmpty, names, format, height, isDaily])
  // New values only update the lines, without rebuilding the chart.
  useEffect(() => shown.current?.setData(data), [times, lines])
  return (
    <figure>
      <div class="legend">
        {lines.slice(0, strokes.length).map(({ name, values }, at) => (
          <span key={name}>
            <svg class="swatch" viewBox="0 0 20 10" aria-hidden="true">
              <line class={`c${at + 1}`} x1="0" y1="6" x2="20" y2="6" />
            </svg>{' '}
            {name} <b>{typeof values.at(-1) === 'number' ? format.number(values.at(-1)!) : '–'}</b>
          </span>
        ))}
      </div>
      <div class="plot" ref={box} role="img" aria-label={label} />
    </figure>
  )
}
