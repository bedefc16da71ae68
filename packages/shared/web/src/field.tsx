import type { ComponentChildren, JSX } from 'preact'
import { useId } from 'preact/hooks'
import { Icon } from './icon.tsx'

interface FieldProps {
  readonly label: string
  readonly hint?: string | undefined
  /** The error to show at the field. It should say what is wrong, and then what to do. */
  readonly error?: string | undefined
}

type Own<Element extends keyof JSX.IntrinsicElements> = Omit<JSX.IntrinsicElements[Element], 'label' | 'icon'>

/** A field with its label, hint and error, tied together for screen readers. */
export function TextField({ label, hint, error, ...input }: FieldProps & Own<'input'>) {
  return (
    <Labeled label={label} hint={hint} error={error}>
      {(known) => <input {...known} {...(input as object)} class={`input ${input.class ?? ''}`} />}
    </Labeled>
  )
}

export function SelectField({ label, hint, error, children, ...select }: FieldProps & Own<'select'>) {
  return (
    <Labeled label={label} hint={hint} error={error}>
      {(known) => (
        <select {...known} {...(select as object)} class="input">
          {children}
        </select>
      )}
    </Labeled>
  )
}

/** A field for text of several lines. */
export function AreaField({ label, hint, error, ...area }: FieldProps & Own<'textarea'>) {
  return (
    <Labeled label={label} hint={hint} error={error}>
      {(known) => <textarea {...known} {...(area as object)} class={`input ${area.class ?? ''}`} />}
    </Labeled>
  )
}

interface Known {
  readonly id: string
  readonly 'aria-invalid'?: 'true'
  readonly 'aria-describedby'?: string
}

function Labeled({
  label,
  hint,
  error,
  children,
}: FieldProps & { readonly children: (known: Known) => ComponentChildren }) {
  const id = useId()
  const said = error === undefined ? hint && `${id}-hint` : `${id}-error`
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {children({
        id,
        ...(error !== undefined && { 'aria-invalid': 'true' }),
        ...(said && { 'aria-describedby': said }),
      })}
      {error !== undefined && (
        <p class="error" id={`${id}-error`}>
          <Icon name="bad" />
          {error}
        </p>
      )}
      {error === undefined && hint !== undefined && (
        <p class="hint" id={`${id}-hint`}>
          {hint}
        </p>
      )}
    </div>
  )
}
