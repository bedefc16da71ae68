import { Panel, Rows, useLive } from '@tranca/web'
import type { Rival } from '../api/index.ts'
import { usePortal } from './context.ts'

/** The panel in which somebody chooses one of two clusters that use the same id. */
export function RivalsPanel({
  rivals,
  foot,
  mayChoose,
  onKeep,
}: {
  rivals: readonly Rival[]
  foot: string
  mayChoose: boolean
  onKeep: (rival: Rival) => void
}) {
  const { texts, format } = usePortal()
  const { nowMs } = useLive()
  const words = texts.installations
  return (
    <Panel title={words.duplicateTitle} foot={`${words.markHint} ${foot}`}>
      <Rows
        label={words.duplicateTitle}
        columns={[
          { title: words.cluster },
          { title: words.mark, look: 'half' },
          { title: words.lastAttempt, look: 'num half' },
          { title: words.actions, isHidden: true, look: 'line' },
        ]}
        rows={rivals.map((one) => ({
          key: one.rival,
          look: 'two',
          cells: [
            one.cluster,
            <span class="code">{one.mark}</span>,
            format.moment(one.lastContactMs, nowMs()),
            <div class="row-actions">
              <button class="button small" type="button" disabled={!mayChoose} onClick={() => onKeep(one)}>
                {words.keepThis}
              </button>
            </div>,
          ],
        }))}
      />
    </Panel>
  )
}
