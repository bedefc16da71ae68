import {
  Badge,
  changeQuery,
  listWords,
  Meter,
  SearchField,
  Segments,
  Table,
  type TableColumn,
} from '@tranca/web'
import { useState } from 'preact/hooks'
import type { ProductUse } from '../server/lists/products.ts'
import { to, useMonitor } from './context.ts'
import { Count } from './count.tsx'
import { ExplainDialog } from './explain.tsx'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'

export function LicensesPage({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const [isAsking, setAsking] = useState(false)
  const words = texts.licenses
  const number = (value: number) => <Count value={value} />
  const units = (row: ProductUse, value: number) => (row.nature === 'enabling' ? '' : number(value))
  const shareText = ({ isDropped, nature, fill, used, total }: ProductUse) => {
    if (isDropped) return words.dropped
    return nature === 'enabling' ? '' : format.percent(used, total) || (fill === 'over' ? words.over : '')
  }
  const columns: readonly TableColumn<ProductUse>[] = [
    {
      name: 'product',
      title: words.number,
      sorted: true,
      look: 'num skip-narrow',
      cell: ({ product }) => product,
    },
    {
      name: 'name',
      title: words.name,
      sorted: true,
      look: 'lead',
      cell: ({ product, name }) => (
        <>
          <span class="only-narrow quiet">{product} </span>
          <a href={to('connections', { productId: product })}>{name}</a>
        </>
      ),
    },
    {
      name: 'nature',
      title: words.nature,
      sorted: true,
      look: 'low',
      cell: ({ nature }) => texts.natures[nature] ?? nature,
    },
    {
      name: 'used',
      title: words.used,
      sorted: true,
      look: 'num strong',
      cell: ({ nature, used, isDropped }) =>
        nature === 'enabling' && !isDropped ? (
          <Badge tone="plain" icon="ok">
            {words.enabled}
          </Badge>
        ) : (
          format.number(used)
        ),
    },
    { name: 'total', title: words.total, sorted: true, look: 'num', cell: (row) => units(row, row.total) },
    {
      name: 'available',
      title: words.available,
      sorted: true,
      look: 'num',
      cell: (row) =>
        row.nature !== 'enabling' && (row.fill === 'full' || row.fill === 'over') ? (
          <span class="is-bad strong">{format.number(row.available)}</span>
        ) : (
          units(row, row.available)
        ),
    },
    {
      name: 'meter',
      title: '',
      heard: words.fill,
      look: 'meter-cell line',
      cell: (row) =>
        row.nature !== 'enabling' && (
          <Meter
            used={row.used}
            total={row.fill === 'over' ? row.total || row.used : row.total}
            kept={row.reserved}
            peak={row.peakToday}
            label={shareText(row)}
          />
        ),
    },
    {
      name: 'percent',
      title: words.percent,
      sorted: true,
      look: 'num skip-narrow',
      cell: (row) =>
        row.fill === 'over' ? <span class="is-bad strong">{shareText(row)}</span> : shareText(row),
    },
    {
      name: 'waived',
      title: words.waived,
      sorted: true,
      look: 'num low',
      cell: (row) => units(row, row.waived),
    },
    {
      name: 'query',
      title: words.query,
      sorted: true,
      look: 'num lowest',
      cell: (row) => units(row, row.query),
    },
    {
      name: 'reserved',
      title: words.reserved,
      sorted: true,
      look: 'num low',
      cell: (row) => units(row, row.reserved),
    },
    {
      name: 'queued',
      title: words.queued,
      sorted: true,
      look: 'num skip-narrow',
      cell: (row) =>
        row.queued > 0 ? <span class="is-bad strong">{format.number(row.queued)}</span> : units(row, 0),
    },
    {
      name: 'peak',
      title: words.peak,
      sorted: true,
      look: 'num skip-narrow',
      cell: (row) => (
        <span title={words.peakOf(format.number(row.peakConnections))}>
          {units(row, row.peakToday)}
          {row.peakHourMs !== undefined && row.peakToday > 0 && (
            <span class="quiet hide-small"> ({format.hour(row.peakHourMs)})</span>
          )}
        </span>
      ),
    },
    {
      name: 'validUntil',
      title: words.validUntil,
      sorted: true,
      look: 'num lowest',
      cell: ({ validUntil, isDropped }) => (isDropped ? '' : format.columnDay(validUntil)),
    },
  ]
  const installation = query.get('installation') ?? 'production'
  const exported = new URLSearchParams(query)
  exported.set('installation', installation)
  return (
    <>
      <PageHead title={texts.pages.licenses}>
        <button class="button quiet" type="button" onClick={() => setAsking(true)}>
          {texts.overview.why}
        </button>
        <ExportLink list="products" query={exported} />
      </PageHead>
      {isAsking && <ExplainDialog asked={{}} onClose={() => setAsking(false)} />}
      <Table
        server={server}
        path="/v1/monitor/products"
        title={texts.pages.licenses}
        query={query}
        fixed={{ installation, sort: query.get('sort') ?? '-percent' }}
        columns={columns}
        rowKey={({ product, installation }) => `${product}/${installation}`}
        rowLook={({ fill }) => ({ over: 'full', full: 'full', near: 'near', free: '' })[fill]}
        words={listWords(format, words)}
        dense
        foot={words.legend}
        bar={(page) => {
          const fills = page?.counts.fill ?? {}
          const { free = 0, over = 0, full = 0, near = 0, waiting = 0 } = fills
          return (
            <>
              <SearchField
                name="find"
                label={words.find}
                hint={words.find}
                value={query.get('find') ?? ''}
                look="find"
              />
              <Segments
                isLoading={page === undefined}
                name="fill"
                label={words.fill}
                chosen={query.get('fill') ?? ''}
                segments={[
                  { value: '', title: words.fills.all, count: free + over + full + near },
                  ...(over > 0 || query.get('fill') === 'over'
                    ? [{ value: 'over', title: words.fills.over, count: over, tone: 'bad' } as const]
                    : []),
                  { value: 'full', title: words.fills.full, count: full, tone: 'bad' },
                  { value: 'near', title: words.fills.near, count: near, tone: 'warn' },
                  { value: 'waiting', title: words.fills.waiting, count: waiting },
                ]}
              />
              {(installation !== 'production' || Object.keys(page?.counts.installation ?? {}).length > 1) && (
                <label class="push hide-narrow">
                  {words.installation}{' '}
                  <select
                    class="input auto"
                    value={installation}
                    onChange={(event) => changeQuery({ installation: event.currentTarget.value }, true)}
                  >
                    {Object.entries(texts.installations).map(([value, title]) => (
                      <option key={value} value={value}>
                        {title}
                      </option>
                    ))}
                  </select>
                </label>
              )}
            </>
          )
        }}
      />
    </>
  )
}
