import type { ResultOf } from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol/limits'
import { Dialog, Notice, SelectField, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Holding } from '../server/names.ts'
import { useMonitor } from './context.ts'
import { useOnce } from './use-once.ts'

/** Takes a lock, a code or permits away from the holders that it names, and from nobody else. */
export function TakeAwayDialog({ holding, onClose }: { holding: Holding; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.locks
  const { kind, namespace, name, queued } = holding
  // The holders of a semaphore are fetched separately, because its row in the list lacks them.
  const { value: semaphore, trouble } = useOnce<ResultOf<'semaphore.get'>>(
    kind === 'semaphore' ? `/v1/ops/semaphore.get?${new URLSearchParams({ namespace, name })}` : undefined,
  )
  const { holders, holderCount = holders.length } = semaphore ?? holding
  const [chosen, choose] = useState('')
  const [reason, setReason] = useState('')
  const [isMissing, setMissing] = useState(false)
  const act = async () => {
    setMissing(reason.trim() === '')
    if (reason.trim() === '') return
    const shown = holders.map(({ session, owner, token, sinceMs }) => ({ session, owner, token, sinceMs }))
    // Members of the last release ignore `seen`, and know only `session`.
    const all = {
      seen: { holders: shown, holderCount },
      ...(holderCount === 1 && { session: shown[0]!.session }),
    }
    const from = chosen === '' ? all : { token: Number(chosen) }
    const body = { namespace, op: 'holding.forceRelease', kind, name, reason: reason.trim(), ...from }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(words.taken(name))
  }
  const names = holders.map(({ owner, client }) => `${owner}, ${client}`)
  const others = holderCount > holders.length ? [words.others(holderCount - holders.length)] : []
  return (
    <Dialog
      title={words.takeTitle(name)}
      sub={semaphore && holderCount === 0 ? words.takeNobody : [...names, ...others].join('; ')}
      will={[
        { tone: 'bad', text: words.takeWill },
        ...(chosen === ''
          ? [{ tone: 'info', text: queued > 0 ? words.takeNext(queued) : words.takeFree } as const]
          : []),
      ]}
      back={words.keep}
      action={words.take}
      danger
      disabled={holderCount === 0}
      onAction={act}
      onClose={onClose}
    >
      {holderCount > 1 && (
        <SelectField
          label={words.takeFrom}
          value={chosen}
          onChange={(event) => choose(event.currentTarget.value)}
        >
          <option value="">{words.takeAll(holderCount)}</option>
          {holders.map(({ token }, at) => (
            <option key={token} value={token}>
              {names[at]}
            </option>
          ))}
        </SelectField>
      )}
      <TextField
        label={texts.connections.reason}
        value={reason}
        maxLength={wireLimits.reasonLengthMax}
        error={isMissing && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
    </Dialog>
  )
}
