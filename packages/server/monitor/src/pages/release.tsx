import { limits as wireLimits } from '@tranca/protocol/limits'
import { type Consequence, Dialog, type Page, SelectField, TextField, toast, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { Connection } from '../server/lists/connections.ts'
import { useMonitor } from './context.ts'
import { AfterRelease } from './freed-unit.tsx'

const minuteMs = 60_000
const coolDowns = [0, 5, 10, 30, 60]

/** Takes a unit back, after it said who is affected. */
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
  const { grant, product, unit, installation, name, sinceMs } = connection
  const user = connection.userName ?? (connection.user || connection.owner)
  const [together, setTogether] = useState<readonly Connection[]>([connection])
  const [reason, setReason] = useState(suggested)
  const [isMissing, setMissing] = useState(false)
  const [minutes, setMinutes] = useState(10)
  useEffect(() => {
    const asked = new URLSearchParams({ productId: String(product), size: '200', user: connection.user })
    server.ask<Page<Connection>>(`/v1/monitor/connections?${asked}`).then(
      ({ rows }) => {
        const same = rows.filter((row) => row.unit === unit && row.installation === installation && unit > 0)
        setTogether(same.length > 0 ? same : [connection])
      },
      () => undefined,
    )
  }, [server, connection, product, unit, installation])
  const places = [...new Set(together.map(({ featureName, client }) => `${featureName || name}, ${client}`))]
  const will: Consequence[] = [
    together.length > 1
      ? {
          tone: 'bad',
          text: (
            <>
              <b>{words.together(together.length)}</b>
              {words.togetherWhy} {places.join('; ')}
            </>
          ),
        }
      : { tone: 'warn', text: connection.isSeat ? words.seatEnds : words.alone },
    { tone: 'info', text: <AfterRelease together={together} /> },
  ]
  if (me.namespaces) will.push({ tone: 'warn', text: words.mayStayInUse })
  const release = async () => {
    if (reason.trim() === '') {
      setMissing(true)
      return
    }
    const body = { op: 'license.forceRelease', grant, coolDownMs: minutes * minuteMs, reason: reason.trim() }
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
      action={connection.isSeat && together.length === 1 ? words.release : words.action(together.length)}
      danger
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
    </Dialog>
  )
}
