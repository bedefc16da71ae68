import { gapReasonText } from '@tranca/messages/internal'
import { Dialog, Notice, Pairs, useAnswer } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { LookedUp } from '../../api/numbers.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'

type Filters = Readonly<Record<string, string>>

/** The form that looks up what became of one document number. */
export function Lookup({ filters }: { filters: Filters }) {
  const words = useMonitor().texts.numbers.lookup
  const [number, setNumber] = useState('')
  return (
    <>
      <form
        class="actions nowrap-row"
        onSubmit={(event) => {
          event.preventDefault()
          setNumber(String(new FormData(event.currentTarget).get('number')).trim())
        }}
      >
        <input
          class="input"
          name="number"
          aria-label={words.field}
          placeholder={words.field}
          autocomplete="off"
          maxLength={100}
        />
        <button class="button" type="submit">
          {words.button}
        </button>
      </form>
      {number !== '' && <Found number={number} filters={filters} onClose={() => setNumber('')} />}
    </>
  )
}

function Found({ number, filters, onClose }: { number: string; filters: Filters; onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const {
    numbering,
    numbers: { lookup: words },
  } = texts
  const { value, trouble } = useAnswer<LookedUp>(
    server,
    `/v1/monitor/numbers/lookup?${new URLSearchParams({ ...filters, number })}`,
  )
  return (
    <Dialog title={`${numbering.number} ${number}`} back={texts.close} onClose={onClose}>
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
      {value?.found.length === 0 && <p>{words.none}</p>}
      {value?.found.map((one, at) => (
        <div class="stack tight" key={at}>
          <h3>
            {one.prefix}
            {one.value}: {words.states[one.state] ?? one.state}
          </h3>
          <Pairs
            pairs={[
              [numbering.sequence, `${counterName(one, numbering)} · ${one.namespace}`],
              [numbering.by, [one.owner, one.client].filter(Boolean).join(', ')],
              [numbering.at, one.atMs && format.exact(one.atMs)],
              [numbering.document, one.document],
              [numbering.protocol, one.protocol],
              [numbering.reason, one.reason && gapReasonText(one.reason, format.language)],
            ]}
          />
        </div>
      ))}
      {value !== undefined && value.more > 0 && <p>{words.more(format.number(value.more))}</p>}
    </Dialog>
  )
}
