import type { Line } from '@tranca/settlement'
import { printable } from '@tranca/tool'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import type { TextKey } from '../texts/index.ts'
import { STDIN } from './query-files.ts'
import { paragraphFor } from './wrapped.ts'

const LINE_WIDTH = 80

/** Returns an indented command that a person can paste, in lines that fit a terminal. */
export function commandLines(command: string, words: readonly string[]): string {
  const lines = [`  ${command}`]
  // On Windows, keep the command on one line, because cmd.exe and PowerShell have different continuation characters.
  const canContinue = process.platform !== 'win32'
  for (const word of words.map(printable)) {
    if (canContinue && `${lines.at(-1)} ${word} \\`.length > LINE_WIDTH) lines.push('   ')
    lines[lines.length - 1] += ` ${word}`
  }
  return `${lines.join(' \\\n')}\n`
}

/** Returns the advice text `key`, followed by a `tranca sequence reconcile` command with the arguments `words` to paste. */
export function reconcileAdvice({ io, texts }: Context, key: TextKey, words: readonly string[]): string {
  const paragraph = (one: TextKey) => paragraphFor(io.stdout, texts.get(one))
  const pipe = words.includes(STDIN) ? paragraph('settle.pipeAgain') : ''
  return `${paragraph(key)}${commandLines('tranca sequence reconcile', words)}${pipe}`
}

/**
 * Returns advice with the commands that record the numbers of rejected and unanswered invoices as gaps (unused
 * numbers). The result is empty if `lines` has no such numbers.
 *
 * @param again the arguments for running `sequence reconcile` again. `tranca doctor` reports the old differences until
 *   that command has run.
 */
export function declareAdvice(
  context: Context,
  namespace: string,
  lines: readonly Line[],
  again: readonly string[],
): string {
  const { io, texts } = context
  const unsent = lines.filter(({ code }) => code === 'rejected' || code === 'unanswered')
  const commands = unsent.map(({ name, scope, from, to }) =>
    commandLines('tranca sequence declare', [
      ...[name!, ...new Set([from!, to!])].map(shellWord),
      '--lost',
      ...Object.entries(scope!).flatMap(([part, code]) =>
        code === '' ? [] : `--${part} ${shellWord(code)}`,
      ),
      `-n ${shellWord(namespace)}`,
      '--reason neverAuthorized',
    ]),
  )
  return commands.length === 0
    ? ''
    : `\n${paragraphFor(io.stdout, texts.get('reconcile.declare'))}${commands.join('')}${reconcileAdvice(context, 'reconcile.compareAgain', again)}`
}
