import { Empty, Panel, Rows, useLive } from '@tranca/web'
import type { History } from '../api/index.ts'
import { usePortal } from './context.ts'
import { actionText, authorText, detailText } from './history-text.ts'
import { More } from './more.tsx'
import { useProductNames } from './use-product-names.ts'

interface HistoryProps {
  readonly history: readonly History[]
  /** The installations that the history shows by their alias instead of their id. */
  readonly installations?: readonly { readonly installation: string; readonly alias: string }[]
}

/** The panel that lists what people and clusters did with a customer, contract or installation. */
export function HistoryPanel({ history, installations = [] }: HistoryProps) {
  const { texts, format } = usePortal()
  const { nowMs } = useLive()
  const words = texts.history
  const productName = useProductNames()
  const aliases = new Map(installations.map(({ installation, alias }) => [installation, alias]))
  return (
    <Panel title={words.title}>
      {history.length === 0 ? (
        <Empty title={words.none} />
      ) : (
        <Rows
          label={words.title}
          columns={[
            { title: words.action },
            { title: words.at, look: 'corner' },
            { title: words.by, look: 'half' },
            { title: words.detail, look: 'wrap line' },
          ]}
          rows={history.map(({ atMs, by, ...line }, at) => ({
            key: at,
            cells: [
              actionText(line.action, texts),
              <span title={format.exact(atMs)}>{format.moment(atMs, nowMs())}</span>,
              authorText(by, texts),
              detailText(line, { texts, format, productName, aliases }),
            ],
          }))}
        />
      )}
      <More count={history.at(-1)?.earlier} />
    </Panel>
  )
}
