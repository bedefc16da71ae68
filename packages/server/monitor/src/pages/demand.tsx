import { fullness, listWords, Meter, Table, type TableColumn, Two, useLive } from '@tranca/web'
import type { Metric } from '../server/lists/named.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { Who } from './who.tsx'

/** The page of on-demand products, which count a metric that the ERP reports instead of users. */
export function DemandPage({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.demand
  // Only a product that the key has dropped is listed without a limit.
  const shareText = (sum: number, limit: number) => format.percent(sum, limit) || texts.licenses.dropped
  const columns: readonly TableColumn<Metric>[] = [
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'lead',
      cell: ({ name, product }) => <Two first={name} second={String(product)} />,
    },
    {
      name: 'company',
      title: words.company,
      sorted: true,
      filter: 'text',
      cell: ({ company }) => company || words.together,
    },
    {
      name: 'value',
      title: words.value,
      sorted: true,
      look: 'num corner',
      cell: ({ value }) => <b>{format.number(value)}</b>,
    },
    {
      name: 'meter',
      title: '',
      heard: words.percent,
      look: 'meter-cell line',
      cell: ({ sum, limit }) => <Meter used={sum} total={limit || sum} label={shareText(sum, limit)} />,
    },
    {
      name: 'percent',
      title: words.percent,
      sorted: true,
      look: 'num',
      cell: ({ sum, limit }) => (
        <Two first={shareText(sum, limit)} second={words.of(format.number(sum), format.number(limit))} />
      ),
    },
    {
      name: 'at',
      title: words.at,
      sorted: true,
      look: 'num',
      cell: ({ atMs }) =>
        atMs === undefined ? (
          words.never
        ) : (
          <span title={format.exact(atMs)}>{format.moment(atMs, nowMs())}</span>
        ),
    },
    {
      name: 'by',
      title: words.by,
      sorted: true,
      filter: 'text',
      look: 'clip half',
      cell: ({ by }) => by !== undefined && <Who by={by} />,
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.demand}>
        <ExportLink list="metrics" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/metrics"
        title={texts.pages.demand}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'product' }}
        columns={columns}
        rowKey={({ id }) => id}
        rowLook={({ sum, limit }) => `two ${fullness(sum, limit || sum)}`}
        words={listWords(format, words)}
        foot={words.foot}
      />
    </>
  )
}
