import { Dialog, SelectField, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { ContractDetails, ImportedContract } from '../../api/index.ts'
import { act, usePortal } from '../context.ts'
import type { ExtraUnitsRow } from '../extra-units-panel.tsx'
import { refusalText } from '../refusal-text.ts'

interface ExtraUnitsDialogProps {
  readonly details: ContractDetails
  /** The extra units to remove. If absent, the dialog adds units. */
  readonly removed?: ExtraUnitsRow | undefined
  readonly onClose: () => void
}

/** Adds extra units to a contract, or removes some. */
export function ExtraUnitsDialog({ details, removed, onClose }: ExtraUnitsDialogProps) {
  const { texts, format, refresh } = usePortal()
  const words = texts.extraUnits
  const counted = details.licenses.rows.filter(({ contracted }) => contracted > 0)
  const [form, setForm] = useState({
    product: counted[0]?.product ?? 0,
    quantity: '',
    validFrom: '',
    validUntil: '',
  })
  const save = async (): Promise<void> => {
    const isWhole = /^[1-9]\d*$/.test(form.quantity.trim()) && form.product !== 0
    if (!removed && (!isWhole || form.validFrom === '' || form.validUntil < form.validFrom))
      throw new Error(words.wrong)
    const before = details.licenses.extraUnits ?? []
    const at = before.findIndex((row) => JSON.stringify(row) === JSON.stringify(removed))
    if (removed && at < 0) throw new Error(words.changed)
    const rows = removed ? before.toSpliced(at, 1) : [...before, { ...form, quantity: Number(form.quantity) }]
    try {
      const contracts = [contractWith(details, rows)]
      await act('importContracts', { contracts, keepOverdraft: true, version: details.version })
    } catch (error) {
      throw new Error(refusalText(error, texts, format))
    } finally {
      refresh()
    }
    toast(texts.contractPage.saved(details.contract), texts.contractPage.savedHint)
    onClose()
  }
  const field = (name: 'quantity' | 'validFrom' | 'validUntil', label: string) => (
    <TextField
      type={name === 'quantity' ? 'text' : 'date'}
      label={label}
      value={form[name]}
      maxLength={10}
      onInput={({ currentTarget: { value } }) => setForm((before) => ({ ...before, [name]: value }))}
    />
  )
  return (
    <Dialog
      title={removed ? words.removeTitle : words.add}
      sub={removed ? words.removeHint : words.foot}
      back={texts.cancel}
      action={removed ? words.remove : texts.contractPage.save}
      onAction={save}
      onClose={onClose}
    >
      {removed ? (
        <p>
          {words.label(
            removed.name,
            format.calendarDay(removed.validFrom),
            format.calendarDay(removed.validUntil),
          )}
          : {format.number(removed.quantity)}
        </p>
      ) : (
        <div class="cols-2">
          <SelectField
            label={texts.contractPage.product}
            value={form.product}
            onChange={({ currentTarget: { value } }) => setForm({ ...form, product: Number(value) })}
          >
            {counted.map(({ product, name }) => (
              <option key={product} value={product}>
                {name}
              </option>
            ))}
          </SelectField>
          {field('quantity', texts.contractPage.quantity)}
          {field('validFrom', words.validFrom)}
          {field('validUntil', words.validUntil)}
        </div>
      )}
    </Dialog>
  )
}

function contractWith(
  details: ContractDetails,
  rows: readonly Omit<ExtraUnitsRow, 'name'>[],
): ImportedContract {
  const { contract, customer, taxId, validUntil } = details
  const products = details.products.map(({ id, quantity }) => ({
    id,
    ...(quantity !== undefined && { quantity }),
    extraUnits: rows
      .filter(({ product }) => product === id)
      .map(({ quantity, validFrom, validUntil }) => ({ quantity, validFrom, validUntil })),
  }))
  return { contract, customer: { id: customer }, company: { taxId }, validUntil, products }
}
