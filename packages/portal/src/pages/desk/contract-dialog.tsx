import { Dialog, Empty, Problem, Rows, SelectField, TextField, Two, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { RouteAnswer } from '../../api/index.ts'
import { act, read as ask, usePortal } from '../context.ts'
import { isChangedMeanwhile, refusalText } from '../refusal-text.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { ContractChanges } from './contract-changes.tsx'
import { columnOf } from './contract-file.ts'
import { type ContractForm, carryOver, formOf, readForm, type TextName } from './contract-form.ts'

interface ContractDialogProps {
  readonly form: ContractForm
  readonly isNew: boolean
  readonly onSaved: (contract: string) => void
  readonly onClose: () => void
}

/** Enters or edits one contract: first its fields, then what would change, as in an import. */
export function ContractDialog({ form: first, isNew, onSaved, onClose }: ContractDialogProps) {
  const { texts, format, refresh } = usePortal()
  const words = texts.contractPage
  const [stored, setStored] = useState(first)
  const [form, setForm] = useState(first)
  const [errors, setErrors] = useState<Readonly<Record<string, string>>>({})
  const [previewed, setPreviewed] = useState<RouteAnswer<'importContracts'>>()
  const change = previewed?.changes[0]
  const showNewer = async () => {
    setPreviewed(undefined)
    refresh()
    if (isNew) return
    const newer = formOf(await ask('contract', { contract: stored.contract }))
    setForm(carryOver(form, stored, newer))
    setStored(newer)
  }
  const submit = async () => {
    setErrors({})
    const read = readForm(form)
    if ('missing' in read) {
      const missing = read.missing.map((name) => [name, texts.missing(words.fields[name])])
      return setErrors(Object.fromEntries(missing))
    }
    if ('problem' in read) throw new Error(words.problems[read.problem])
    const { contract } = read
    const preview = change === undefined
    const version = previewed?.version ?? stored.version
    const question = { contracts: [contract], preview, ...(version !== undefined && { version }) }
    const answer = await act('importContracts', question).catch(async (error) => {
      if (isChangedMeanwhile(error)) await showNewer()
      const place = error instanceof Problem ? columnOf(String(error.fields.field)) : undefined
      if (place === undefined) throw new Error(refusalText(error, texts, format))
      const expected = texts.contracts.expected[place.column]
      if (expected === undefined || place.product !== undefined) {
        throw new Error(expected ?? refusalText(error, texts, format))
      }
      setPreviewed(undefined)
      setErrors({ [place.column]: expected })
    })
    if (answer === undefined) return
    if (!preview) {
      refresh()
      toast(words.saved(contract.contract), words.savedHint)
      return onSaved(contract.contract)
    }
    if (isNew && answer.changes[0]?.kind !== 'new') return setErrors({ contract: words.exists })
    setPreviewed({ ...answer, version: version ?? answer.version })
  }
  const field = (name: TextName, type: 'text' | 'date' = 'text') => (
    <TextField
      type={type}
      label={words.fields[name]}
      hint={words.hints[name]}
      error={errors[name]}
      value={form[name]}
      maxLength={200}
      autocomplete="off"
      onInput={({ currentTarget: { value } }) => setForm((before) => ({ ...before, [name]: value }))}
    />
  )
  return (
    <Dialog
      title={isNew ? words.create : words.editTitle(first.contract)}
      sub={words.sub}
      back={texts.cancel}
      aside={
        change && (
          <button class="button quiet" type="button" onClick={() => setPreviewed(undefined)}>
            {words.correct}
          </button>
        )
      }
      action={change === undefined ? words.review : words.save}
      disabled={change?.kind === 'same'}
      onAction={submit}
      onClose={onClose}
    >
      {change?.kind === 'same' && <Empty title={words.same} />}
      {change !== undefined && change.kind !== 'same' && <ContractChanges changes={[change]} />}
      {change === undefined && (
        <>
          <div class="cols-2">
            {isNew && field('contract')}
            {isNew && field('customer')}
            {field('customerName')}
            {field('taxId')}
            {field('company')}
            {field('validUntil', 'date')}
            {field('salesman')}
            <SelectField
              label={words.modality}
              value={form.modality}
              onChange={({ currentTarget: { value } }) =>
                setForm({ ...form, modality: value === 'legacy' ? 'legacy' : 'current' })
              }
            >
              <option value="current">{words.modalities.current}</option>
              <option value="legacy">{words.modalities.legacy}</option>
            </SelectField>
          </div>
          <Products form={form} onChange={setForm} />
        </>
      )}
    </Dialog>
  )
}

/** Every product of the catalog; those without units are not in the contract. */
function Products({ form, onChange }: { form: ContractForm; onChange: (form: ContractForm) => void }) {
  const { texts } = usePortal()
  const words = texts.contractPage
  const { value, trouble } = useRead('products', {})
  if (value === undefined) return <Trouble error={trouble} />
  return (
    <Rows
      label={words.products}
      columns={[
        { title: words.product, look: 'wrap' },
        { title: words.quantity, look: 'num half' },
        { title: words.overdraft, look: 'num half' },
      ]}
      rows={value.products.map(({ id, name, nature }) => {
        const item = form.products.get(id) ?? { quantity: '', overdraft: '', isEnabled: false }
        const set = (part: Partial<typeof item>) =>
          onChange({ ...form, products: new Map(form.products).set(id, { ...item, ...part }) })
        const number = (part: 'quantity' | 'overdraft', label: string) => (
          <input
            class="input num cell"
            inputMode="numeric"
            maxLength={9}
            aria-label={label}
            value={item[part]}
            onInput={(event) => set({ [part]: event.currentTarget.value, isEnabled: false })}
          />
        )
        const enabled = (
          <input
            type="checkbox"
            aria-label={name}
            checked={item.isEnabled}
            onChange={(event) => set({ isEnabled: event.currentTarget.checked })}
          />
        )
        return {
          key: id,
          look: 'two',
          cells: [
            <Two first={name} second={`${id}, ${texts.natures[nature]}`} />,
            nature === 'enabling' ? enabled : number('quantity', name),
            nature === 'enabling' ? '' : number('overdraft', `${words.overdraft}, ${id}`),
          ],
        }
      })}
    />
  )
}
