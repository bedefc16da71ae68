import { limits as wireLimits } from '@tranca/protocol/limits'
import { Dialog, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Holding } from '../server/names.ts'
import { useMonitor } from './context.ts'

/** Takes a lock, a code or permits away from whoever has them. */
export function TakeAwayDialog({ holding, onClose }: { holding: Holding; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.locks
  const { kind, namespace, name, holders, holderCount, queued } = holding
  const [reason, setReason] = useState('')
  const [isMissing, setMissing] = useState(false)
  const act = async () => {
    setMissing(reason.trim() === '')
    if (reason.trim() === '') return
    // The name may have gone to somebody else since the dialog opened.
    const seen = holderCount === 1 && { session: holders[0]!.session }
    const body = { namespace, op: 'holding.forceRelease', kind, name, reason: reason.trim(), ...seen }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(words.taken(name))
  }
  return (
    <Dialog
      title={words.takeTitle(name)}
      sub={[
        ...holders.map(({ owner, client }) => `${owner}, ${client}`),
        ...(holderCount > holders.length ? [words.others(holderCount - holders.length)] : []),
      ].join('; ')}
      will={[
        { tone: 'bad', text: words.takeWill },
        { tone: 'info', text: queued > 0 ? words.takeNext(queued) : words.takeFree },
      ]}
      back={words.keep}
      action={words.take}
      danger
      onAction={act}
      onClose={onClose}
    >
      <TextField
        label={texts.connections.reason}
        value={reason}
        maxLength={wireLimits.reasonLengthMax}
        error={isMissing && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}
