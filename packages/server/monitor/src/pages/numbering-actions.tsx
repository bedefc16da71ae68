import { countBetween, valueIn } from '@tranca/protocol/internal/numbers'
import { limits as wireLimits } from '@tranca/protocol/limits'
import { Dialog, SelectField, TextField, toast } from '@tranca/web'
import { useRef, useState } from 'preact/hooks'
import type { Counter, Doubt, Gap } from '../server/names.ts'
import { useMonitor } from './context.ts'
import { counterName } from './counter-scope.ts'

/** Returns a counter's full name, such as "nf, company 01, branch 0101, namespace production". */
function placeOf(
  counter: Pick<Counter, 'namespace' | 'name' | 'scope'>,
  words: Parameters<typeof counterName>[1],
): string {
  return `${counterName(counter, words)}, namespace ${counter.namespace}`
}

/** Tax authorities want a reason of this length. */
const { reasonLengthMin, reasonLengthMax } = wireLimits

/** Returns the owner for changes of numbers, which is always the person who is signed in. */
export const useOwner = () => useMonitor().me.name || 'monitor'

/** The dialog that turns free numbers into a permanent gap, with the reason that the tax authority requires. */
export function GapDialog({
  numbers,
  onClose,
}: {
  numbers: Pick<Gap, 'name' | 'namespace' | 'scope' | 'prefix' | 'from' | 'to' | 'count'> & {
    readonly spec?: Counter['spec']
  }
  onClose: () => void
}) {
  const { texts, format, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { name, namespace, scope, prefix, count: free } = numbers
  const [from, setFrom] = useState(numbers.from)
  const [to, setTo] = useState(numbers.to)
  const [reason, setReason] = useState('')
  const [isTried, setTried] = useState(false)
  const isShort = reason.trim().length < reasonLengthMin
  // If the sequence's definition is unknown, the characters of the numbers show whether it is decimal or `soma1`.
  const form =
    numbers.spec ??
    ({
      digits: /^\d+$/.test(numbers.from + numbers.to) ? 'decimal' : 'soma1',
      width: numbers.from.length,
    } as const)
  const [first, last] = [from, to].map((typed) => valueIn(typed.trim(), form, [prefix]))
  const size = first && last ? countBetween(first, last, form.digits) : undefined
  const wrongRange =
    size === 0n
      ? words.endsBefore
      : size !== undefined && size > free
        ? words.freeNow(format.number(free))
        : undefined
  const act = async () => {
    setTried(true)
    if (isShort || size === undefined || wrongRange !== undefined) return
    const range = { from: first, to: last, reason: reason.trim() }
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
      fieldsFirst
      will={size && !wrongRange ? [{ tone: 'warn', text: words.gapWill(format.number(Number(size))) }] : []}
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
          error={isTried && first === undefined ? words.noNumber(form.width) : undefined}
          onInput={(event) => setFrom(event.currentTarget.value)}
        />
        <TextField
          label={words.to}
          class="code"
          value={to}
          error={!isTried ? undefined : last === undefined ? words.noNumber(form.width) : wrongRange}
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

/** The dialog in which a person says what became of a number in doubt. */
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

/** The receipt number (`nProt`) of the Brazilian tax authority. */
const PROTOCOL = /^\d{15,17}$/

/** The dialog that records a gap's declaration, or the tax authority's answer to it. */
export function FileDialog({ gap, onClose }: { gap: Gap; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const owner = useOwner()
  const words = texts.numbering
  const { id, namespace, name, prefix, from, to, filing } = gap
  const [state, setState] = useState<(typeof endings)[number]>(
    filing?.state === 'filed' || filing?.state === 'exported' || filing?.state === 'accepted'
      ? 'accepted'
      : 'filed',
  )
  const seen = useRef({ state: filing?.state ?? 'open', protocol: filing?.protocol ?? '' })
  const [answer, setAnswer] = useState('')
  const [isTried, setTried] = useState(false)
  const hasProtocol = state === 'accepted' || state === 'filed'
  const protocol = hasProtocol ? answer.replaceAll(/[\s.]/g, '') : ''
  const isAnswer = state === 'accepted' || state === 'rejected'
  const wrong =
    isAnswer && answer.trim() === ''
      ? words.answerMissing
      : protocol !== '' && !PROTOCOL.test(protocol)
        ? words.noProtocol
        : undefined
  const note = async (next: (typeof endings)[number], said: { protocol?: string; code?: string }) => {
    const body = {
      namespace,
      op: 'sequence.file',
      owner,
      name,
      gaps: [id],
      state: next,
      seen: seen.current,
      ...said,
    }
    await server.ask('/v1/monitor/command', { method: 'POST', body })
    seen.current = { ...seen.current, state: next }
  }
  const act = async () => {
    setTried(true)
    if (wrong !== undefined) return
    // Only a filed gap can get an answer, so the gap is filed first. Repeating an answer corrects its protocol or code.
    if (isAnswer && ![state, 'filed', 'exported'].includes(seen.current.state)) await note('filed', {})
    await note(state, state === 'rejected' ? { code: answer.trim() } : { protocol })
    onClose()
    toast(words.noted)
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
          error={isTried ? wrong : undefined}
          onInput={(event) => setAnswer(event.currentTarget.value)}
        />
      )}
    </Dialog>
  )
}
