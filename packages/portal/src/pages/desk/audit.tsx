import { Badge, useLive } from '@tranca/web'
import { usePortal } from '../context.ts'
import { actionText, authorText, detailText } from '../history-text.ts'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { useProductNames } from '../use-product-names.ts'
import { useRead } from '../use-read.ts'
import { DeskTable } from './list-page.tsx'

/** The page of the audit, which records every action. Each line contains the hash of the line before. */
export function AuditPage({ query }: PageProps) {
  const { texts, format } = usePortal()
  const { nowMs } = useLive()
  const words = texts.audit
  const productName = useProductNames()
  const { value } = useRead('auditCheck', {})
  return (
    <>
      <PageHead
        title={texts.pages.audit}
        aside={
          value && (
            <Badge tone={value.isWhole ? 'ok' : 'bad'}>
              {value.isWhole ? words.whole(format.number(value.lines)) : words.broken(value.brokenAt ?? 0)}
            </Badge>
          )
        }
      >
        <ExportLink list="audit" query={query} />
      </PageHead>
      <DeskTable
        list="audit"
        title={texts.pages.audit}
        query={query}
        fixed={{ sort: query.get('sort') ?? '-seq' }}
        rowKey={({ seq }) => seq}
        words={words}
        columns={[
          {
            name: 'seq',
            title: words.line,
            sorted: true,
            look: 'num skip-narrow low',
            cell: ({ seq }) => seq,
          },
          {
            name: 'at',
            title: texts.history.at,
            sorted: true,
            look: 'corner',
            cell: ({ atMs }) => <span title={format.exact(atMs)}>{format.moment(atMs, nowMs(), true)}</span>,
          },
          {
            name: 'action',
            title: texts.history.action,
            sorted: true,
            look: 'lead',
            filter: Object.entries({ ...texts.actions, ...texts.auditLines.actions }),
            cell: ({ action }) => actionText(action, texts),
          },
          {
            name: 'by',
            title: texts.history.by,
            sorted: true,
            filter: 'text',
            look: 'half',
            cell: ({ by }) => authorText(by, texts),
          },
          {
            name: 'customer',
            title: texts.today.customer,
            sorted: true,
            filter: 'text',
            look: 'half',
            cell: ({ customer }) => customer,
          },
          {
            name: 'target',
            title: words.target,
            filter: 'text',
            look: 'half',
            cell: ({ target }) => target,
          },
          {
            name: 'detail',
            title: texts.history.detail,
            filter: 'text',
            look: 'wrap line low',
            cell: ({ action, detail }) => {
              const text = detailText({ action, detail: JSON.parse(detail) }, { texts, format, productName })
              return text.length > shownMax ? <span title={text}>{text.slice(0, shownMax)}…</span> : text
            },
          },
        ]}
      />
    </>
  )
}

const shownMax = 160
