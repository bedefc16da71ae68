import { listWords, Table, type TableColumn, Two, useLive } from '@tranca/web'
import type { DatabaseGrant } from '../server/lists/database.ts'
import { useMonitor } from './context.ts'
import { Count } from './count.tsx'
import { ExportLink } from './export-link.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { withoutPort } from './who.tsx'

/** The page of the licenses that database servers hold: connections that they hand out, and processor cores. */
export function DatabasePage({ query }: PageProps) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.database
  const columns: readonly TableColumn<DatabaseGrant>[] = [
    {
      name: 'host',
      title: words.host,
      sorted: true,
      filter: 'text',
      look: 'lead',
      cell: ({ host, address = '' }) => <Two first={host || '–'} second={withoutPort(address)} />,
    },
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ name, product }) => <Two first={name} second={String(product)} />,
    },
    {
      name: 'units',
      title: words.units,
      sorted: true,
      look: 'num corner',
      cell: ({ units, kind }) => <Two first={format.number(units)} second={words.kinds[kind]} />,
    },
    {
      name: 'taken',
      title: words.taken,
      sorted: true,
      look: 'num',
      cell: ({ taken }) => (taken === undefined ? '' : <Count value={taken} />),
    },
    {
      name: 'owner',
      title: words.owner,
      filter: 'text',
      cell: ({ owner, client }) => <Two first={owner} second={client} />,
    },
    {
      name: 'since',
      title: words.since,
      sorted: true,
      look: 'num',
      cell: ({ sinceMs }) => (
        <span title={format.exact(sinceMs)}>
          <Two first={format.moment(sinceMs, nowMs())} second={format.duration(nowMs() - sinceMs)} />
        </span>
      ),
    },
  ]
  return (
    <>
      <PageHead title={texts.pages.dbaccess}>
        <ExportLink list="database" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/database"
        title={texts.pages.dbaccess}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'host' }}
        columns={columns}
        rowKey={({ grant }) => grant}
        rowLook={() => 'two'}
        words={listWords(format, words)}
        foot={words.foot}
      />
    </>
  )
}
