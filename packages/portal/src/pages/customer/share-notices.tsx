import { Notice } from '@tranca/web'
import type { Licenses } from '../../api/index.ts'
import { usePortal } from '../context.ts'
import { More } from '../more.tsx'

/** The limit on the lines of one notice. The cells of the grid show the other cases. */
const LINES_MAX = 5

/** Why installations get less than somebody has distributed to them. */
export function ShareNotices({ licenses: { columns, rows } }: { licenses: Licenses }) {
  const { texts, format } = usePortal()
  const words = texts.licenses
  const reduced = rows.flatMap(({ name, reducedFrom, contracted }) =>
    reducedFrom === undefined
      ? []
      : [words.reduced(name, format.number(reducedFrom), format.number(contracted))],
  )
  const waiting = rows.flatMap((row) =>
    row.waiting.flatMap((one, at) => {
      if (one === null) return []
      const holders = one.holders.map(({ alias, until }) => words.holder(alias, format.calendarDay(until)))
      return [
        words.waiting(
          columns[at]!.alias,
          row.name,
          format.number(row.units[at]! - one.units),
          holders.join('; '),
        ),
      ]
    }),
  )
  return (
    <>
      <Lines tone="warn" title={words.reducedTitle} lines={reduced} hint={words.reducedHint} />
      <Lines tone="info" title={words.waitingTitle} lines={waiting} hint={words.waitingHint} />
    </>
  )
}

function Lines({
  tone,
  title,
  lines,
  hint,
}: {
  tone: 'warn' | 'info'
  title: string
  lines: readonly string[]
  hint: string
}) {
  if (lines.length === 0) return null
  return (
    <div class="first">
      <Notice tone={tone} title={title}>
        {lines.slice(0, LINES_MAX).map((line) => (
          <p key={line}>{line}</p>
        ))}
        {lines.length > LINES_MAX && <More count={lines.length - LINES_MAX} />}
        <p>{hint}</p>
      </Notice>
    </div>
  )
}
