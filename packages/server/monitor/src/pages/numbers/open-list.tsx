import { Empty, listWords, Notice, type Page, Panel } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { OpenRow } from '../../api/numbers.ts'
import { useMonitor } from '../context.ts'
import { ExportLink } from '../export-link.tsx'
import { OpenItem } from './open-item.tsx'
import { useFresh } from './use-fresh.ts'
import type { Settling } from './use-settlement.ts'

const PAGE_SIZE = 10

/** The list of numbering tasks, the most urgent first. A switch also shows the gaps that need nothing more. */
export function OpenList({
  filters,
  settling,
}: {
  filters: Readonly<Record<string, string>>
  settling: Settling
}) {
  const { texts, format } = useMonitor()
  const words = texts.numbers.open
  const [view, setView] = useState({ status: 'open', month: '', page: '1' })
  const [dialog, setDialog] = useState<ComponentChildren>()
  const { value, trouble } = useFresh<Page<OpenRow>>(
    `open?${new URLSearchParams({ ...filters, ...view, size: String(PAGE_SIZE) })}`,
  )
  const paging = listWords(format, words)
  const months = [...new Set([view.month, ...Object.keys(value?.counts.month ?? {})])].filter(Boolean).sort()
  const isWhole =
    view.status === 'open' && [view.month, ...Object.values(filters)].every((filter) => filter === '')
  const switches = (
    <div class="actions">
      {view.status !== 'open' && (
        <ExportLink list="numbers/open" query={new URLSearchParams({ ...filters, ...view })} />
      )}
      {months.length > 0 && (
        <select
          class="input auto"
          aria-label={words.month}
          value={view.month}
          onChange={(event) => setView({ ...view, month: event.currentTarget.value, page: '1' })}
        >
          <option value="">{words.allMonths}</option>
          {months.map((month) => (
            <option key={month}>{month}</option>
          ))}
        </select>
      )}
      <fieldset class="segments small" aria-label={words.title}>
        {(['open', 'closed', 'used'] as const).map((status) => (
          <button
            key={status}
            type="button"
            aria-pressed={view.status === status}
            onClick={() => setView({ ...view, status, page: '1' })}
          >
            {words.statuses[status]}{' '}
            {value && <span class="count">{format.number(value.counts.status?.[status] ?? 0)}</span>}
          </button>
        ))}
      </fieldset>
    </div>
  )
  const from = ((value?.page ?? 1) - 1) * PAGE_SIZE
  const turn = (by: number) => setView({ ...view, page: String(value!.page + by) })
  return (
    <Panel title={words.title} aside={switches} foot={value?.ageMs && paging.aged(value.ageMs)}>
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
      {value === undefined && trouble === '' && (
        <div class="panel-body">
          <span class="bone" />
        </div>
      )}
      {value?.total === 0 &&
        (isWhole ? (
          <Empty title={words.none} isGood>
            {words.noneHint}
          </Empty>
        ) : (
          <Empty title={paging.noMatch} />
        ))}
      <ul class="cards">
        {value?.rows.map((row) => (
          <OpenItem key={row.id} row={row} settling={settling} onDialog={setDialog} />
        ))}
      </ul>
      {value !== undefined && value.total > PAGE_SIZE && (
        <div class="paging">
          <span>{paging.count(from + 1, from + value.rows.length, value.total)}</span>
          <button class="turn push" type="button" disabled={from === 0} onClick={() => turn(-1)}>
            {paging.previous}
          </button>
          <button
            class="turn"
            type="button"
            disabled={from + PAGE_SIZE >= value.total}
            onClick={() => turn(1)}
          >
            {paging.next}
          </button>
        </div>
      )}
      {dialog}
    </Panel>
  )
}
