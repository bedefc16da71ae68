import { TABLE_LIMITS } from '@tranca/tool/saved-text'
import { SentenceError } from '@tranca/tool/sentences'
import { TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { LastNumber } from '../../api/settlement.ts'
import { chosenText } from '../chosen-text.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'
import { download } from './files.ts'
import { readLastNumbers, writeLastNumbers } from './last-numbers-file.ts'
import { RoleButton } from './role-button.tsx'
import type { Answered } from './use-settlement.ts'

interface Props {
  readonly rows: readonly LastNumber[]
  readonly onAnswer: (answered: Answered) => void
}

/**
 * The form that asks for the last number of each held counter after a restore. Its answer covers only the counters
 * shown.
 */
export function LastNumbers({ rows, onAnswer }: Props) {
  const { texts, format } = useMonitor()
  const words = texts.numbers.last
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({})
  const numberOf = ({ id, known, hasEvidence }: LastNumber) => typed[id] ?? (hasEvidence ? known : '')
  const given = rows.map((row) => [row.id, numberOf(row).trim()] as const).filter(([, value]) => value !== '')
  const answer = () => {
    const answers = { ...Object.fromEntries(given), latest: 'no' }
    onAnswer({ latest: { text: words.question, value: words.given(given.length), answers } })
  }
  const [trouble, setTrouble] = useState<string>()
  const load = async (file: File) => {
    const text = await chosenText(file, format.language, TABLE_LIMITS)
    if (text === undefined) return
    try {
      const { fields, unusedLines } = readLastNumbers(text, rows)
      setTyped(fields)
      setTrouble(unusedLines.length > 0 ? words.unusedLines(unusedLines.length, unusedLines[0]!) : undefined)
    } catch (error) {
      if (!(error instanceof SentenceError)) throw error
      setTrouble(error.sentence?.in(format.language, String) ?? error.message)
    }
  }
  return (
    <div class="question stack tight" data-question="latest" tabIndex={-1}>
      <h3>{words.question}</h3>
      <p>{words.hint}</p>
      <div class="fields">
        {rows.map((row) => (
          <TextField
            key={row.id}
            name={row.id}
            label={counterName(row, texts.numbering)}
            hint={row.hasEvidence ? words.known(row.known, row.invoices) : words.noEvidence(row.known)}
            autocomplete="off"
            value={numberOf(row)}
            onInput={(event) => setTyped({ ...typed, [row.id]: event.currentTarget.value })}
          />
        ))}
      </div>
      <details>
        <summary>{words.byFile}</summary>
        <div class="stack tight gap-top">
          <div class="actions">
            <button
              class="button small"
              type="button"
              onClick={() => download('last.csv', writeLastNumbers(rows, numberOf))}
            >
              {words.download}
            </button>
          </div>
          <TextField
            type="file"
            label={words.file}
            hint={words.fileHint}
            error={trouble}
            onChange={({ currentTarget }) => {
              const [file] = currentTarget.files ?? []
              currentTarget.value = ''
              if (file) void load(file)
            }}
          />
        </div>
      </details>
      <div class="actions">
        <RoleButton needs="keyUser" look="main" disabled={given.length === 0} onClick={answer}>
          {words.given(given.length)}
        </RoleButton>
        <span class="quiet small">{texts.numbers.settle.preview}</span>
      </div>
    </div>
  )
}
