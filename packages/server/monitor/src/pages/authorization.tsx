import type { ResultOf } from '@tranca/client'
import { Dialog, Empty, Notice, Pairs, Panel, Rows, TextField, toast, useAnswer, useLive } from '@tranca/web'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { PreviewAnswer } from '../server/preview.ts'
import { ActivateDialog } from './activate.tsx'
import { AttentionList } from './attention.tsx'
import { chosenText } from './chosen-text.ts'
import { useMonitor } from './context.ts'
import { changesOf } from './key-changes.ts'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import type { PageProps } from './page-props.ts'
import { RefreshButton } from './refresh.tsx'
import { UndistributedNotice } from './undistributed.tsx'
import { UpcomingKeys } from './upcoming-keys.tsx'

type Changes = ResultOf<'key.install'>

/** Findings about why the key is not renewed, and about days without a key. */
const FAILURES: readonly string[] = ['vendorRefuses', 'vendorKeyUnknown', 'validationFails', 'licenseGap']

/** The license key in force, those before it, and the place to install the next one. */
export function AuthorizationPage({ query }: PageProps) {
  const { texts, format, server, me, now } = useMonitor()
  const {
    value: shown,
    trouble,
    reload: reloadKey,
  } = useAnswer<ResultOf<'key.show'>>(server, '/v1/ops/key.show')
  const { value: past, reload } = useAnswer<ResultOf<'key.history'>>(server, '/v1/ops/key.history')
  const { value: identity, reload: reloadIdentity } = useAnswer<ResultOf<'activation.get'>>(
    server,
    '/v1/ops/activation.get',
  )
  const { nowMs } = useLive()
  const [isActivating, setActivating] = useState(query.has('activate') && me.role === 'admin')
  const [file, setFile] = useState<string>()
  const [isEmergency, setEmergency] = useState(false)
  const input = useRef<HTMLInputElement>(null)
  const [isOver, setOver] = useState(false)
  const words = texts.authorization
  const isAdmin = me.role === 'admin'
  const take = async (files: FileList | null | undefined) => {
    const [first] = files ?? []
    if (first !== undefined) setFile(await chosenText(first, format.language))
    if (input.current) input.current.value = ''
  }
  // The whole page accepts a dropped file. Otherwise the browser would open a file that misses the drop area.
  useEffect(() => {
    const over = (event: DragEvent) => {
      event.preventDefault()
      setOver(isAdmin)
    }
    const leave = () => setOver(false)
    const drop = (event: DragEvent) => {
      event.preventDefault()
      setOver(false)
      if (isAdmin) void take(event.dataTransfer?.files)
    }
    addEventListener('dragover', over)
    addEventListener('dragleave', leave)
    addEventListener('drop', drop)
    return () => {
      removeEventListener('dragover', over)
      removeEventListener('dragleave', leave)
      removeEventListener('drop', drop)
    }
  }, [isAdmin])
  const reloadAll = () => {
    reload()
    reloadKey()
    reloadIdentity()
  }
  // The page reloads its data when the key changes, for example after the refresh button has fetched one.
  useEffect(reloadAll, [now?.validity?.serial, now?.validity?.upcoming?.length])
  const validity = shown?.validity
  const isNew = validity?.serial === 0
  const failures = now?.cards.filter(({ finding: { code } }) => FAILURES.includes(code)) ?? []
  return (
    <>
      <PageHead title={texts.pages.authorization}>
        <button
          class={`button ${isNew ? 'main' : ''}`}
          type="button"
          disabled={!isAdmin}
          title={isAdmin ? undefined : texts.notAllowed}
          onClick={() => setActivating(true)}
        >
          {texts.activate.button}
        </button>
        <button
          class="button"
          type="button"
          disabled={!isAdmin}
          title={isAdmin ? undefined : texts.notAllowed}
          onClick={() => input.current?.click()}
        >
          {words.install}
        </button>
        <button
          class="button"
          type="button"
          disabled={!isAdmin}
          title={isAdmin ? undefined : texts.notAllowed}
          onClick={() => setEmergency(true)}
        >
          {words.emergency}
        </button>
        <RefreshButton look="only-narrow" />
        <input
          ref={input}
          type="file"
          hidden
          aria-label={words.install}
          onChange={(event) => void take(event.currentTarget.files)}
        />
      </PageHead>
      {shown === undefined && <Loading trouble={trouble} />}
      <div class={`stack ${isOver ? 'drop' : ''}`}>
        {failures.length > 0 && <AttentionList cards={failures} />}
        {now?.validity?.undistributed && <UndistributedNotice undistributed={now.validity.undistributed} />}
        <div class="cols-2">
          <Panel title={words.current} foot={isAdmin ? words.drop : undefined}>
            {validity && validity.serial === 0 ? (
              <Empty title={texts.overview.noKey}>{words.noKeyHint}</Empty>
            ) : (
              validity && (
                <div class="panel-body">
                  <Pairs
                    pairs={[
                      [texts.header.customer, validity.customer],
                      [texts.header.installation, <span class="code">{validity.installationId}</span>],
                      [
                        words.mark,
                        identity?.mark && (
                          <>
                            <span class="code">{identity.mark}</span>{' '}
                            <span class="quiet">{words.markHint}</span>
                          </>
                        ),
                      ],
                      [texts.header.serial, String(validity.serial)],
                      [texts.header.firstDay, format.calendarDay(validity.validFrom)],
                      [texts.header.lastDay, format.calendarDay(validity.validUntil)],
                      [
                        texts.header.validation,
                        validity.onlineMs ? format.moment(validity.onlineMs, nowMs()) : texts.header.never,
                      ],
                    ]}
                  />
                </div>
              )
            )}
          </Panel>
          {validity && (
            <Panel title={texts.header.emergencies} foot={words.emergencyFoot}>
              <div class="panel-body">
                <Pairs
                  pairs={[
                    [words.emergencyUsed, texts.header.emergenciesOf(validity.emergencies.length)],
                    [
                      words.emergencyDays,
                      validity.emergencies.map((day) => format.calendarDay(day)).join('; '),
                    ],
                  ]}
                />
              </div>
            </Panel>
          )}
        </div>
        {validity?.upcoming && <UpcomingKeys upcoming={validity.upcoming} />}
        {past && past.keys.length > 0 && (
          <Panel title={words.past}>
            <Rows
              label={words.changes}
              columns={[
                { title: words.installed },
                { title: words.kind },
                { title: texts.header.serial, look: 'num' },
                { title: words.valid, look: 'half' },
                { title: words.changes, look: 'wrap line' },
              ]}
              rows={past.keys
                .toReversed()
                .map(({ kind, serial, installedMs, validFrom, validUntil, ...changes }) => ({
                  key: `${kind} ${serial} ${installedMs}`,
                  cells: [
                    format.moment(installedMs, nowMs()),
                    words.kinds[kind],
                    String(serial),
                    words.days(format.calendarDay(validFrom), format.calendarDay(validUntil)),
                    changesOf(changes, words)
                      .map(({ text }) => text)
                      .join('; '),
                  ],
                }))}
            />
          </Panel>
        )}
      </div>
      {isActivating && (
        <ActivateDialog
          replaces={validity?.installationId ?? ''}
          onClose={() => {
            setActivating(false)
            reloadAll()
          }}
        />
      )}
      {isEmergency && (
        <EmergencyDialog
          onClose={() => setEmergency(false)}
          onDone={() => {
            setEmergency(false)
            reloadAll()
          }}
        />
      )}
      {file !== undefined && (
        <InstallDialog
          // Another file may be dropped while the dialog is open: it shows what that one would change.
          key={file}
          file={file}
          onClose={() => setFile(undefined)}
          onDone={() => {
            setFile(undefined)
            reloadAll()
          }}
        />
      )}
    </>
  )
}

/** The dialog that gets an emergency key from the vendor's service. The key is valid only today. */
function EmergencyDialog({ onClose, onDone }: { onClose: () => void; onDone: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.authorization
  const [reason, setReason] = useState('')
  const [isMissing, setMissing] = useState(false)
  const fetchKey = async () => {
    setMissing(reason.trim() === '')
    if (reason.trim() === '') return
    const body = { reason: reason.trim() }
    const { serial } = await server.ask<ResultOf<'activation.emergency'>>('/v1/ops/activation.emergency', {
      method: 'POST',
      body,
    })
    onDone()
    toast(words.done(serial))
  }
  return (
    <Dialog
      title={words.emergencyTitle}
      will={[
        { tone: 'info', text: words.emergencyWill },
        { tone: 'info', text: words.emergencyNeeds },
      ]}
      back={texts.cancel}
      action={words.emergencyAction}
      onAction={fetchKey}
      onClose={onClose}
    >
      <TextField
        label={words.emergencyReason}
        value={reason}
        maxLength={250}
        error={isMissing && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}

/** The dialog that shows what a license key would change, and then installs it. */
function InstallDialog({ file, onClose, onDone }: { file: string; onClose: () => void; onDone: () => void }) {
  const { texts, format, server } = useMonitor()
  const words = texts.authorization
  const [{ key: changes, replaces: seen, lines }, setPreview] = useState<PreviewAnswer>({ lines: [] })
  const [trouble, setTrouble] = useState('')
  const isAsked = useRef(false)
  const install = () => server.ask<Changes>('/v1/ops/key.install', { method: 'POST', body: { file, seen } })
  if (!isAsked.current) {
    isAsked.current = true
    server
      .ask<PreviewAnswer>('/v1/monitor/preview', { method: 'POST', body: { file } })
      .then(setPreview, (error: Error) => setTrouble(error.message))
  }
  return (
    <Dialog
      title={changes ? words.installTitle(words.kinds[changes.kind], changes.serial) : words.install}
      sub={
        changes?.startsOn
          ? words.waits(changes.serial, format.calendarDay(changes.startsOn))
          : changes && words.stateAfter(texts.states[changes.validity] ?? changes.validity)
      }
      will={changes && [...lines, ...changesOf(changes, words)]}
      back={changes ? words.keep : texts.close}
      action={changes && words.install}
      onAction={async () => {
        const { serial, startsOn } = await install()
        onDone()
        toast(startsOn ? words.waits(serial, format.calendarDay(startsOn)) : words.done(serial))
      }}
      onClose={onClose}
    >
      {trouble !== '' && (
        <Notice tone="bad" title={words.refused}>
          <p>{trouble}</p>
        </Notice>
      )}
    </Dialog>
  )
}
