import { gapReasonText } from '@tranca/messages/internal'
import { limits as wireLimits } from '@tranca/protocol/limits'
import { Dialog, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Lines, Unsent } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'
import { useOwner } from '../numbering-actions.tsx'
import { RoleButton } from './role-button.tsx'

const { reasonLengthMin, reasonLengthMax } = wireLimits
const USUAL_REASON = 'neverAuthorized'

type OnDone = (confirmation: string) => void

/** One button for all lines of rejected invoices, and one for all lines of unanswered invoices. */
export function GiveUpAll({ lines, onDone }: { lines: Lines['shown']; onDone: OnDone }) {
  const words = useMonitor().texts.numbers.unsent
  const buttons = (['rejected', 'unanswered'] as const).flatMap((kind) => {
    const ranges = lines.flatMap(({ code, unsent }) => (code === kind && unsent ? [unsent] : []))
    return ranges.length > 1
      ? [<GiveUp key={kind} label={words.all[kind]} ranges={ranges} onDone={onDone} />]
      : []
  })
  return buttons.length > 0 ? <div class="actions">{buttons}</div> : null
}

/** A button that makes gaps of the confirmed numbers of rejected or unanswered invoices, so that they can be declared. */
export function GiveUp({
  ranges,
  label,
  onDone,
}: {
  ranges: readonly Unsent[]
  label?: string
  onDone: OnDone
}) {
  const { texts, format, server } = useMonitor()
  const { numbering } = texts
  const words = texts.numbers.unsent
  const owner = useOwner()
  const [isOpen, setOpen] = useState(false)
  const [reason, setReason] = useState('')
  const given = reason.trim() || USUAL_REASON
  const numbersOf = ({ from, to }: Unsent) => (from === to ? from : numbering.range(from, to))
  const nameOf = (unsent: Unsent) => counterName(unsent, numbering)
  const counters = [...new Set(ranges.map(nameOf))].map(
    (name) =>
      `${name}: ${ranges
        .filter((one) => nameOf(one) === name)
        .map(numbersOf)
        .join(', ')}`,
  )
  const only = ranges.length === 1 ? numbersOf(ranges[0]!) : undefined
  const act = async () => {
    let made = 0
    for (const unsent of ranges) {
      const { count } = await server.ask<{ count: number }>('/v1/monitor/command', {
        method: 'POST',
        body: { op: 'sequence.declareLost', ...unsent, owner, reason: given },
      })
      made += count
    }
    setOpen(false)
    onDone(`${numbering.declared(format.number(made))} ${only ? `${counters[0]}.` : ''}`.trim())
  }
  return (
    <>
      <RoleButton needs="admin" {...(only && { of: only })} onClick={() => setOpen(true)}>
        {label ?? numbering.declare}
      </RoleButton>
      {isOpen && (
        <Dialog
          title={only ? words.title(only) : words.titleOfMany}
          sub={only ? nameOf(ranges[0]!) : counters.join('; ')}
          will={[
            { tone: 'warn', text: words.check },
            { tone: 'info', text: words.will },
          ]}
          back={numbering.keep}
          action={numbering.declare}
          danger
          disabled={given.length < reasonLengthMin}
          onAction={act}
          onClose={() => setOpen(false)}
        >
          <TextField
            label={numbering.reason}
            hint={numbering.reasonHint(reasonLengthMin, reasonLengthMax)}
            placeholder={gapReasonText(USUAL_REASON, format.language)}
            value={reason}
            maxLength={reasonLengthMax}
            onInput={(event) => setReason(event.currentTarget.value)}
          />
        </Dialog>
      )}
    </>
  )
}
