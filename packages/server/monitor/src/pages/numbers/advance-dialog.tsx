import { countBetween, successor, valueIn } from '@tranca/protocol/internal/numbers'
import { limits as wireLimits } from '@tranca/protocol/limits'
import { type Consequence, Dialog, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { CounterRow } from '../../api/numbers.ts'
import { useMonitor } from '../context.ts'
import { scopeOf } from '../counter-scope.ts'
import { useOwner } from '../numbering-actions.tsx'

/** A larger jump is more often a typing error than a wish, so the person must confirm its size. */
const UNCONFIRMED_MAX = 1_000n

/** Moves a counter forward. That also ends a hold, in which the last number is stale. So no number is proposed. */
export function AdvanceDialog({ counter, onClose }: { counter: CounterRow; onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { name, namespace, scope, spec, prefix, last = '', stored = '' } = counter
  const [typed, setTyped] = useState('')
  const [reason, setReason] = useState('')
  const [stated, setStated] = useState<string>()
  const [isTried, setTried] = useState(false)
  const isHeld = counter.heldFrom !== undefined
  const value = valueIn(typed.trim(), spec, [prefix])
  const next = last === '' ? spec.start : successor(last, spec.digits)
  const skipped = value && next ? countBetween(next, value, spec.digits) : 0n
  const count = skipped.toLocaleString(format.language)
  const problemOf = () => {
    if (value === undefined) return typed.trim() === '' ? words.numberMissing : words.noNumber(spec.width)
    if (value < stored) return words.belowStored(prefix + stored)
    // The cluster accepts a smaller number that is free or reserved, and then sets that one aside.
    const mayBeOpen = !isHeld && counter.free + counter.reserved > 0
    return value < last && !mayBeOpen ? words.belowLast(prefix + last) : undefined
  }
  const problem = problemOf()
  const statementOf = () => {
    if (problem !== undefined) return undefined
    if (isHeld && value === last) return words.noLaterNumber(prefix + value)
    return skipped > UNCONFIRMED_MAX ? words.skipMeant(count) : undefined
  }
  const statement = statementOf()
  const act = async () => {
    setTried(true)
    if (problem !== undefined || reason.trim() === '') return
    const seen = { last, isHeld }
    const body = { namespace, op: 'sequence.set', owner, name, scope, value, reason: reason.trim(), seen }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(words.advanced(name, prefix + value))
  }
  const will: Consequence[] = []
  if (isHeld) will.push({ tone: 'bad', text: words.heldWill })
  if (skipped > 0n && problem === undefined)
    will.push({ tone: 'warn', text: words.advanceWill(count, prefix + value) })
  will.push({ tone: 'info', text: isHeld ? words.releaseIsFinal : words.advanceUndo })
  const place = [scopeOf(scope, words), `namespace ${namespace}`].filter(Boolean).join(', ')
  const facts = [
    last && (isHeld ? words.lastKnown : words.lastIs)(prefix + last),
    stored > last && words.storedIs(prefix + stored),
  ]
  return (
    <Dialog
      title={(isHeld ? words.releaseTitle : words.advanceTitle)(name)}
      sub={`${name}, ${place}. ${facts.filter(Boolean).join(' ')}`}
      will={will}
      fieldsFirst
      back={words.keep}
      action={isHeld ? words.release : words.advance}
      disabled={statement !== undefined && stated !== statement}
      onAction={act}
      onClose={onClose}
    >
      <TextField
        label={isHeld ? words.largestInErp : words.newLast}
        hint={words.width(spec.width)}
        class="code"
        value={typed}
        maxLength={100}
        error={isTried ? problem : undefined}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      {statement !== undefined && (
        <label class="check">
          <input
            type="checkbox"
            checked={stated === statement}
            onChange={(event) => setStated(event.currentTarget.checked ? statement : undefined)}
          />
          {statement}
        </label>
      )}
      <TextField
        label={words.reason}
        value={reason}
        maxLength={wireLimits.reasonLengthMax}
        error={isTried && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}
