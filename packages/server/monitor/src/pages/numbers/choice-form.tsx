import { SelectField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Choice } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import type { Settling } from './use-settlement.ts'

/** The form for a question about something that the uploaded files leave unclear. It proposes no answer. */
export function ChoiceForm({
  choice: { question, groups, options },
  settling,
}: {
  choice: Choice
  settling: Settling
}) {
  const { texts } = useMonitor()
  const words = texts.numbers.choice
  const labels = groups ?? [question]
  const [picked, setPicked] = useState(labels.map(() => 0))
  return (
    <div class="question stack tight" data-question="choice" tabIndex={-1}>
      {groups && <h3>{question}</h3>}
      {groups && <p>{words.hint}</p>}
      {labels.map((label, row) => (
        <SelectField
          key={label}
          label={label}
          value={picked[row]}
          onChange={({ currentTarget }) => setPicked(picked.with(row, currentTarget.selectedIndex))}
        >
          {[groups ? words.none : '', ...options].map((option, at) => (
            <option key={at} value={at} disabled={at > 0 && at !== picked[row] && picked.includes(at)}>
              {option}
            </option>
          ))}
        </SelectField>
      ))}
      <div class="actions">
        <button
          class="button main"
          type="button"
          disabled={!picked.some(Boolean)}
          onClick={() => settling.pick(picked)}
        >
          {words.next}
        </button>
        <button class="button" type="button" onClick={settling.close}>
          {texts.back}
        </button>
      </div>
    </div>
  )
}
