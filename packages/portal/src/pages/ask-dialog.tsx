import { AreaField, type Consequence, Dialog, Problem, SelectField, TextField, toast } from '@tranca/web'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { usePortal } from './context.ts'
import { isChangedMeanwhile, refusalText } from './refusal-text.ts'

/** One input field of a dialog that asks before an action. */
export interface Ask {
  /** The field's name in the API, by which the server's errors are shown beside it. */
  readonly name: string
  readonly label: string
  readonly hint?: string | undefined
  readonly kind?: 'text' | 'area' | 'email' | 'date'
  readonly options?: readonly (readonly [value: string, title: string])[]
  readonly value?: string
  readonly isOptional?: boolean
  readonly sizeMax?: number
}

type Values = Readonly<Record<string, string>>

interface AskDialogProps {
  readonly title: string
  readonly sub?: ComponentChildren
  readonly will?: readonly Consequence[]
  readonly fields?: readonly Ask[]
  readonly children?: ComponentChildren
  readonly back?: string
  /** The label of the action's button. If undefined, the dialog only says why the action is not possible. */
  readonly action: string | undefined
  readonly danger?: boolean
  /**
   * Runs the action. A refusal that it throws is shown beside its field, or below all. `first` has the initial values.
   */
  readonly onAction: (values: Values, first: Values) => Promise<void>
  readonly onClose: () => void
}

/** A dialog with input fields. It shows each missing or wrong value beside its field. */
export function AskDialog({ fields = [], back, children, onAction, ...dialog }: AskDialogProps) {
  const { texts, format, refresh } = usePortal()
  const [first] = useState<Values>(() =>
    Object.fromEntries(fields.map(({ name, value, options }) => [name, value ?? options?.[0]?.[0] ?? ''])),
  )
  const [values, setValues] = useState(first)
  const [errors, setErrors] = useState<Readonly<Record<string, string>>>({})
  const act = async () => {
    const given = Object.fromEntries(Object.entries(values).map(([name, value]) => [name, value.trim()]))
    const missing = fields.filter(({ name, isOptional }) => !isOptional && given[name] === '')
    setErrors(Object.fromEntries(missing.map(({ name, label }) => [name, texts.missing(label)])))
    if (missing.length > 0) return
    try {
      await onAction(given, first)
    } catch (error) {
      const text = refusalText(error, texts, format)
      if (isChangedMeanwhile(error)) {
        // The page behind the dialog reloads, so that it shows the current values.
        refresh()
        toast(text, '', 'bad')
        return dialog.onClose()
      }
      const wrong = error instanceof Problem ? String(error.fields.field ?? '') : ''
      if (!fields.some(({ name }) => name === wrong)) throw new Error(text)
      setErrors({ [wrong]: text })
    }
  }
  return (
    <Dialog {...dialog} back={back ?? texts.cancel} onAction={act}>
      {fields.map(({ name, label, hint, kind = 'text', options, sizeMax }) => {
        const shared = {
          label,
          hint,
          error: errors[name],
          value: values[name] ?? '',
          onInput: (event: { readonly currentTarget: { readonly value: string } }) =>
            setValues({ ...values, [name]: event.currentTarget.value }),
        }
        if (options !== undefined) {
          return (
            <SelectField key={name} {...shared}>
              {options.map(([value, title]) => (
                <option key={value} value={value}>
                  {title}
                </option>
              ))}
            </SelectField>
          )
        }
        if (kind === 'area') return <AreaField key={name} {...shared} maxLength={sizeMax ?? 2_000} />
        return <TextField key={name} {...shared} type={kind} maxLength={sizeMax ?? 200} autocomplete="off" />
      })}
      {children}
    </Dialog>
  )
}
