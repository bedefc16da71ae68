import { CopyField as Field } from '@tranca/web'
import { usePortal } from './context.ts'

/** A line of text with a button that copies it, such as a command. */
export function CopyField({ label, text }: { label: string; text: string }) {
  return <Field label={label} text={text} words={usePortal().texts} />
}
