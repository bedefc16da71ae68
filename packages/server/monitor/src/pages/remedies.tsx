import { AreaField, Dialog, Notice, toast, useAnswer, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Connection } from '../server/lists/connections.ts'
import type { Remedies } from '../server/remedies.ts'
import type { Shortage, WantedUnits } from '../server/shortages.ts'
import type { ShortageTexts } from '../texts/shortage-pt-br.ts'
import { to, useMonitor } from './context.ts'
import { ReleaseDialog } from './release.tsx'

// The three ways out of a shortage: free a unit, move idle units, or ask the vendor for more.

interface Props {
  readonly shortage: Shortage
  readonly onClose: () => void
}

function useRemedies({ products, installation }: Pick<Shortage, 'products' | 'installation'>) {
  const { server } = useMonitor()
  const query = new URLSearchParams({ products: products.join(','), installation })
  return useAnswer<Remedies>(server, `/v1/monitor/remedies?${query}`)
}

function Waiting({ trouble }: { trouble: string }) {
  return trouble === '' ? <span class="bone" /> : <Notice tone="bad" title={trouble} />
}

function PortalLink({ href, label }: { href: string; label: string }) {
  return (
    <div>
      <a class="button main" href={href} target="_blank" rel="noreferrer">
        {label}
      </a>
    </div>
  )
}

/** The dialog that offers to free the units of the holders who have been idle longest. */
export function FreeDialog({ shortage, onClose }: Props) {
  const { texts, format, me } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.shortage
  const { value, trouble } = useRemedies(shortage)
  const [chosen, setChosen] = useState<Connection>()
  if (chosen !== undefined) {
    return <ReleaseDialog connection={chosen} reason={words.reason(shortage.what)} onClose={onClose} />
  }
  const mayRelease = me.role === 'admin' || me.role === 'keyUser'
  const activityOf = ({ renewedMs, sinceMs }: Connection) =>
    renewedMs === undefined
      ? words.noActivity(format.ago(nowMs() - sinceMs))
      : texts.connections.lastActive(format.ago(nowMs() - renewedMs))
  return (
    <Dialog
      title={words.freeTitle(shortage.what)}
      sub={words.freeSub}
      aside={<a href={to('connections', { productId: shortage.products.join(',') })}>{words.allHolders}</a>}
      back={texts.close}
      onClose={onClose}
    >
      {value === undefined && <Waiting trouble={trouble} />}
      {value?.holders.length === 0 && <Notice title={words.noHolders} />}
      <ul class="people choices">
        {value?.holders.map((holder) => {
          const user = holder.userName ?? (holder.user || holder.owner)
          return (
            <li key={holder.grant}>
              <div>
                <p class="strong">{user}</p>
                <p class="small quiet">
                  {[holder.featureName, holder.name, activityOf(holder)].filter(Boolean).join(' · ')}
                </p>
              </div>
              <button
                class="button small"
                type="button"
                disabled={!mayRelease}
                title={mayRelease ? undefined : texts.notAllowed}
                aria-label={`${texts.connections.release} ${user}`}
                onClick={() => setChosen(holder)}
              >
                {texts.connections.release}
              </button>
            </li>
          )
        })}
      </ul>
    </Dialog>
  )
}

/**
 * The dialog that lists units that are idle in this cluster's other share or at its sites. Only the portal knows
 * others.
 */
export function MoveDialog({ shortage, onClose }: Props) {
  const { texts, server, me } = useMonitor()
  const words = texts.shortage
  const { value, trouble, reload } = useRemedies(shortage)
  const [failure, setFailure] = useState('')
  const isAdmin = me.role === 'admin'
  const takeBack = async ({ site, product, min, max, used }: Remedies['sites'][number]) => {
    const body = { op: 'site.delegate', site, product, min: used, max, seen: { min, max } }
    try {
      await server.ask('/v1/monitor/command', { method: 'POST', body })
      toast(words.takenBack(site))
      setFailure('')
    } catch (error) {
      setFailure((error as Error).message)
    }
    reload()
  }
  return (
    <Dialog title={words.moveTitle(shortage.what)} sub={words.moveSub} back={texts.close} onClose={onClose}>
      {value === undefined ? (
        <Waiting trouble={trouble} />
      ) : (
        <>
          {value.sites.length + value.shares.length > 0 && (
            <ul class="people choices">
              {value.sites.map((one) => (
                <li key={`${one.product} ${one.site}`}>
                  <span>{words.idleAt(one.idle, one.name, one.site)}</span>
                  <button
                    class="button small"
                    type="button"
                    disabled={!isAdmin}
                    title={isAdmin ? undefined : texts.notAllowed}
                    aria-label={`${texts.sites.recall} ${one.site} ${one.name}`}
                    onClick={() => void takeBack(one)}
                  >
                    {texts.sites.recall}
                  </button>
                </li>
              ))}
              {value.shares.map(({ product, name, installation, available }) => (
                <li key={product}>
                  {words.idleAt(available, name, texts.installations[installation] ?? installation)}
                </li>
              ))}
            </ul>
          )}
          <p>{value.portal === undefined ? words.moveByVendor : words.moveAtPortal}</p>
          {value.portal !== undefined && (
            <PortalLink href={`${value.portal}licenses`} label={words.openDistribution} />
          )}
        </>
      )}
      {failure !== '' && <Notice tone="bad" title={failure} />}
    </Dialog>
  )
}

/** Returns the label of the button that asks the vendor for units. It never adds up units of different products. */
export function askLabel(wanted: readonly WantedUnits[], words: ShortageTexts): string {
  return wanted.length === 1 ? words.ask(wanted[0]!.units) : words.askSeveral
}

/** The dialog with the text of a request for more units. The portal receives it ready to send. */
export function AskDialog({ wanted, onClose }: { wanted: readonly WantedUnits[]; onClose: () => void }) {
  const { texts } = useMonitor()
  const words = texts.shortage
  const products = [...new Set(wanted.flatMap((one) => one.products))].slice(0, 100)
  const { value, trouble } = useRemedies({ products, installation: wanted[0]!.installation })
  const [text, setText] = useState(
    wanted
      .map(({ product, name, units, modules }) =>
        words.order(units, name === '' ? String(product) : `${name} (${product})`, modules.join(', ')),
      )
      .join(' '),
  )
  const idle = [
    ...(value?.sites.map((one) => one.idle) ?? []),
    ...(value?.shares.map((one) => one.available) ?? []),
  ].reduce((sum, count) => sum + count, 0)
  return (
    <Dialog title={askLabel(wanted, words)} sub={words.askSub} back={texts.close} onClose={onClose}>
      {idle > 0 && <Notice tone="warn" title={words.moveFirst(idle)} />}
      <AreaField
        label={words.orderLabel}
        value={text}
        maxLength={1_500}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      {value === undefined ? (
        <Waiting trouble={trouble} />
      ) : value.portal === undefined ? (
        <p>{words.askByMail}</p>
      ) : (
        <PortalLink
          href={`${value.portal}requests?${new URLSearchParams({ text })}`}
          label={words.openRequests}
        />
      )}
    </Dialog>
  )
}
