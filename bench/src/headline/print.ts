import { colors, document, escaped, fixed, text } from '@tranca/drill/internal'
import { millis, table, whole } from '@tranca/testbed/text'
import type { Figure } from './figure.ts'
import type { HeadlineResult } from './headline.ts'

const WIDTH = 720
const LEFT = 200
const BAR_MAX = 340
const BAR = 11
const ROW = 30

const amount = (value: number, unit: Figure['unit']): string => (unit === 'ms' ? millis(value) : whole(value))

function sideAmount({ value, isLowerBound }: Figure['beside'], unit: Figure['unit']): string {
  return `${isLowerBound ? 'more than ' : ''}${amount(value, unit)}`
}

export function headlineLines({ machine, parts, elapsedSeconds }: HeadlineResult): string[] {
  const cells = ({ title, unit, value, spread, beside }: Figure): string[] => [
    title,
    `${amount(value, unit)}${unit === 'a second' ? '/s' : ` ${unit}`}`,
    spread?.map((one) => amount(one, unit)).join('-') ?? '',
    beside.name,
    sideAmount(beside, unit),
    `${beside.isLowerBound ? '< ' : ''}${(value / beside.value).toFixed(value < beside.value / 5 ? 3 : 2)}`,
  ]
  const others = Math.round(100 * Math.max(...parts.map((part) => part.others)))
  return [
    `${machine.cores} cores (${machine.model}), Node ${machine.node}`,
    `TLS and hardlocks; ${whole(elapsedSeconds)} s; other programs used at most ${others}% of a core`,
    ...parts.flatMap(({ title, figures, failure }) => [
      '',
      title,
      ...(failure === undefined
        ? table(['', 'Tranca', 'spread', 'beside', '', 'ratio'], figures.map(cells))
        : [`FAILED: ${failure}`]),
    ]),
  ]
}

/** Two bars for each figure, as a file of SVG. The longer one of each pair has the full length. */
export function headlinePlot({ parts }: HeadlineResult): string {
  const shapes: string[] = []
  let y = 0
  for (const { title, figures, failure } of parts) {
    y += ROW
    shapes.push(text(8, y - 8, failure === undefined ? title : `${title}: failed`, 'font-weight="bold"'))
    for (const { title: row, unit, value, beside } of figures) {
      shapes.push(text(LEFT - 8, y + BAR + 4, row, 'text-anchor="end"'))
      for (const [at, side] of [{ name: 'Tranca', value }, beside].entries()) {
        const [top, width] = [y + at * (BAR + 1), (BAR_MAX * side.value) / Math.max(value, beside.value)]
        const color = at === 0 ? colors[0] : '#999'
        shapes.push(
          `<rect x="${LEFT}" y="${top}" width="${fixed(width)}" height="${BAR}" fill="${color}"/>`,
          text(
            LEFT + width + 5,
            top + BAR - 2,
            `${side.name}: ${sideAmount(side, unit)} ${unit}`,
            'font-size="10"',
          ),
        )
      }
      y += ROW
    }
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${y}" role="img" aria-label="The headline figures" font-family="sans-serif" font-size="12">`,
    `<rect width="${WIDTH}" height="${y}" fill="#fff"/>`,
    ...shapes,
    '</svg>\n',
  ].join('\n')
}

export function headlinePage(result: HeadlineResult): string {
  return document('Tranca, the headline figures', result.startedAt, [
    headlinePlot(result),
    `<pre>${escaped(headlineLines(result).join('\n'))}</pre>`,
  ])
}
