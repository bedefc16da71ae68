import { TrancaError } from '@tranca/client'
import { vendorRefusalText } from '@tranca/license-key/activation'
import { causeText } from '@tranca/messages'
import { printable } from '@tranca/tool'
import { FileError } from '@tranca/tool/saved-text'
import { CliError, failed, sentenceOf } from './errors.ts'
import { exitCodeFor, exitCodes, isLostInOutage } from './exit-codes.ts'
import type { Texts } from './texts/index.ts'

export interface Explanation {
  readonly code: string
  readonly exitCode: number
  /** The error as a message for people: what has happened, and what to do. */
  readonly text: string
  readonly detail: Readonly<Record<string, unknown>>
}

/**
 * Converts an error into a code, an exit code and a text of the catalog.
 * @param reader `http` selects texts for an ERP's user, who has no command line
 */
export function explain(error: unknown, texts: Texts, reader: 'cli' | 'http' = 'cli'): Explanation {
  const refusedFile = explainFile(error, texts)
  if (refusedFile !== undefined) return refusedFile
  const message = error instanceof Error ? error.message : String(error)
  const code = codeOf(error)
  const detail = detailOf(error)
  const known =
    code === undefined
      ? undefined
      : (vendorRefusalText(code, detail, texts.language, printable) ??
        causeText({ code, detail, message, sentence: sentenceOf(error) }, texts, reader))
  const exitCode = isLostInOutage(error)
    ? exitCodes.unreachable
    : exitCodeFor(code, error instanceof TrancaError || error instanceof CliError)
  const file = known === undefined ? ofFile(error) : undefined
  if (file !== undefined) return explain(file, texts, reader)
  if (known !== undefined) return { code: code!, exitCode, text: known, detail }
  if (code !== undefined) return { code, exitCode, text: texts.phrase(sentenceOf(error)), detail }
  if (error instanceof RangeError) {
    // The client library and the configuration throw a `RangeError` for an option that is out of range.
    return { code: 'USAGE', exitCode: exitCodeFor('USAGE', false), text: texts.phrase(message), detail }
  }
  const text = texts.get('cause.INTERNAL', { message })
  return { code: 'INTERNAL', exitCode: exitCodeFor('INTERNAL', false), text, detail }
}

/** Explains a `FileError`, or an error that wraps one and then keeps its own code. Returns undefined for others. */
function explainFile(error: unknown, texts: Texts): Explanation | undefined {
  if (!(error instanceof Error)) return undefined
  const refusal = error instanceof FileError ? error : error.cause
  if (!(refusal instanceof FileError) || !error.message.endsWith(refusal.message)) return undefined
  const { file, problems } = refusal
  if (error === refusal && problems[0]?.code === 'notPermitted' && process.getuid?.() !== 0)
    return explain(new CliError('NO_PERMISSION', error.message, { file }), texts)
  const prefix = error.message.slice(0, -refusal.message.length)
  const text = prefix + refusal.text(texts.language, (english) => texts.phrase(english))
  const code = error === refusal ? 'USAGE' : (codeOf(error) ?? 'USAGE')
  return { code, exitCode: exitCodes.usage, text, detail: { message: error.message, file, problems } }
}

/**
 * Returns an error that names the line of a file that the cluster has refused.
 * A timeout or an outage is returned unchanged, because the line is not at fault.
 */
export function refusedLine(
  error: unknown,
  texts: Texts,
  place: { readonly line: number; readonly name: string; readonly value: string },
): Error {
  const { exitCode, text } = explain(error, texts)
  if (error instanceof Error && (exitCode === exitCodes.unreachable || exitCode === exitCodes.timeout))
    return error
  const reason = text.replace(/\.$/, '')
  return new CliError('fileRefused', `line ${place.line}: ${reason}`, { ...place, reason })
}

/** Converts a file system error, such as a missing folder or a full disk, so that it is not reported as a bug. */
function ofFile(error: unknown): CliError | undefined {
  // A storage error may wrap the system's error, which then tells the user more.
  if (error instanceof Error && error.cause instanceof Error && 'code' in error.cause)
    if (['EACCES', 'EISDIR', 'ENOTDIR', 'EPERM', 'EROFS'].includes(String(error.cause.code)))
      return ofFile(error.cause)
  if (!(error instanceof Error) || !('syscall' in error) || !('errno' in error)) return undefined
  const { code, path = '', syscall } = error as NodeJS.ErrnoException
  if ((code === 'EACCES' || code === 'EPERM') && path !== '' && process.getuid?.() !== 0)
    return new CliError('NO_PERMISSION', error.message, { file: path })
  if (code === 'ENOSPC' || code === 'EDQUOT') return new CliError('NO_SPACE', error.message)
  if (path === '') return undefined
  if (syscall?.startsWith('spawn') && code === 'ENOENT')
    return new CliError('NO_PROGRAM', error.message, { program: path })
  return failed(path, error)
}

function codeOf(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null || !('code' in error)) return undefined
  return typeof error.code === 'string' ? error.code : undefined
}

function detailOf(error: unknown): Readonly<Record<string, unknown>> {
  if (error instanceof TrancaError || error instanceof CliError) return error.detail
  if (typeof error === 'object' && error !== null && 'detail' in error) {
    const { detail } = error
    if (typeof detail === 'object' && detail !== null) return detail as Record<string, unknown>
  }
  return {}
}
