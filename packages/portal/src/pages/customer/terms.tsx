import { Empty, Notice, Pairs, Panel, TextField, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Eula, EulaState } from '../../api/index.ts'
import { COMPANY_SIZE, optionalLines } from '../../contracts/company-size.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, read, usePortal } from '../context.ts'
import { PageHead } from '../page-head.tsx'
import { isChangedMeanwhile, refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** The page with the vendor's terms of use. An administrator of the contract's company accepts them for everybody. */
export function TermsPage() {
  const { texts, format } = usePortal()
  const words = texts.terms
  const { value, trouble } = useRead('eula', { language: format.language })
  const eula = value?.eula
  return (
    <>
      <PageHead
        title={texts.pages.terms}
        aside={eula && words.version(eula.version, format.day(eula.fromMs))}
      />
      <Trouble error={trouble} />
      {value &&
        (eula === undefined ? (
          <Empty title={words.none}>{words.noneHint}</Empty>
        ) : (
          <Terms key={eula.id} eula={eula} state={value} />
        ))}
    </>
  )
}

function Terms({ eula, state }: { eula: Eula; state: EulaState }) {
  const { texts, format, me, onMe, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.terms
  const { acceptance, mayAccept, administrators, graceUntilMs } = state
  const [choices, setChoices] = useState<Readonly<Record<string, boolean>>>({ ...acceptance?.choices })
  const [problem, setProblem] = useState('')
  const [isDeclining, setDeclining] = useState(false)
  const size = texts.companySize
  const [typed, setTyped] = useState(String(acceptance?.employees ?? ''))
  const hasSize = choices[COMPANY_SIZE] === true && typed !== ''
  const isWrong = hasSize && !/^[1-9]\d*$/.test(typed)
  /** The version of the stored answer that the fields show. */
  const [version, setVersion] = useState(state.version ?? '')
  const about = { eula: eula.id, version, language: format.language }
  const lines = optionalLines(eula.optional, size.consent)
  const show = ({ acceptance, version = '' }: EulaState) => {
    setChoices({ ...acceptance?.choices })
    setTyped(String(acceptance?.employees ?? ''))
    setVersion(version)
  }
  const showNewer = async (error: unknown): Promise<never> => {
    if (isChangedMeanwhile(error)) show(await read('eula', {}))
    refresh()
    throw error
  }
  const accept = async () => {
    if (isWrong) return
    setProblem('')
    try {
      // An earlier answer may have an option that only the text in the other language has.
      const shown = Object.entries(choices).filter(([id]) => lines.some((line) => line.id === id))
      const answer = {
        ...about,
        choices: Object.fromEntries(shown),
        ...(hasSize && { employees: Number(typed) }),
      }
      show(await act('acceptEula', answer).catch(showNewer))
      toast(words.accepted, me.lacksMail ? undefined : words.mailed(me.email))
      onMe(await read('me', {}))
      refresh()
    } catch (error) {
      setProblem(refusalText(error, texts, format))
    }
  }
  return (
    <div class="cols-wide">
      <Panel title={words.text}>
        <section class="panel-body scroll-text" tabIndex={0} aria-label={words.text}>
          {eula.text.split(/\n{2,}/).map((part, at) => (
            // The position can be the key, because the text of one version never changes.
            <p key={String(at)}>{part}</p>
          ))}
        </section>
      </Panel>
      <form
        class="panel"
        onSubmit={(event) => {
          event.preventDefault()
          void accept()
        }}
      >
        <div class="panel-head">
          <h2>{words.answer}</h2>
        </div>
        <div class="panel-body stack">
          {acceptance !== undefined && (
            <Notice tone="ok" title={words.isAccepted}>
              <Pairs
                pairs={[
                  [words.by, acceptance.by],
                  [words.at, format.exact(acceptance.atMs)],
                ]}
              />
            </Notice>
          )}
          {acceptance === undefined && graceUntilMs !== undefined && (
            <Notice
              tone={graceUntilMs < nowMs() ? 'bad' : 'warn'}
              title={graceUntilMs < nowMs() ? words.graceOver : words.grace(format.day(graceUntilMs))}
            />
          )}
          {eula.mandatory.length > 0 && (
            <div>
              <p class="strong small">{words.mandatory}</p>
              <ul class="dots">
                {eula.mandatory.map((line) => (
                  <li key={line}>{line}</li>
                ))}
              </ul>
            </div>
          )}
          <fieldset class="choices" disabled={!mayAccept}>
            <legend class="label">{words.optional}</legend>
            {lines.map(({ id, text }) => (
              <label class="choice" key={id}>
                <input
                  type="checkbox"
                  checked={choices[id] === true}
                  onChange={(event) => setChoices({ ...choices, [id]: event.currentTarget.checked })}
                />
                <span>{text}</span>
              </label>
            ))}
          </fieldset>
          {choices[COMPANY_SIZE] === true && (
            <TextField
              label={size.employees}
              hint={size.hint}
              inputMode="numeric"
              maxLength={7}
              disabled={!mayAccept}
              value={typed}
              error={isWrong ? size.noNumber : undefined}
              onInput={(event) => setTyped(event.currentTarget.value.trim())}
            />
          )}
          {problem !== '' && <Notice tone="bad" title={problem} />}
          {!mayAccept && <p>{words.whoMay(administrators.join(', '))}</p>}
        </div>
        <div class="dialog-foot">
          {acceptance === undefined && (
            <button class="button" type="button" disabled={!mayAccept} onClick={() => setDeclining(true)}>
              {words.decline}
            </button>
          )}
          <button class="button main" type="submit" disabled={!mayAccept}>
            {acceptance === undefined ? words.accept : words.change}
          </button>
        </div>
        {isDeclining && (
          <AskDialog
            title={words.declineTitle}
            will={[
              { tone: 'warn', text: words.declineWill },
              { tone: 'info', text: words.declineLater },
            ]}
            action={words.decline}
            onAction={async () => {
              show(await act('declineEula', about).catch(showNewer))
              setDeclining(false)
              toast(words.declined)
              refresh()
            }}
            onClose={() => setDeclining(false)}
          />
        )}
      </form>
    </div>
  )
}
