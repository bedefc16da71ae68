import { limits as wireLimits } from '@tranca/protocol/limits'
import { Dialog, SelectField, TextField, toast } from '@tranca/web'
import { useRef, useState } from 'preact/hooks'
import type { Counter, Doubt, Gap } from '../server/names.ts'
import { tellIfChanged } from './changed-meanwhile.ts'
import { useMonitor } from './context.ts'
import { counterName, scopeOf } from './counter-scope.ts'

/** Such as "nf, company 01, branch 0101, namespace production". */
function placeOf(
  counter: Pick<Counter, 'namespace' | 'name' | 'scope'>,
  words: Parameters<typeof counterName>[1],
): string {
  return `${counterName(counter, words)}, namespace ${counter.namespace}`
}

/** Tax authorities want a reason of this length. */
const { reasonLengthMin, reasonLengthMax } = wireLimits

/** Nobody else's names: what is done here belongs to the person who is signed in. */
export const useOwner = () => useMonitor().me.name || 'monitor'

/** Moves a counter forward. That also ends a hold, in which the last number is stale. So no number is proposed. */
export function AdvanceDialog({ counter, onClose }: { counter: Counter; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { name, namespace, scope, spec, prefix, last } = counter
  const [typed, setTyped] = useState('')
  const [reason, setReason] = useState('')
  const [isStated, setStated] = useState(false)
  const [isTried, setTried] = useState(false)
  const value = typed.trim()
  const isHeld = counter.heldFrom !== undefined
  const keepsLast = isHeld && value === last
  const act = async () => {
    setTried(true)
    if (value === '' || reason.trim() === '') return
    const command = { op: 'sequence.set', owner, name, scope, value, reason: reason.trim() }
    await server.ask('/v1/monitor/command', { method: 'POST', body: { namespace, ...command } })
    onClose()
    toast(words.advanced(name, prefix + value))
  }
  const place = [scopeOf(scope, words), `namespace ${namespace}`].filter(Boolean).join(', ')
  const lastText = last ? (isHeld ? words.lastKnown : words.lastIs)(prefix + last) : ''
  return (
    <Dialog
      title={(isHeld ? words.releaseTitle : words.advanceTitle)(name)}
      sub={`${name}, ${place}. ${lastText}`}
      will={[
        ...(isHeld ? [{ tone: 'bad', text: words.heldWill } as const] : []),
        { tone: 'warn', text: words.advanceWill },
        { tone: 'info', text: words.advanceNever },
      ]}
      back={words.keep}
      action={isHeld ? words.release : words.advance}
      disabled={keepsLast && !isStated}
      onAction={act}
      onClose={onClose}
    >
      <TextField
        label={isHeld ? words.largestInErp : words.newLast}
        hint={words.width(spec.width)}
        class="code"
        value={typed}
        maxLength={spec.width}
        error={isTried && value === '' ? words.numberMissing : undefined}
        onInput={(event) => setTyped(event.currentTarget.value)}
      />
      {keepsLast && (
        <label class="check">
          <input
            type="checkbox"
            checked={isStated}
            onChange={(event) => setStated(event.currentTarget.checked)}
          />
          {words.noLaterNumber(prefix + value)}
        </label>
      )}
      <TextField
        label={words.reason}
        value={reason}
        maxLength={reasonLengthMax}
        error={isTried && reason.trim() === '' ? texts.connections.reasonMissing : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}

/** Takes free numbers out for good, with the reason that the tax authority wants. */
export function GapDialog({
  numbers,
  onClose,
}: {
  numbers: Pick<Gap, 'name' | 'namespace' | 'scope' | 'from' | 'to' | 'count'>
  onClose: () => void
}) {
  const { texts, format, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { name, namespace, scope, count: free } = numbers
  const [from, setFrom] = useState(numbers.from)
  const [to, setTo] = useState(numbers.to)
  const [reason, setReason] = useState('')
  const [isTried, setTried] = useState(false)
  const isShort = reason.trim().length < reasonLengthMin
  const act = async () => {
    setTried(true)
    if (isShort) return
    const range = { from: from.trim(), to: to.trim(), reason: reason.trim() }
    const { count } = await server.ask<{ count: number }>('/v1/monitor/command', {
      method: 'POST',
      body: { namespace, op: 'sequence.gap', owner, name, scope, ...range },
    })
    onClose()
    toast(words.declared(format.number(count)))
  }
  return (
    <Dialog
      title={words.gapTitle(name)}
      sub={`${placeOf(numbers, words)}. ${words.freeNow(format.number(free))}`}
      will={[{ tone: 'warn', text: words.gapWill }]}
      back={words.keep}
      action={words.declare}
      danger
      onAction={act}
      onClose={onClose}
    >
      <div class="cols-2">
        <TextField
          label={words.from}
          class="code"
          value={from}
          onInput={(event) => setFrom(event.currentTarget.value)}
        />
        <TextField
          label={words.to}
          class="code"
          value={to}
          onInput={(event) => setTo(event.currentTarget.value)}
        />
      </div>
      <TextField
        label={words.reason}
        hint={words.reasonHint(reasonLengthMin, reasonLengthMax)}
        value={reason}
        maxLength={reasonLengthMax}
        error={isTried && isShort ? words.reasonHint(reasonLengthMin, reasonLengthMax) : undefined}
        onInput={(event) => setReason(event.currentTarget.value)}
      />
    </Dialog>
  )
}

/** Describes the `document` of a number in doubt: its key, or the cluster's mark for a program that has ended. */
export function documentText(
  document: string,
  words: { holderLost: string; settleDocument: (key: string) => string },
): string {
  return document === 'holderLost' ? words.holderLost : words.settleDocument(document)
}

/** Says how a number in doubt has ended. */
export function SettleDialog({ doubt, onClose }: { doubt: Doubt; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { id, name, namespace, scope, value, prefix, document } = doubt
  const [end, setEnd] = useState('')
  const [evidence, setEvidence] = useState('')
  const [isTried, setTried] = useState(false)
  const shown = prefix + value
  const needsEvidence = end === 'rollback' && evidence.trim() === ''
  const act = async () => {
    setTried(true)
    if (end === '' || needsEvidence) return
    const number = { namespace, owner, name, scope, value, id }
    const body =
      end === 'confirm'
        ? { op: 'sequence.confirm', ...number }
        : { op: 'sequence.rollback', ...number, evidence: evidence.trim() }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    onClose()
    toast(end === 'confirm' ? words.confirmed(shown) : words.returned(shown))
  }
  return (
    <Dialog
      title={words.settleTitle(shown)}
      sub={`${placeOf(doubt, words)}. ${document === '' ? words.settleSub : documentText(document, words)}`}
      fieldsFirst
      will={
        end === ''
          ? []
          : [
              end === 'confirm'
                ? { tone: 'info', text: words.confirmWill(shown) }
                : { tone: 'warn', text: words.giveBackWill(shown) },
            ]
      }
      back={words.later}
      action={end === 'rollback' ? words.giveBack : end === 'confirm' ? words.confirm : words.settle}
      onAction={act}
      onClose={onClose}
    >
      <SelectField
        label={words.found}
        value={end}
        error={isTried && end === '' ? words.choose : undefined}
        onChange={(event) => setEnd(event.currentTarget.value)}
      >
        <option value="">{words.choose}</option>
        <option value="confirm">{words.isThere}</option>
        <option value="rollback">{words.isNotThere}</option>
      </SelectField>
      {end === 'rollback' && (
        <TextField
          label={words.evidence}
          hint={words.evidenceHint}
          value={evidence}
          maxLength={reasonLengthMax}
          error={isTried && needsEvidence ? words.evidenceHint : undefined}
          onInput={(event) => setEvidence(event.currentTarget.value)}
        />
      )}
    </Dialog>
  )
}

const endings = ['filed', 'accepted', 'rejected', 'reopened', 'used'] as const

/** Writes down what the tax authority knows of a gap. */
export function FileDialog({ gap, onClose }: { gap: Gap; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { id, namespace, name, prefix, from, to, filing } = gap
  const [state, setState] = useState<(typeof endings)[number]>(
    filing?.state === 'filed' || filing?.state === 'exported' ? 'accepted' : 'filed',
  )
  const seen = useRef<string>(filing?.state ?? 'open')
  const [answer, setAnswer] = useState('')
  const [isTried, setTried] = useState(false)
  const needsAnswer = (state === 'accepted' || state === 'rejected') && answer.trim() === ''
  const act = async () => {
    setTried(true)
    if (needsAnswer) return
    const note = async (next: string, said: object) => {
      await server.ask('/v1/monitor/command', {
        method: 'POST',
        body: {
          namespace,
          op: 'sequence.file',
          owner,
          name,
          gaps: [id],
          state: next,
          seen: seen.current,
          ...said,
        },
      })
      seen.current = next
    }
    // Only what was sent has an answer.
    const isSent = filing?.state === 'filed' || filing?.state === 'exported'
    try {
      if ((state === 'accepted' || state === 'rejected') && !isSent) await note('filed', {})
      await note(state, state === 'rejected' ? { code: answer.trim() } : { protocol: answer.trim() })
      toast(words.noted)
    } catch (error) {
      tellIfChanged(error, texts)
    }
    onClose()
  }
  return (
    <Dialog
      title={words.fileTitle(prefix + (from === to ? from : words.range(from, to)))}
      sub={`${placeOf(gap, words)}. ${words.fileSub}`}
      back={words.keep}
      action={words.file}
      onAction={act}
      onClose={onClose}
    >
      <SelectField
        label={words.filing}
        value={state}
        onChange={(event) => setState(event.currentTarget.value as typeof state)}
      >
        {endings.map((one) => (
          <option key={one} value={one}>
            {words.filings[one]}
          </option>
        ))}
      </SelectField>
      {state !== 'reopened' && state !== 'used' && (
        <TextField
          label={state === 'rejected' ? words.code : words.protocol}
          value={answer}
          maxLength={60}
          error={isTried && needsAnswer ? words.answerMissing : undefined}
          onInput={(event) => setAnswer(event.currentTarget.value)}
        />
      )}
    </Dialog>
  )
}
