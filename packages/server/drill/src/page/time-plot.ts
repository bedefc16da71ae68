import type { Language } from '@tranca/tool/internal'
import { escaped } from './escaped.ts'
import { colors, dashes, fixed, isShown, type Line, scale, text } from './plot.ts'

/** A band is a shaded period of the plot, with its name above it. */
export interface Band {
  readonly name: string
  readonly from: number
  readonly to: number
  readonly color: string
}

export interface TimePlot {
  readonly title: string
  readonly lines: readonly Line[]
  readonly bands: readonly Band[]
  /** The end of the time axis, which begins at 0. */
  readonly end: number
  /** The unit of all times in the plot. */
  readonly unit?: string
  /** These times are marked with a triangle below the time axis. */
  readonly marks?: readonly number[]
  readonly width?: number
  readonly language?: Language
}

const HEIGHT = 310
const LEFT = 48
const RIGHT = 14
const TOP = 62
const BOTTOM = HEIGHT - 46
/** A band is drawn at least this wide, so that a short period stays visible. */
const BAND_WIDTH_MIN = 3
/** The minimum horizontal distance between the centers of two labels above the plot, in SVG units. */
const NAME_DISTANCE = 16
const TICK_DISTANCE = 50
const LETTER_WIDTH = 6.2

/** Returns an SVG plot of values over time, with a logarithmic y axis, or an empty string if no point can be shown. */
export function timePlot(plot: TimePlot): string {
  const { title, bands, end, unit = 'seconds', marks = [], width = 960, language = 'en' } = plot
  const lines = plot.lines.map(({ name, points }) => ({
    name,
    points: points.filter(({ y }) => isShown({ x: 1, y })),
  }))
  const values = lines.flatMap(({ points }) => points.map(({ y }) => y))
  if (values.length === 0 || end === 0) return ''
  const up = scale(values, BOTTOM, TOP)
  const span = width - LEFT - RIGHT
  const across = (time: number): number => LEFT + (Math.min(Math.max(time, 0), end) / end) * span
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${HEIGHT}" font-family="sans-serif" font-size="11" role="img" aria-label="${escaped(title)}">`,
    `<rect width="${width}" height="${HEIGHT}" fill="#fff"/>`,
    text(LEFT, 16, title, 'font-size="13" font-weight="600"'),
    ...legend(lines),
    ...bandShapes(bands, across),
    ...up.decades.flatMap((y) => [
      `<path stroke="#ccc" d="M${LEFT} ${fixed(up.at(y))}H${LEFT + span}"/>`,
      text(LEFT - 6, up.at(y) + 4, y.toLocaleString(language), 'text-anchor="end"'),
    ]),
    ...ticks(end, span / TICK_DISTANCE).map((time) =>
      text(across(time), BOTTOM + 24, time.toLocaleString(language), 'text-anchor="middle"'),
    ),
    text(LEFT + span / 2, HEIGHT - 4, unit, 'text-anchor="middle"'),
    ...marks.map((time) => `<path class="mark" d="M${fixed(across(time))} ${BOTTOM + 1}l5 9h-10z"/>`),
    ...lines.flatMap(({ points }, number) => {
      const path = points.map(({ x, y }) => `${fixed(across(x))} ${fixed(up.at(y))}`).join('L')
      return path === '' ? [] : [`<path ${strokeOf(number)} d="M${path}"/>`]
    }),
    '</svg>',
  ].join('\n')
}

function strokeOf(number: number): string {
  const [color, dash] = [colors[number % colors.length], dashes[number % dashes.length]]
  return `fill="none" stroke="${color}" stroke-width="1.5" stroke-linejoin="round" stroke-dasharray="${dash}"`
}

/** Returns the SVG elements of the legend: a sample and the name of each line, in one row below the title. */
function legend(lines: readonly Line[]): string[] {
  let left = LEFT
  return lines.flatMap(({ name }, number) => {
    const shapes = [`<path ${strokeOf(number)} d="M${fixed(left)} 30h18"/>`, text(left + 22, 34, name, '')]
    left += 36 + name.length * LETTER_WIDTH
    return shapes
  })
}

/**
 * Returns the SVG elements of the bands, which are the plot's shaded periods. A band's label is left out if it would
 * overlap the previous label.
 */
function bandShapes(bands: readonly Band[], across: (time: number) => number): string[] {
  let lastNameAt = Number.NEGATIVE_INFINITY
  return bands.flatMap(({ name, from, to, color }) => {
    const left = across(from)
    const width = Math.max(BAND_WIDTH_MIN, across(to) - left)
    const ground = `<rect x="${fixed(left)}" y="${TOP}" width="${fixed(width)}" height="${BOTTOM - TOP}" fill="${color}"/>`
    if (left + width / 2 - lastNameAt < NAME_DISTANCE) return [ground]
    lastNameAt = left + width / 2
    return [ground, text(lastNameAt, TOP - 8, name, 'text-anchor="middle"')]
  })
}

/** Returns round tick values from 0 to `end`, with at most `countMax` intervals between them. */
function ticks(end: number, countMax: number): number[] {
  const decade = 10 ** Math.floor(Math.log10(end / countMax))
  const step = decade * ([1, 2, 5].find((factor) => end / (decade * factor) <= countMax) ?? 10)
  return Array.from({ length: Math.floor(end / step) + 1 }, (_, number) => number * step)
}
