import { limits as wireLimits } from '@tranca/protocol/limits'
import { type Consequence, Dialog, Notice, SelectField, TextField, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Connection } from '../server/lists/connections.ts'
import type { Sharers } from '../server/sharers.ts'
import { useMonitor } from './context.ts'
import { AfterRelease } from './freed-unit.tsx'
import { useOnce } from './use-once.ts'

const minuteMs = 60_000
const coolDowns = [0, 5, 10, 30, 60]

/** The dialog that shows who would be affected, and then takes a license unit back. */
export function ReleaseDialog({
  connection,
  reason: suggested = '',
  onClose,
}: {
  connection: Connection
  reason?: string
  onClose: () => void
}) {
  const { me, texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.connections
  const { grant, product, unit, name, sinceMs } = connection
  const user = connection.userName ?? (connection.user || connection.owner)
  const { value: sharers, trouble } = useOnce<Sharers>(`/v1/monitor/sharers?grant=${grant}`)
  const count = sharers?.seen.grants ?? 1
  const [reason, setReason] = useState(suggested)
  const [isMissing, setMissing] = useState(false)
  const [minutes, setMinutes] = useState(10)
  const placeOf = (one: Connection) => {
    const other = one.user === connection.user ? '' : (one.userName ?? (one.user || one.owner))
    return [other, one.featureName || name, one.client].filter(Boolean).join(', ')
  }
  const shown = sharers?.shown ?? []
  const places = [
    ...new Set(shown.map(placeOf)),
    ...(count > shown.length ? [texts.locks.others(count - shown.length)] : []),
  ]
  const will: Consequence[] = [
    count > 1
      ? {
          tone: 'bad',
          text: (
            <>
              <b>{words.together(count)}</b>
              {words.togetherWhy} {places.join('; ')}
            </>
          ),
        }
      : { tone: 'warn', text: connection.isSeat ? words.seatEnds : words.alone },
    { tone: 'info', text: <AfterRelease together={shown.length > 0 ? shown : [connection]} /> },
  ]
  if (me.namespaces) will.push({ tone: 'warn', text: words.mayStayInUse })
  const release = async () => {
    if (reason.trim() === '') {
      setMissing(true)
      return
    }
    const body = {
      op: 'license.forceRelease',
      grant,
      coolDownMs: minutes * minuteMs,
      reason: reason.trim(),
      seen: sharers?.seen,
    }
    const { ended, staysInUse } = await server.ask<{ ended: number; staysInUse?: boolean }>(
      '/v1/monitor/command',
      {
        method: 'POST',
        body,
      },
    )
    onClose()
    toast(staysInUse ? words.staysInUse : words.released(user), words.ended(ended))
  }
  return (
    <Dialog
      title={words.releaseTitle(user)}
      sub={words.releaseSub(`${name} (${words.unit(product, unit)})`, format.moment(sinceMs, nowMs()))}
      will={will}
      back={words.keep}
      action={connection.isSeat && count === 1 ? words.release : words.action(count)}
      danger
      disabled={sharers === undefined}
      onAction={release}
      onClose={onClose}
    >
      <TextField
        label={words.reason}
        value={reason}
        maxLength={wireLimits.reasonLengthMax}
        error={isMissing && reason.trim() === '' ? words.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
      <SelectField
        label={words.coolDown}
        hint={words.coolDownHint}
        value={String(minutes)}
        onChange={(event) => setMinutes(Number(event.currentTarget.value))}
      >
        {coolDowns.map((one) => (
          <option key={one} value={String(one)}>
            {one === 0 ? words.coolDowns.none : words.coolDowns.minutes(one)}
          </option>
        ))}
      </SelectField>
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
    </Dialog>
  )
}
