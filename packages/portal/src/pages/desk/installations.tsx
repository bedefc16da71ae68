import { Dialog, Notice, Pairs, Panel, SearchField, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { InstallationState, KeyDownload, Rival, RouteAnswer } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, to, usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { HistoryPanel } from '../history.tsx'
import { sizeText, unitsText } from '../installation-text.ts'
import { KeyGiven } from '../key-given.tsx'
import { LentPanel } from '../lent-panel.tsx'
import { MissedNotice } from '../missed-notice.tsx'
import { ExportLink, PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { RivalsPanel } from '../rivals-panel.tsx'
import { StateBadge } from '../states.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { DeskTable } from './list-page.tsx'

const states: readonly InstallationState[] = [
  'active',
  'late',
  'contingency',
  'expired',
  'duplicate',
  'created',
  'revoked',
  'released',
]

export function DeskInstallationsPage({ query }: PageProps) {
  const id = query.get('id')
  return id === null ? <All query={query} /> : <One key={id} id={id} />
}

function All({ query }: PageProps) {
  const { texts, format } = usePortal()
  const { nowMs } = useLive()
  const words = texts.installations
  return (
    <>
      <PageHead title={texts.pages.installations}>
        <ExportLink list="deskInstallations" query={query} />
      </PageHead>
      <DeskTable
        list="deskInstallations"
        title={texts.pages.installations}
        query={query}
        fixed={{ sort: query.get('sort') ?? 'customer' }}
        rowKey={({ id }) => id}
        rowLook={({ state }) => `two ${['duplicate', 'expired'].includes(state) ? 'full' : ''}`}
        words={texts.deskInstallations}
        hasSearch
        bar={() => (
          <SearchField
            name="find"
            label={texts.deskInstallations.find}
            value={query.get('find') ?? ''}
            hint={texts.deskInstallations.find}
            look="find"
          />
        )}
        columns={[
          {
            name: 'installation',
            title: words.name,
            sorted: true,
            look: 'lead',
            cell: ({ id, alias }) => (
              <Two
                first={<a href={to('desk/installations', { id })}>{alias}</a>}
                second={<span class="code">{id}</span>}
              />
            ),
          },
          {
            name: 'state',
            title: words.state,
            sorted: true,
            look: 'corner',
            filter: states.map((state) => [state, texts.states[state]]),
            cell: ({ state }) => <StateBadge state={state} />,
          },
          {
            name: 'customer',
            title: texts.today.customer,
            sorted: true,
            filter: 'text',
            look: 'half clip',
            cell: ({ customer, customerName }) => (
              <a href={to('desk/customers', { id: customer })}>{customerName}</a>
            ),
          },
          {
            name: 'type',
            title: words.type,
            sorted: true,
            look: 'half low',
            cell: ({ type }) => texts.types[type],
          },
          {
            name: 'cluster',
            title: words.cluster,
            sorted: true,
            look: 'half',
            cell: ({ cluster = '–', version }) => <Two first={cluster} second={version} />,
          },
          {
            name: 'lastRefresh',
            title: words.lastRefresh,
            sorted: true,
            look: 'num half',
            cell: ({ lastRefreshMs }) =>
              lastRefreshMs === undefined ? words.never : format.moment(lastRefreshMs, nowMs()),
          },
          {
            name: 'validUntil',
            title: words.validUntil,
            sorted: true,
            look: 'num',
            cell: ({ validUntil }) => (validUntil ? format.columnDay(validUntil) : '–'),
          },
          {
            name: 'serial',
            title: words.serial,
            sorted: true,
            look: 'num low',
            cell: ({ serial }) => serial ?? '–',
          },
          {
            name: 'peak',
            title: texts.deskInstallations.peak,
            sorted: true,
            look: 'num low',
            cell: ({ peakPercent }) =>
              peakPercent === undefined ? (
                '–'
              ) : (
                <span class={peakPercent >= 95 ? 'is-warn strong' : ''}>
                  {format.percent(peakPercent, 100)}
                </span>
              ),
          },
        ]}
      />
    </>
  )
}

type Action = 'revoke' | 'liftRevocation' | 'extend' | 'unblock' | 'raiseEmergency' | 'confirmLoss'

function One({ id }: { id: string }) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.installations
  const desk = texts.deskInstallations
  const { value: one, trouble } = useRead('deskInstallation', { installation: id })
  const [action, setAction] = useState<Action>()
  const [given, setGiven] = useState<KeyDownload>()
  const [code, setCode] = useState<RouteAnswer<'unblock'>>()
  const [kept, setKept] = useState<Rival & { readonly seen: string }>()
  if (one === undefined) {
    return (
      <>
        <PageHead title={texts.pages.installations} />
        <Trouble error={trouble} />
      </>
    )
  }
  const isSupervisor = me.desk === 'supervisor'
  const isGone = one.state === 'released'
  const actionLabels = [
    one.revoked ? 'liftRevocation' : 'revoke',
    'extend',
    'unblock',
    'raiseEmergency',
  ] as const
  return (
    <>
      <PageHead title={one.alias} aside={<span class="code">{one.id}</span>}>
        <a class="button quiet" href={to('desk/installations')}>
          {words.back}
        </a>
        <a class="button" href={to('desk/emergencies', { id })}>
          {texts.emergencies.issue}
        </a>
      </PageHead>
      <div class="stack">
        {one.revoked && (
          <Notice tone="bad" title={desk.revokedOn(format.exact(one.revoked.atMs))}>
            <p>{one.revoked.reason}</p>
          </Notice>
        )}
        <MissedNotice one={one} />
        {one.held && (
          <Notice
            tone="warn"
            title={desk.heldTitle(format.number(one.held.units), format.calendarDay(one.held.until))}
            action={
              <button
                class="button small"
                type="button"
                disabled={!isSupervisor}
                onClick={() => setAction('confirmLoss')}
              >
                {desk.actionLabels.confirmLoss.name}
              </button>
            }
          >
            <p>{desk.heldHint}</p>
          </Notice>
        )}
        {one.state === 'duplicate' && one.rivals && (
          <RivalsPanel
            rivals={one.rivals}
            foot={isSupervisor ? desk.duplicateFoot : texts.onlySupervisor}
            mayChoose={isSupervisor}
            onKeep={(rival) => setKept({ ...rival, seen: one.revision })}
          />
        )}
        <div class="cols-2">
          <Panel title={words.about}>
            <div class="panel-body">
              <Pairs
                pairs={[
                  [
                    texts.today.customer,
                    <a href={to('desk/customers', { id: one.customer })}>{one.customerName}</a>,
                  ],
                  [words.state, <StateBadge state={one.state} />],
                  [words.type, texts.types[one.type]],
                  [
                    words.contract,
                    `${one.contract}, ${texts.header.until(format.calendarDay(one.contractUntil))}`,
                  ],
                  [words.units, unitsText(one, format)],
                  [words.emergency, words.left(one.emergency.left)],
                ]}
              />
            </div>
          </Panel>
          <Panel title={words.authorization} foot={isSupervisor ? undefined : texts.onlySupervisor}>
            <div class="panel-body stack">
              <Pairs
                pairs={[
                  [words.cluster, one.cluster ?? words.noCluster],
                  [words.version, one.version],
                  [words.lastRefresh, one.lastRefreshMs ? format.exact(one.lastRefreshMs) : words.never],
                  [words.validUntil, one.validUntil && format.calendarDay(one.validUntil)],
                  [words.serial, one.serial],
                  [
                    words.lastRefusal,
                    one.lastRefusal &&
                      `${format.moment(one.lastRefusal.atMs, nowMs())}: ${texts.clusterRefusals[one.lastRefusal.type] ?? one.lastRefusal.type}`,
                  ],
                ]}
              />
              <div class="actions">
                {actionLabels.map((name) => (
                  <button
                    key={name}
                    class="button"
                    type="button"
                    disabled={!isSupervisor || isGone}
                    onClick={() => setAction(name)}
                  >
                    {desk.actionLabels[name].name}
                  </button>
                ))}
              </div>
            </div>
          </Panel>
        </div>
        <LentPanel one={one} />
        <HistoryPanel history={one.history} />
      </div>
      {action && (
        <ActionDialog
          one={one}
          action={action}
          onGiven={setGiven}
          onCode={setCode}
          onClose={() => setAction(undefined)}
        />
      )}
      {kept && (
        <AskDialog
          title={words.resolveTitle(kept.cluster)}
          will={[
            { tone: 'bad', text: words.resolveOther },
            { tone: 'ok', text: words.resolveKept(kept.cluster) },
          ]}
          fields={[{ name: 'reason', label: texts.emergency.reason, kind: 'area' }]}
          action={words.keepThis}
          onAction={async ({ reason = '' }) => {
            const keep = { keep: kept.rival, reason: reason.replaceAll(/\s*\n\s*/g, ' ') }
            await act('settleDuplicate', { installation: id, seen: kept.seen, ...keep })
            setKept(undefined)
            refresh()
            toast(words.resolved)
          }}
          onClose={() => setKept(undefined)}
        />
      )}
      {given && (
        <KeyGiven
          given={given}
          title={desk.extended(given.validUntil ? format.calendarDay(given.validUntil) : '')}
          steps={desk.extendSteps(given.fileName)}
          onClose={() => setGiven(undefined)}
        />
      )}
      {code && (
        <Dialog title={desk.unblocked} back={texts.newId.kept} onClose={() => setCode(undefined)}>
          <CopyField label={texts.newId.command} text={`tranca activate ${id} --code ${code.code}`} />
          <Notice tone="warn" title={texts.newId.once}>
            <p>{texts.newId.until(format.exact(code.codeUntilMs))}</p>
          </Notice>
        </Dialog>
      )}
    </>
  )
}

function ActionDialog({
  one: latest,
  action,
  onGiven,
  onCode,
  onClose,
}: {
  one: RouteAnswer<'deskInstallation'>
  action: Action
  onGiven: (given: KeyDownload) => void
  onCode: (code: RouteAnswer<'unblock'>) => void
  onClose: () => void
}) {
  const { texts, format, refresh } = usePortal()
  const words = texts.deskInstallations.actionLabels[action]
  // The dialog keeps the installation as it was when it opened, because its action must name the revision shown.
  const [one] = useState(latest)
  const { id: installation, revision: seen } = one
  return (
    <AskDialog
      title={words.title(one.alias, one.customerName)}
      sub={sizeText(one, { texts, format })}
      will={words.will.map(([tone, text]) => ({ tone, text }))}
      fields={[
        ...(action === 'extend'
          ? [
              {
                name: 'validUntil',
                label: texts.installations.validUntil,
                kind: 'date' as const,
                value: one.validUntil ?? '',
              },
            ]
          : []),
        { name: 'reason', label: texts.emergency.reason, kind: 'area' },
      ]}
      action={words.name}
      danger={action === 'revoke'}
      onAction={async ({ reason: typed = '', validUntil = '' }) => {
        const reason = typed.replaceAll(/\s*\n\s*/g, ' ')
        if (action === 'extend') onGiven(await act('extend', { installation, validUntil, reason, seen }))
        else if (action === 'unblock') onCode(await act('unblock', { installation, reason, seen }))
        else await act(action, { installation, reason, seen })
        onClose()
        refresh()
        toast(words.done)
      }}
      onClose={onClose}
    />
  )
}
