import {
  Dialog,
  Empty,
  listWords,
  Panel,
  Rows,
  Table,
  type TableColumn,
  Two,
  toast,
  useAnswer,
  useLive,
} from '@tranca/web'
import { useState } from 'preact/hooks'
import type { SiteShare } from '../server/lists/sites.ts'
import type { OwnSite } from '../server/own-site.ts'
import { useMonitor } from './context.ts'
import { ExportLink } from './export-link.tsx'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { usePreview } from './preview.ts'

export function SitesPage(props: PageProps) {
  const { texts, server } = useMonitor()
  const { value: own, trouble } = useAnswer<OwnSite>(server, '/v1/monitor/site')
  if (own === undefined ? trouble !== '' : own.site === '') return <CenterPage {...props} />
  return (
    <>
      <PageHead title={texts.pages.sites} />
      {own ? <LentUnits own={own} /> : <Loading />}
    </>
  )
}

/** The panel of a site that shows which units its center has lent to it, and until when. */
function LentUnits({ own: { site, products } }: { own: OwnSite }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.sites
  return (
    <Panel title={words.own(site)} foot={words.ownFoot}>
      {products.length === 0 ? (
        <Empty title={words.ownNone}>{words.ownNoneHint}</Empty>
      ) : (
        <Rows
          label={words.own(site)}
          columns={[
            { title: words.product },
            { title: words.lent, look: 'num' },
            { title: words.renewed, look: 'num' },
            { title: words.until, look: 'num' },
          ]}
          rows={products.map(({ product, name, lent, issuedMs, untilMs }) => ({
            key: product,
            look: 'two',
            cells: [
              <Two first={name} second={String(product)} />,
              format.number(lent),
              format.moment(issuedMs, nowMs()),
              format.moment(untilMs, nowMs()),
            ],
          }))}
        />
      )}
    </Panel>
  )
}

/** The page of a center. It lists the customer's other clusters, and the units of this contract that each one has. */
function CenterPage({ query }: PageProps) {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const [asked, setAsked] = useState<SiteShare>()
  const words = texts.sites
  const isAdmin = me.role === 'admin'
  const moment = (atMs = 0) =>
    atMs === 0 ? '–' : <span title={format.exact(atMs)}>{format.moment(atMs, nowMs())}</span>
  const columns: readonly TableColumn<SiteShare>[] = [
    { name: 'site', title: words.site, sorted: true, filter: 'text', look: 'lead', cell: ({ site }) => site },
    {
      name: 'product',
      title: words.product,
      sorted: true,
      filter: 'text',
      look: 'half',
      cell: ({ name, product }) =>
        product === undefined ? '–' : <Two first={name ?? ''} second={String(product)} />,
    },
    {
      name: 'max',
      title: words.max,
      sorted: true,
      look: 'num',
      cell: ({ min, max }) => (max === undefined ? '–' : words.range(min ?? 0, max)),
    },
    {
      name: 'lent',
      title: words.lent,
      sorted: true,
      look: 'num corner',
      cell: ({ lent }) => (lent === undefined ? '–' : format.number(lent)),
    },
    {
      name: 'used',
      title: words.used,
      sorted: true,
      look: 'num',
      cell: ({ used }) => (used === undefined ? '–' : format.number(used)),
    },
    { name: 'until', title: words.until, sorted: true, look: 'num', cell: ({ untilMs }) => moment(untilMs) },
    {
      name: 'contact',
      title: words.contact,
      sorted: true,
      look: 'num',
      cell: ({ contactMs }) => moment(contactMs),
    },
    {
      name: 'actions',
      title: '',
      look: 'line',
      cell: (row) =>
        (row.max ?? 0) > 0 && (
          <div class="row-actions">
            <button
              class="button small"
              type="button"
              disabled={!isAdmin}
              title={isAdmin ? undefined : texts.notAllowed}
              aria-label={`${words.recall} ${row.site} ${row.name}`}
              onClick={() => setAsked(row)}
            >
              {words.recall}
            </button>
          </div>
        ),
    },
  ]
  const preview = usePreview(
    asked?.product === undefined
      ? undefined
      : { share: { site: asked.site, product: asked.product, min: 0, max: 0 } },
  )
  const close = () => setAsked(undefined)
  return (
    <>
      <PageHead title={texts.pages.sites}>
        <ExportLink list="sites" query={query} />
      </PageHead>
      <Table
        server={server}
        path="/v1/monitor/sites"
        title={texts.pages.sites}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'site' }}
        columns={columns}
        rowKey={({ id }) => id}
        rowLook={() => 'two'}
        words={listWords(format, words)}
        foot={words.foot}
      />
      {asked !== undefined && (
        <Dialog
          title={words.recallTitle(asked.site)}
          sub={`${asked.product} ${asked.name}`}
          will={[...preview.will, { tone: 'warn', text: words.recallWill }]}
          disabled={preview.disabled}
          back={words.keep}
          action={words.recall}
          danger
          onAction={async () => {
            const body = {
              op: 'site.delegate',
              site: asked.site,
              product: asked.product,
              min: 0,
              max: 0,
              seen: { min: asked.min, max: asked.max },
            }
            await server.ask('/v1/monitor/command', { method: 'POST', body })
            toast(words.recalled(asked.site))
            close()
          }}
          onClose={close}
        />
      )}
    </>
  )
}
