import { wireLimits } from '@tranca/client/contract'
import { Dialog, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Unsent } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'
import { useOwner } from '../numbering-actions.tsx'
import { RoleButton } from './role-button.tsx'

const { reasonLengthMin, reasonLengthMax } = wireLimits

/** A button that makes a gap of the confirmed numbers of rejected or unanswered invoices, so that they can be declared. */
export function GiveUp({ unsent, onDone }: { unsent: Unsent; onDone: () => void }) {
  const { texts, format, server } = useMonitor()
  const { numbering } = texts
  const words = texts.numbers.unsent
  const owner = useOwner()
  const [isOpen, setOpen] = useState(false)
  const [reason, setReason] = useState(words.usualReason)
  const { from, to } = unsent
  const numbers = from === to ? from : numbering.range(from, to)
  const act = async () => {
    const { count } = await server.ask<{ count: number }>('/v1/monitor/command', {
      method: 'POST',
      body: { op: 'sequence.declareLost', ...unsent, owner, reason: reason.trim() },
    })
    setOpen(false)
    toast(numbering.declared(format.number(count)))
    onDone()
  }
  return (
    <>
      <RoleButton needs="admin" of={numbers} onClick={() => setOpen(true)}>
        {numbering.declare}
      </RoleButton>
      {isOpen && (
        <Dialog
          title={words.title(numbers)}
          sub={counterName(unsent, numbering)}
          will={[
            { tone: 'warn', text: words.check },
            { tone: 'info', text: words.will },
          ]}
          back={numbering.keep}
          action={numbering.declare}
          danger
          disabled={reason.trim().length < reasonLengthMin}
          onAction={act}
          onClose={() => setOpen(false)}
        >
          <TextField
            label={numbering.reason}
            hint={numbering.reasonHint(reasonLengthMin, reasonLengthMax)}
            value={reason}
            maxLength={reasonLengthMax}
            onInput={(event) => setReason(event.currentTarget.value)}
          />
        </Dialog>
      )}
    </>
  )
}
