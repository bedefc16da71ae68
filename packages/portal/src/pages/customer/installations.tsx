import { type Consequence, Empty, Notice, Pairs, Panel, Rows, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Installation, InstallationType, NewInstallation, RouteAnswer } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, read, to, usePortal } from '../context.ts'
import { saveFile } from '../files.ts'
import { HistoryPanel } from '../history.tsx'
import { sizeText, unitsText } from '../installation-text.ts'
import { LentPanel } from '../lent-panel.tsx'
import { MissedNotice } from '../missed-notice.tsx'
import { NewIdDialog } from '../new-id.tsx'
import { PageHead } from '../page-head.tsx'
import type { PageProps } from '../page-props.ts'
import { RivalsPanel } from '../rivals-panel.tsx'
import { StateBadge } from '../states.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { KeyNotices } from './key-notices.tsx'

export function InstallationsPage({ query }: PageProps) {
  const id = query.get('id')
  return id === null ? <All /> : <One key={id} id={id} />
}

const types: readonly InstallationType[] = ['production', 'shared', 'homologation', 'development']

function All() {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.installations
  const { value, trouble } = useRead('installations', {})
  const [isAsking, setAsking] = useState(false)
  const [made, setMade] = useState<NewInstallation>()
  const isAdministrator = me.company?.role === 'administrator'
  const shown = value?.installations ?? []
  const create = (
    <button
      class="button main"
      type="button"
      disabled={!isAdministrator || !me.company?.hasContract}
      onClick={() => setAsking(true)}
    >
      {words.create}
    </button>
  )
  return (
    <>
      <PageHead title={texts.pages.installations}>{create}</PageHead>
      <KeyNotices />
      <Trouble error={trouble} />
      {value && (
        <Panel title={words.all} foot={isAdministrator ? words.foot : words.onlyAdministrator}>
          {shown.length === 0 ? (
            <Empty title={words.none}>{words.noneHint}</Empty>
          ) : (
            <Rows
              label={words.all}
              columns={[
                { title: words.name },
                { title: words.state, look: 'corner' },
                { title: words.cluster, look: 'half' },
                { title: words.lastRefresh, look: 'half' },
                { title: words.validUntil, look: 'num' },
                { title: words.units, look: 'wrap line' },
                { title: words.emergency, look: 'num low' },
              ]}
              rows={shown.map((one) => ({
                key: one.id,
                look: `two ${one.state === 'released' ? 'quiet' : ''}`,
                cells: [
                  <Two
                    first={<a href={to('installations', { id: one.id })}>{one.alias}</a>}
                    second={
                      <>
                        {texts.types[one.type]} · <span class="code">{one.id}</span>
                      </>
                    }
                  />,
                  <StateBadge state={one.state} />,
                  <Two first={one.cluster ?? words.noCluster} second={one.version} />,
                  one.lastRefreshMs === undefined ? words.never : format.moment(one.lastRefreshMs, nowMs()),
                  one.validUntil && format.columnDay(one.validUntil),
                  unitsText(one, format, 3),
                  words.left(one.emergency.left),
                ],
              }))}
            />
          )}
        </Panel>
      )}
      {isAsking && <CreateDialog onMade={setMade} onClose={() => setAsking(false)} />}
      {made && (
        <NewIdDialog
          made={made}
          onClose={() => {
            setMade(undefined)
            refresh()
          }}
        />
      )}
    </>
  )
}

function CreateDialog({ onMade, onClose }: { onMade: (made: NewInstallation) => void; onClose: () => void }) {
  const { texts } = usePortal()
  const words = texts.installations
  const { value, trouble } = useRead('licenses', {})
  if (value === undefined) return trouble === undefined ? null : <Trouble error={trouble} />
  const isFirst = value.rows.every(({ distributed }) => distributed === 0)
  const hasFree = value.contracts.length > 1 || value.rows.some(({ free }) => free > 0)
  const takes = [
    ['free', isFirst && value.contracts.length === 1 ? words.takes.all : words.takes.free],
    ['none', words.takes.none],
  ] as const
  return (
    <AskDialog
      title={words.createTitle}
      fields={[
        { name: 'alias', label: words.name, hint: words.nameHint, sizeMax: 60 },
        {
          name: 'type',
          label: words.type,
          hint: words.typeHint,
          options: types.map((type) => [type, texts.types[type]]),
        },
        ...(value.contracts.length > 1
          ? [
              {
                name: 'contract',
                label: words.contract,
                value: value.contract.contract,
                options: value.contracts.map(
                  ({ contract, company }) => [contract, `${contract}, ${company}`] as const,
                ),
              },
            ]
          : []),
        ...(hasFree
          ? [
              {
                name: 'takes',
                label: words.units,
                hint: words.takesHint,
                value: isFirst ? 'free' : 'none',
                options: takes,
              },
            ]
          : []),
      ]}
      action={words.createAction}
      onAction={async ({ alias = '', type, contract = value.contract.contract, takes }) => {
        onMade(
          await act('createInstallation', {
            alias,
            type: type as InstallationType,
            contract,
            takesWholeContract: takes === 'free',
          }),
        )
        onClose()
      }}
      onClose={onClose}
    />
  )
}

type Action =
  'rename' | 'move' | 'release' | 'code' | 'forget' | { readonly keep: string; readonly cluster: string }

function One({ id }: { id: string }) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.installations
  const { value: one, trouble } = useRead('installation', { installation: id })
  const [action, setAction] = useState<Action>()
  const [made, setMade] = useState<NewInstallation>()
  const [failure, setFailure] = useState<unknown>()
  const isAdministrator = me.company?.role === 'administrator'
  const isTechnical = isAdministrator || me.company?.role === 'technical'
  const download = async () => {
    try {
      const { fileName, text } = await read('authorization', { installation: id })
      saveFile(fileName, text)
      refresh()
    } catch (error) {
      setFailure(error)
    }
  }
  if (one === undefined) {
    return (
      <>
        <PageHead title={texts.pages.installations} />
        <Trouble error={trouble} />
      </>
    )
  }
  const isGone = one.state === 'released'
  return (
    <>
      <PageHead title={one.alias} aside={<span class="code">{one.id}</span>}>
        <a class="button quiet" href={to('installations')}>
          {words.back}
        </a>
        {one.state === 'created' ? (
          <button class="button main" type="button" disabled={!isTechnical} onClick={() => setAction('code')}>
            {words.newCode}
          </button>
        ) : (
          <button
            class="button"
            type="button"
            disabled={!isTechnical || isGone || one.state === 'revoked'}
            onClick={() => void download()}
          >
            {words.download}
          </button>
        )}
      </PageHead>
      <Trouble error={failure} />
      <KeyNotices only={id} />
      <div class="stack">
        {one.held && (
          <Notice
            tone="warn"
            title={words.heldTitle(format.number(one.held.units), format.calendarDay(one.held.until))}
          >
            <p>{words.heldHint}</p>
          </Notice>
        )}
        <MissedNotice one={one} />
        <Advice one={one} />
        {one.state === 'duplicate' && one.rivals && (
          <RivalsPanel
            rivals={one.rivals}
            foot={isAdministrator ? words.duplicateFoot : words.onlyAdministrator}
            mayChoose={isAdministrator}
            onKeep={({ rival, cluster, mark }) => setAction({ keep: rival, cluster: `${cluster}, ${mark}` })}
          />
        )}
        <div class="cols-2">
          <Panel title={words.about} foot={isAdministrator ? undefined : words.onlyAdministrator}>
            <div class="panel-body stack">
              <Pairs
                pairs={[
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
              <div class="actions">
                {(['rename', 'move', 'release'] as const).map((name) => (
                  <button
                    key={name}
                    class="button"
                    type="button"
                    disabled={!isAdministrator || isGone}
                    onClick={() => setAction(name)}
                  >
                    {words.actionLabels[name]}
                  </button>
                ))}
                <button
                  class="button"
                  type="button"
                  disabled={!isAdministrator || one.lastRefreshMs === undefined}
                  onClick={() => setAction('forget')}
                >
                  {words.forget}
                </button>
              </div>
            </div>
          </Panel>
          <Panel title={words.authorization}>
            <div class="panel-body">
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
            </div>
          </Panel>
        </div>
        <LentPanel one={one} />
        <HistoryPanel history={one.history} />
      </div>
      {action !== undefined && (
        <ActionDialog one={one} action={action} onMade={setMade} onClose={() => setAction(undefined)} />
      )}
      {made && <NewIdDialog made={made} onClose={() => setMade(undefined)} />}
    </>
  )
}

/** Tells the customer what to do in the installation's current state. */
function Advice({ one }: { one: Installation }) {
  const { texts, format, me } = usePortal()
  const advice = texts.installations.advice[one.state]
  if (advice === undefined) return null
  const { revoked, validUntil = '', contract, contractUntil } = one
  // A refresh cannot help if the authorization already lasts until the end of the contract.
  if (['contingency', 'expired'].includes(one.state) && validUntil >= contractUntil) {
    if (me.contractEnds?.some((end) => end.contract === contract)) return null
    const words = texts.contractEnd
    const sentence = one.state === 'expired' ? words.ended : words.ends
    return (
      <Notice tone="bad" title={sentence(contract, format.calendarDay(contractUntil))}>
        <p>{words.hint}</p>
      </Notice>
    )
  }
  const [title, text] = advice(format.calendarDay(validUntil), revoked?.reason ?? '')
  const tone = ['created', 'released'].includes(one.state)
    ? 'info'
    : ['late', 'contingency'].includes(one.state)
      ? 'warn'
      : 'bad'
  return (
    <Notice
      tone={tone}
      title={title}
      action={
        one.state === 'released' ? undefined : (
          <a class="button small" href={to('activation', { id: one.id })}>
            {texts.pages.activation}
          </a>
        )
      }
    >
      <p>{text}</p>
    </Notice>
  )
}

/** Returns the sentences about what happens to the units if the id is given up without its cluster. */
function useLossWords({ loss: { left, held }, units }: RouteAnswer<'installation'>): readonly Consequence[] {
  const { texts, format } = usePortal()
  const words = texts.installations
  if (held === undefined) return units === 0 ? [] : [{ tone: 'ok', text: words.releaseFrees(units) }]
  return [
    left > 0
      ? { tone: 'warn', text: words.lossNow(left) }
      : { tone: 'bad', text: words.lossLater(format.number(held.units), format.calendarDay(held.until)) },
    { tone: 'info', text: words.lossBetter },
  ]
}

function ActionDialog({
  one: latest,
  action,
  onMade,
  onClose,
}: {
  one: RouteAnswer<'installation'>
  action: Action
  onMade: (made: NewInstallation) => void
  onClose: () => void
}) {
  const { texts, format, refresh } = usePortal()
  const words = texts.installations
  // The dialog keeps the installation as it was when it opened, because its action must name the revision shown.
  const [one] = useState(latest)
  const installation = one.id
  const shown = { installation, seen: one.revision }
  const size = sizeText(one, { texts, format })
  const loss = useLossWords(one)
  const done = (title: string) => {
    onClose()
    refresh()
    toast(title)
  }
  const renew = (made: NewInstallation) => {
    onClose()
    refresh()
    onMade(made)
  }
  if (action === 'rename') {
    return (
      <AskDialog
        title={words.renameTitle(one.alias)}
        fields={[{ name: 'alias', label: words.name, value: one.alias, sizeMax: 60 }]}
        action={words.actionLabels.rename}
        onAction={async ({ alias = '' }, { alias: seen = '' }) => {
          await act('renameInstallation', { installation, alias, seen })
          done(words.renamed(alias))
        }}
        onClose={onClose}
      />
    )
  }
  if (action === 'code') {
    return (
      <AskDialog
        title={words.newCodeTitle(one.alias)}
        will={[{ tone: 'info', text: words.newCodeWill }]}
        action={words.newCode}
        onAction={async () => renew(await act('newCode', shown))}
        onClose={onClose}
      />
    )
  }
  if (action === 'move') {
    return (
      <AskDialog
        title={words.moveTitle(one.alias)}
        sub={size}
        will={[
          { tone: 'bad', text: words.moveBlocks(one.id) },
          { tone: 'ok', text: words.moveKeeps },
          ...(one.loss.held ? loss : []),
          { tone: 'info', text: words.moveNotNeeded },
        ]}
        back={words.keep}
        action={words.actionLabels.move}
        danger
        onAction={async () => renew(await act('moveInstallation', shown))}
        onClose={onClose}
      />
    )
  }
  if (action === 'forget') {
    return (
      <AskDialog
        title={words.forgetTitle(one.alias)}
        will={[
          { tone: 'bad', text: words.forgetGone(one.usageDays) },
          { tone: 'info', text: words.forgetStays },
        ]}
        back={words.keep}
        action={words.forget}
        danger
        onAction={async () => {
          await act('deleteUsage', { installation, seen: one.usageDays })
          done(words.forgotten)
        }}
        onClose={onClose}
      />
    )
  }
  if (action === 'release') {
    return (
      <AskDialog
        title={words.releaseTitle(one.alias)}
        sub={size}
        will={[{ tone: 'bad', text: words.releaseEnds(one.cluster ?? words.noCluster) }, ...loss]}
        back={words.keep}
        action={words.actionLabels.release}
        danger
        onAction={async () => {
          await act('releaseInstallation', shown)
          done(words.released(one.alias))
        }}
        onClose={onClose}
      />
    )
  }
  return (
    <AskDialog
      title={words.resolveTitle(action.cluster)}
      will={[
        { tone: 'bad', text: words.resolveOther },
        { tone: 'ok', text: words.resolveKept(action.cluster) },
      ]}
      action={words.keepThis}
      onAction={async () => {
        await act('resolveDuplicate', { ...shown, keep: action.keep })
        done(words.resolved)
      }}
      onClose={onClose}
    />
  )
}
