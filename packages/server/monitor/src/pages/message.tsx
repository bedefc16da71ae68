import { AreaField, Dialog, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Connection } from '../server/lists/connections.ts'
import { useMonitor } from './context.ts'

/** The dialog that sends a message to a user. The application that holds the user's license shows it. */
export function MessageDialog({ connection, onClose }: { connection: Connection; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.connections
  const { grant, client } = connection
  const user = connection.userName ?? (connection.user || connection.owner)
  const [text, setText] = useState('')
  const [isMissing, setMissing] = useState(false)
  const send = async () => {
    setMissing(text.trim() === '')
    if (text.trim() === '') return
    const body = { op: 'license.message', grant, text: text.trim() }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(words.messageSent(user))
  }
  return (
    <Dialog
      title={words.messageTitle(user)}
      will={[{ tone: 'info', text: words.messageWill(client) }]}
      back={texts.cancel}
      action={words.messageSend}
      onAction={send}
      onClose={onClose}
    >
      <AreaField
        label={words.message}
        value={text}
        maxLength={500}
        error={isMissing && text.trim() === '' ? words.messageMissing : undefined}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </Dialog>
  )
}
