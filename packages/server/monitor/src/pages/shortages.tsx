import { Icon, Panel } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Shortage, Shortages, WantedUnits } from '../server/shortages.ts'
import type { Texts } from '../texts/index.ts'
import { to, useMonitor } from './context.ts'
import { ExplainDialog } from './explain.tsx'
import { isTenant, mayOpen } from './page-scopes.ts'
import { AskDialog, askLabel, FreeDialog, MoveDialog } from './remedies.tsx'
import { UndistributedNotice } from './undistributed.tsx'

type Action = 'free' | 'move' | 'explain'

/** For each cause of a refusal that more units would not remove, the page on which it can be removed. */
const pages: Readonly<Record<string, 'rules' | 'named' | 'demand' | 'authorization' | 'cluster'>> = {
  overMax: 'rules',
  excluded: 'rules',
  reservedForOthers: 'rules',
  notAssigned: 'named',
  metricExceeded: 'demand',
  expired: 'authorization',
  restricted: 'authorization',
  notLicensed: 'authorization',
  noHardlock: 'cluster',
}

/**
 * The list of people who cannot work, with the module, the cause and the remedies. It is hidden while everybody can
 * work.
 */
export function ShortageList({ shortages }: { shortages: Shortages | undefined }) {
  const { texts } = useMonitor()
  // A dialog stays open when its row goes away.
  const [open, setOpen] = useState<{ readonly action: Action; readonly shortage: Shortage }>()
  const [asking, setAsking] = useState<readonly WantedUnits[]>()
  const onClose = () => setOpen(undefined)
  return (
    <>
      {shortages !== undefined && (shortages.people > 0 || shortages.unchecked !== undefined) && (
        <Panel
          title={texts.shortage.title(shortages.people)}
          foot={leftOut(shortages, texts.shortage)}
          aside={<a href={to('refusals')}>{texts.overview.seeAll}</a>}
        >
          <ul class="shortages">
            {shortages.rows.map((shortage) => (
              <Row
                key={shortage.id}
                shortage={shortage}
                onAction={(action) => setOpen({ action, shortage })}
              />
            ))}
            {shortages.wanted && <Wanted wanted={shortages.wanted} onAsk={setAsking} />}
          </ul>
          {shortages.undistributed && (
            <div class="panel-body">
              <UndistributedNotice undistributed={shortages.undistributed} />
            </div>
          )}
        </Panel>
      )}
      {open?.action === 'free' && <FreeDialog shortage={open.shortage} onClose={onClose} />}
      {open?.action === 'move' && <MoveDialog shortage={open.shortage} onClose={onClose} />}
      {asking && <AskDialog wanted={asking} onClose={() => setAsking(undefined)} />}
      {open?.action === 'explain' && <ExplainDialog asked={open.shortage.request} onClose={onClose} />}
    </>
  )
}

function leftOut({ moreRows, unchecked }: Shortages, words: Texts['shortage']): string | undefined {
  const notes = [moreRows && words.moreRows(moreRows), unchecked && words.unchecked(unchecked)]
  return notes.filter(Boolean).join(' ') || undefined
}

/** Shows the units to ask the vendor for, as one request for all modules. */
function Wanted({
  wanted,
  onAsk,
}: {
  wanted: readonly WantedUnits[]
  onAsk: (wanted: readonly WantedUnits[]) => void
}) {
  const words = useMonitor().texts.shortage
  return (
    <li>
      <Icon name="info" tone="info" />
      <div>
        <p>
          {words.enough(wanted.map(({ units, name, product }) => `${units} × ${name || product}`).join(', '))}
        </p>
      </div>
      <div class="actions">
        <button class="button small" type="button" onClick={() => onAsk(wanted)}>
          {askLabel(wanted, words)}
        </button>
      </div>
    </li>
  )
}

function Row({ shortage, onAction }: { shortage: Shortage; onAction: (action: Action) => void }) {
  const { texts, format, me } = useMonitor()
  const words = texts.shortage
  const { cause, people, names, free, used, total, products, installation, modules } = shortage
  const what =
    installation === 'production' ? shortage.what : `${shortage.what} (${texts.installations[installation]})`
  const isExhausted = cause === 'exhausted'
  const why = isExhausted
    ? words.inUse(format.number(used), format.number(total))
    : (words.causes[cause] ?? words.cause(texts.causes[cause] ?? cause))
  const page = pages[cause]
  const button = (action: Action, label: string, look = '') => (
    <button
      class={`button small ${look}`}
      type="button"
      aria-label={`${label}: ${what}`}
      onClick={() => onAction(action)}
    >
      {label}
    </button>
  )
  return (
    <li>
      <Icon name="bad" tone="bad" />
      <div>
        <p class="strong">
          {what}: {isExhausted && `${words.free(free)}, `}
          {words.refused(people)}
        </p>
        <p class="small">{why}</p>
        {modules.length > 1 && (
          <p class="small">{modules.map((one) => `${one.what}: ${one.people}`).join(' · ')}</p>
        )}
        <p class="small quiet names">{words.names(names, people - names.length)}</p>
      </div>
      <div class="actions">
        {isExhausted && button('free', words.freeUnit, 'main')}
        {!isTenant(me) && products.length > 0 && cause !== 'notInContract' && button('move', words.move)}
        {page !== undefined && mayOpen(me, page) && (
          <a class="button small" href={to(page)}>
            {texts.pages[page]}
          </a>
        )}
        {button('explain', texts.refusals.explain, 'quiet')}
      </div>
    </li>
  )
}
