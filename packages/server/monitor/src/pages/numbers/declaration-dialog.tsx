import { gapReasonText } from '@tranca/messages/internal'
import { Dialog, Icon, SelectField, TextField } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Declarations } from '../../api/numbers.ts'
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
  const { texts, format, server } = useMonitor()
  const words = texts.numbers.declaration
  const [typed, setTyped] = useState({ uf: '', cnpj: '', series: '', model: '', reason: '' })
  const [ticked, setTicked] = useState({ withOthers: false, isHomologation: false })
  const [made, setMade] = useState<Declarations>()
  const { id, namespace, name, scope } = gap
  const act = async () => {
    if (!/^\d+$/.test(typed.series.trim())) throw new Error(words.wrong.series)
    if (typed.model === '') throw new Error(words.wrong.model)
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
    const { files, withheld } = await server.ask<Declarations>('/v1/monitor/numbers/declarations', {
      method: 'POST',
      body,
    })
    if (files.length === 0) throw new Error(withheld[0]?.[format.language] ?? texts.changedMeanwhile)
    if (files.length === 1) download(files[0]!.name, files[0]!.xml)
    setMade({ files, withheld })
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
        ...(made?.withheld ?? []).map((text) => ({ tone: 'warn', text: text[format.language] }) as const),
      ]}
      back={texts.close}
      action={made ? undefined : texts.numbers.open.download}
      onAction={act}
      onClose={onClose}
    >
      {made?.files.map((file) => (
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
              <option value="">–</option>
              <option value="55">55 (NF-e)</option>
              <option value="65">65 (NFC-e)</option>
            </SelectField>
          </div>
          <TextField {...bound('reason')} placeholder={gapReasonText(gap.reason, format.language)} />
          {box('withOthers')}
          {box('isHomologation')}
        </>
      )}
    </Dialog>
  )
}
