import type { Line } from '@tranca/client/internal'
import { printable } from '@tranca/tool'
import { shellWord } from '@tranca/tool/sentences'
import type { Context } from '../context.ts'
import { paragraphFor } from './wrapped.ts'

const LINE_WIDTH = 80

/** Returns an indented command that a person can paste, in lines that fit a terminal. */
export function commandLines(command: string, words: readonly string[]): string {
  const lines = [`  ${command}`]
  // The two shells of Windows continue a line in different ways.
  const canContinue = process.platform !== 'win32'
  for (const word of words.map(printable)) {
    if (canContinue && `${lines.at(-1)} ${word} \\`.length > LINE_WIDTH) lines.push('   ')
    lines[lines.length - 1] += ` ${word}`
  }
  return `${lines.join(' \\\n')}\n`
}

/**
 * Returns a paragraph with the commands that make gaps of the numbers of rejected and unanswered invoices. The result
 * is empty if `lines` has no such numbers.
 */
export function declareAdvice({ io, texts }: Context, namespace: string, lines: readonly Line[]): string {
  const unsent = lines.filter(({ code }) => code === 'rejected' || code === 'unanswered')
  const commands = unsent.map(({ name, scope, from, to }) =>
    commandLines('tranca sequence declare', [
      ...[name!, ...new Set([from!, to!])].map(shellWord),
      '--lost',
      ...Object.entries(scope!).flatMap(([part, code]) =>
        code === '' ? [] : `--${part} ${shellWord(code)}`,
      ),
      `-n ${shellWord(namespace)}`,
      `--reason ${shellWord(texts.get('reconcile.declareReason'))}`,
    ]),
  )
  return commands.length === 0
    ? ''
    : `\n${paragraphFor(io.stdout, texts.get('reconcile.declare'))}${commands.join('')}`
}
