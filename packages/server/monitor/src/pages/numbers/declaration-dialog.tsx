import { Dialog, Icon, SelectField, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { DeclarationFile } from '../../api/numbers.ts'
import type { Gap } from '../../server/names.ts'
import { useMonitor } from '../context.ts'
import { counterName } from '../counter-scope.ts'
import { download } from './files.ts'

/** Makes the files with which the ERP declares unused numbers to the tax authority. */
export function DeclarationDialog({
  gap,
  numbers,
  onClose,
}: {
  gap: Gap
  numbers: string
  onClose: () => void
}) {
  const { texts, server } = useMonitor()
  const words = texts.numbers.declaration
  const [typed, setTyped] = useState({ uf: '', cnpj: '', series: '', model: '55', reason: '' })
  const [ticked, setTicked] = useState({ withOthers: false, isHomologation: false, hasNoDocument: false })
  const [files, setFiles] = useState<readonly DeclarationFile[]>()
  const { id, namespace, name, scope, kind } = gap
  const act = async () => {
    if (!/^\d+$/.test(typed.series.trim())) throw new Error(words.wrong.series)
    const body = {
      namespace,
      name,
      scope,
      gap: id,
      ...typed,
      ...ticked,
      model: Number(typed.model),
      series: Number(typed.series),
    }
    const made = await server.ask<readonly DeclarationFile[]>('/v1/monitor/numbers/declarations', {
      method: 'POST',
      body,
    })
    if (made.length === 0) throw new Error(texts.changedMeanwhile)
    if (made.length === 1) download(made[0]!.name, made[0]!.xml)
    setFiles(made)
  }
  const bound = (field: keyof typeof typed) => ({
    label: words[field],
    value: typed[field],
    onInput: ({ currentTarget }: { currentTarget: { value: string } }) =>
      setTyped({ ...typed, [field]: currentTarget.value }),
  })
  const box = (field: keyof typeof ticked) => (
    <label class="check">
      <input
        type="checkbox"
        checked={ticked[field]}
        onChange={(event) => setTicked({ ...ticked, [field]: event.currentTarget.checked })}
      />
      {words[field]}
    </label>
  )
  return (
    <Dialog
      title={words.title(numbers)}
      sub={counterName(gap, texts.numbering)}
      will={[
        { tone: 'warn', text: texts.numbers.open[gap.wasConfirmed ? 'wereStored' : 'mayBeSent'] },
        { tone: 'info', text: words.will },
      ]}
      back={texts.close}
      action={files ? undefined : texts.numbers.open.download}
      disabled={kind === 'lost' && !ticked.hasNoDocument}
      onAction={act}
      onClose={onClose}
    >
      {files?.map((file) => (
        <button
          key={file.name}
          class="button small file"
          type="button"
          onClick={() => download(file.name, file.xml)}
        >
          <Icon name="export" />
          {file.name}
        </button>
      )) ?? (
        <>
          <div class="cols-2">
            <TextField {...bound('cnpj')} name="cnpj" />
            <TextField {...bound('uf')} name="uf" />
            <TextField {...bound('series')} inputMode="numeric" />
            <SelectField {...bound('model')}>
              <option value="55">55 (NF-e)</option>
              <option value="65">65 (NFC-e)</option>
            </SelectField>
          </div>
          <TextField {...bound('reason')} placeholder={gap.reason} />
          {box('withOthers')}
          {box('isHomologation')}
          {kind === 'lost' && box('hasNoDocument')}
        </>
      )}
    </Dialog>
  )
}
