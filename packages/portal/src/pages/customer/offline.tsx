import { readUpload } from '@tranca/tool/saved-text'
import { Notice, Panel, SelectField, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { KeyDownload, Question } from '../../api/index.ts'
import { act, usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { mostImportant } from '../installation-text.ts'
import { KeyGiven } from '../key-given.tsx'
import { PageHead } from '../page-head.tsx'
import { refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

/** What the cluster's QR code put after `#`: the id, and the code. */
function codeInAddress(): readonly [id: string, code: string] {
  const [id = '', code = ''] = decodeURIComponent(location.hash.slice(1)).split('/')
  return /^TR-[\w-]+$/.test(id) ? [id, code] : ['', '']
}

/** The page that renews a cluster without network, from its request file or from a code that somebody reads aloud. */
export function OfflinePage() {
  const { texts, format, me, refresh } = usePortal()
  const words = texts.offline
  const { value, trouble } = useRead('installations', {})
  const [[id, code], setCode] = useState(codeInAddress)
  const [given, setGiven] = useState<KeyDownload>()
  const [problem, setProblem] = useState<{ readonly at: 'file' | 'code'; readonly text: string }>()
  const mayAsk = me.company?.role !== 'reader'
  const able =
    value?.installations.filter(({ state }) => !['created', 'released', 'revoked'].includes(state)) ?? []
  const ask = async (at: 'file' | 'code', question: Question<'offlineRequest'>) => {
    setProblem(undefined)
    try {
      setGiven(await act('offlineRequest', question))
      refresh()
    } catch (error) {
      setProblem({ at, text: refusalText(error, texts, format) })
    }
  }
  const chosen = able.find((one) => one.id === id)?.id ?? mostImportant(able)?.id ?? ''
  return (
    <>
      <PageHead title={texts.pages.offline} aside={words.aside} />
      <Trouble error={trouble} />
      <div class="cols-2">
        <Panel title={words.byFile}>
          <div class="panel-body stack">
            <p>{words.byFileHint}</p>
            <CopyField label={texts.newId.command} text="tranca request --out request.json" />
            <p class="small quiet">{words.first}</p>
            <TextField
              type="file"
              accept=".json,application/json"
              label={words.file}
              disabled={!mayAsk}
              error={problem?.at === 'file' ? problem.text : undefined}
              onChange={(event) => {
                const field = event.currentTarget
                const file = field.files?.[0]
                // The field is cleared after reading, so that the same file can be chosen again after an error.
                if (file)
                  void readUpload(file)
                    .then((request) => ask('file', { request }))
                    .catch((error) => setProblem({ at: 'file', text: refusalText(error, texts, format) }))
                    .finally(() => (field.value = ''))
              }}
            />
          </div>
        </Panel>
        <form
          class="panel"
          noValidate
          onSubmit={(event) => {
            event.preventDefault()
            if (code.trim() === '') setProblem({ at: 'code', text: words.codeMissing })
            else void ask('code', { installation: chosen, code: code.trim() })
          }}
        >
          <div class="panel-head">
            <h2>{words.byCode}</h2>
          </div>
          <div class="panel-body stack">
            <p>{words.byCodeHint}</p>
            <CopyField label={texts.newId.command} text="tranca request --code" />
            <SelectField
              label={texts.emergency.installation}
              value={chosen}
              onChange={(event) => setCode([event.currentTarget.value, code])}
            >
              {able.map(({ id: one, alias }) => (
                <option key={one} value={one}>
                  {alias} · {one}
                </option>
              ))}
            </SelectField>
            <TextField
              class="code"
              label={words.code}
              hint={words.codeHint}
              placeholder="XXXX-XXXX-XXXX-XXXX-XXXX"
              maxLength={40}
              autocomplete="off"
              autocapitalize="characters"
              value={code}
              error={problem?.at === 'code' ? problem.text : undefined}
              onInput={(event) => setCode([chosen, event.currentTarget.value])}
            />
          </div>
          <div class="dialog-foot">
            {able.length === 0 && <span class="left">{words.noneAble}</span>}
            <button class="button main" type="submit" disabled={!mayAsk || able.length === 0}>
              {words.action}
            </button>
          </div>
        </form>
      </div>
      {!mayAsk && (
        <div class="gap-top">
          <Notice title={texts.emergency.notReader} />
        </div>
      )}
      {given && (
        <KeyGiven
          given={given}
          title={words.given}
          steps={words.steps(given.fileName, given.validUntil ? format.calendarDay(given.validUntil) : '')}
          onClose={() => setGiven(undefined)}
        />
      )}
    </>
  )
}
