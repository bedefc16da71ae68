import { Notice, SelectField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { ColumnsView } from '../../api/settlement.ts'
import { useMonitor } from '../context.ts'
import type { Settling } from './use-settlement.ts'

/** Shows which column of a table is read for the number, the series and so on, and lets the person change each. */
export function ColumnsForm({
  columns: { file, roles, options, doubts },
  settling,
}: {
  columns: ColumnsView
  settling: Settling
}) {
  const { texts } = useMonitor()
  const { columns: words, choice } = texts.numbers
  const [picked, setPicked] = useState(roles.map((role) => role.picked))
  const [isConfirmed, setConfirmed] = useState(false)
  const [isTried, setTried] = useState(false)
  const unread = doubts.filter(({ at }) => !picked.includes(at))
  const isOpen = unread.length > 0 && !isConfirmed
  const next = () => (isOpen ? setTried(true) : settling.pick([...picked, ...unread.map(({ at }) => at)]))
  const ofNumber = picked[roles.findIndex(({ role }) => role === 'number')]
  // A column has only one role, so it loses the role that it had before.
  const pick = (row: number, column: number) =>
    setPicked(picked.map((before, at) => (at === row ? column : before === column ? 0 : before)))
  return (
    <div class="question stack tight" data-question="columns" tabIndex={-1}>
      <h3>{words.title(file)}</h3>
      <p>{words.hint}</p>
      <div class="fields">
        {roles.map(({ role, name }, row) => (
          <SelectField
            key={role}
            label={name.charAt(0).toUpperCase() + name.slice(1)}
            hint={
              picked[row]
                ? words.examples(options[picked[row] - 1]!.examples)
                : role === 'item'
                  ? words.item
                  : ''
            }
            value={picked[row]}
            onChange={({ currentTarget }) => pick(row, currentTarget.selectedIndex)}
          >
            <option value={0} disabled={role === 'number'}>
              {words.none}
            </option>
            {options.map(({ title }, at) => (
              <option key={title} value={at + 1} disabled={role !== 'number' && at + 1 === ofNumber}>
                {title}
              </option>
            ))}
          </SelectField>
        ))}
      </div>
      {unread.length > 0 && (
        <div class="stack tight">
          <p>{words.doubts}</p>
          <ul>
            {unread.map(({ at, text }) => (
              <li key={at}>{text}</li>
            ))}
          </ul>
          <label class="check">
            <input
              type="checkbox"
              checked={isConfirmed}
              onChange={({ currentTarget }) => setConfirmed(currentTarget.checked)}
            />
            {words.irrelevant}
          </label>
        </div>
      )}
      {isTried && isOpen && <Notice tone="bad" title={words.undecided} />}
      <div class="actions">
        <button class="button main" type="button" onClick={next}>
          {choice.next}
        </button>
        <button class="button" type="button" onClick={settling.close}>
          {texts.back}
        </button>
      </div>
    </div>
  )
}
