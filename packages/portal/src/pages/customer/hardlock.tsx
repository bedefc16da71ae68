import { Empty, Notice, SelectField, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Installation, RouteAnswer } from '../../api/index.ts'
import { act, read, to, usePortal } from '../context.ts'
import { base64Of, saveFile } from '../files.ts'
import { mostImportant } from '../installation-text.ts'
import { PageHead } from '../page-head.tsx'
import { refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** The size limit of the signed term's file in bytes, before base64. It matches the server's limit. */
const fileSizeMax = 5_000_000

type Field = 'serial' | 'reference' | 'signedBy' | 'document' | 'file' | ''

/** The page on which a customer gets, signs and uploads the term of responsibility for a clone of the hardlock. */
export function HardlockPage() {
  const { texts, me } = usePortal()
  const words = texts.hardlock
  const { value, trouble } = useRead('installations', {})
  const [term, setTerm] = useState<RouteAnswer<'term'>>()
  const open = value?.installations.filter(({ state }) => !['released', 'revoked'].includes(state)) ?? []
  const mayAsk = me.company?.role !== 'reader'
  return (
    <>
      <PageHead title={texts.pages.hardlock} aside={words.aside} />
      <Trouble error={trouble} />
      {value &&
        (open.length === 0 ? (
          <div class="panel">
            <Empty title={texts.activation.none}>{texts.activation.noneHint}</Empty>
          </div>
        ) : (
          <div class="cols-2">
            <Write installations={open} mayAsk={mayAsk} onTerm={setTerm} term={term} />
            <Send mayAsk={mayAsk} reference={term?.reference ?? ''} key={term?.reference} />
          </div>
        ))}
    </>
  )
}

function Write({
  installations,
  mayAsk,
  term,
  onTerm,
}: {
  installations: readonly Installation[]
  mayAsk: boolean
  term: RouteAnswer<'term'> | undefined
  onTerm: (term: RouteAnswer<'term'>) => void
}) {
  const { texts, format } = usePortal()
  const words = texts.hardlock
  const [installation, setInstallation] = useState(mostImportant(installations)!.id)
  const [serial, setSerial] = useState('')
  const [use, setUse] = useState('member')
  const [problem, setProblem] = useState<{ readonly at: Field; readonly text: string }>()
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (serial.trim() === '') return setProblem({ at: 'serial', text: words.serialMissing })
    setProblem(undefined)
    try {
      onTerm(await read('term', { installation, serial: serial.trim(), use }))
    } catch (error) {
      setProblem({ at: '', text: refusalText(error, texts, format) })
    }
  }
  return (
    <form class="panel" noValidate onSubmit={(event) => void submit(event)}>
      <div class="panel-head">
        <h2>{words.write}</h2>
      </div>
      <div class="panel-body stack">
        <SelectField
          label={texts.emergency.installation}
          value={installation}
          onChange={(event) => setInstallation(event.currentTarget.value)}
        >
          {installations.map(({ id, alias }) => (
            <option key={id} value={id}>
              {alias} · {id}
            </option>
          ))}
        </SelectField>
        <TextField
          label={words.serial}
          hint={words.serialHint}
          maxLength={64}
          autocomplete="off"
          value={serial}
          error={problem?.at === 'serial' ? problem.text : undefined}
          onInput={(event) => setSerial(event.currentTarget.value)}
        />
        <SelectField label={words.use} value={use} onChange={(event) => setUse(event.currentTarget.value)}>
          <option value="member">{words.uses.member}</option>
          <option value="spare">{words.uses.spare}</option>
        </SelectField>
        {problem?.at === '' && <Notice tone="bad" title={problem.text} />}
        {term && (
          <Notice
            tone="ok"
            title={words.written(term.reference)}
            action={
              <button
                class="button small"
                type="button"
                onClick={() => saveFile(`${term.reference}.txt`, term.text)}
              >
                {words.save}
              </button>
            }
          >
            <p>{words.sign}</p>
          </Notice>
        )}
        {term && (
          <pre class="letter" tabIndex={0}>
            {term.text}
          </pre>
        )}
      </div>
      <div class="dialog-foot">
        <button class={`button ${term ? '' : 'main'}`} type="submit" disabled={!mayAsk}>
          {words.make}
        </button>
      </div>
    </form>
  )
}

function Send({ mayAsk, reference: first }: { mayAsk: boolean; reference: string }) {
  const { texts, format, refresh } = usePortal()
  const words = texts.hardlock
  const [reference, setReference] = useState(first)
  const [signedBy, setSignedBy] = useState('')
  const [document, setDocument] = useState('')
  const [file, setFile] = useState<File>()
  const [problem, setProblem] = useState<{ readonly at: Field; readonly text: string }>()
  const errorOf = (at: Field) => (problem?.at === at ? problem.text : undefined)
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const given = { reference, signedBy, document }
    const missing = (Object.keys(given) as (keyof typeof given)[]).find((name) => given[name].trim() === '')
    if (missing !== undefined) return setProblem({ at: missing, text: texts.missing(words[missing]) })
    if (file === undefined) return setProblem({ at: 'file', text: words.fileMissing })
    if (file.size > fileSizeMax) return setProblem({ at: 'file', text: words.fileLarge })
    setProblem(undefined)
    try {
      await act('sendTerm', {
        reference: reference.trim(),
        signedBy: signedBy.trim(),
        document: document.trim(),
        fileName: file.name.slice(0, 100),
        file: await base64Of(file),
      })
      toast(words.sent, words.sentHint)
      setFile(undefined)
      refresh()
    } catch (error) {
      setProblem({ at: '', text: refusalText(error, texts, format) })
    }
  }
  return (
    <form class="panel" noValidate onSubmit={(event) => void submit(event)}>
      <div class="panel-head">
        <h2>{words.send}</h2>
      </div>
      <div class="panel-body stack">
        <TextField
          label={words.reference}
          maxLength={64}
          autocomplete="off"
          value={reference}
          error={errorOf('reference')}
          onInput={(event) => setReference(event.currentTarget.value)}
        />
        <TextField
          label={words.signedBy}
          maxLength={100}
          value={signedBy}
          error={errorOf('signedBy')}
          onInput={(event) => setSignedBy(event.currentTarget.value)}
        />
        <TextField
          label={words.document}
          maxLength={32}
          autocomplete="off"
          value={document}
          error={errorOf('document')}
          onInput={(event) => setDocument(event.currentTarget.value)}
        />
        <TextField
          type="file"
          accept=".pdf,image/*"
          label={words.file}
          hint={words.fileHint}
          error={errorOf('file')}
          onChange={(event) => setFile(event.currentTarget.files?.[0])}
        />
        {problem?.at === '' && <Notice tone="bad" title={problem.text} />}
        <p class="small">
          {words.next} <a href={to('requests')}>{texts.pages.requests}</a>
        </p>
      </div>
      <div class="dialog-foot">
        <button class="button main" type="submit" disabled={!mayAsk}>
          {words.action}
        </button>
      </div>
    </form>
  )
}
