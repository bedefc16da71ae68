import { FileError } from '@tranca/tool/saved-text'
import { type Format, Problem } from '@tranca/web'
import type { History } from '../api/index.ts'
import type { Texts } from '../texts/index.ts'
import { detailText } from './history-text.ts'

export const isChangedMeanwhile = (error: unknown): boolean =>
  error instanceof Problem && error.kind === 'changedMeanwhile'

/** What a refusal means, and what to do, in the language of the page. */
export function refusalText(error: unknown, texts: Texts, format: Format): string {
  if (error instanceof FileError) return error.text(format.language)
  if (!(error instanceof Problem)) return texts.unreachable
  const { value, expected, next, remainingMs, now = {} } = error.fields
  const facts = {
    // The server sends the value as JSON, so the quotes around a text are removed.
    value: value === undefined || value === 'absent' ? '' : String(value).replace(/^"(.*)"$/, '$1'),
    expected: expected === undefined ? '' : String(expected),
    next: typeof next === 'string' ? format.calendarDay(next) : '',
    duration: typeof remainingMs === 'number' ? format.duration(remainingMs) : '',
  }
  if (error.kind === 'invalid' && error.fields.field === 'taxId') return texts.contracts.expected.taxId!
  const text = texts.refusals[error.kind]?.(facts) ?? error.message
  const present = detailText(
    { action: '', detail: now as History['detail'] },
    { texts, format, productName: String },
  )
  return present === '' ? text : `${text} ${texts.now(present)}`
}
