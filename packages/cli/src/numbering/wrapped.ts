import { printable } from '@tranca/tool'
import { fold, type Screen, terminalWidth } from '@tranca/tool/internal/fold'

const LINE_WIDTH = 80

/** Wraps a paragraph at the terminal's width, or at 80 characters if the output goes to a pipe or a file. */
export function paragraphFor(screen: Screen, text: string): string {
  const width = terminalWidth(screen)
  return width === undefined ? wrapped(text) : `${fold(linesOf(text).join('\n'), width)}\n`
}

/** Wraps text at `width`, and ends each line with a newline. An indented line is a command, so it is not wrapped. */
export function wrapped(text: string, width = LINE_WIDTH): string {
  const piece = new RegExp(`(\\S.{0,${width - 1}}|\\S+)(?: +|$)`, 'g')
  return linesOf(text)
    .map((line) => (line.startsWith('  ') ? `${line}\n` : line.replace(piece, '$1\n')))
    .join('')
}

function linesOf(text: string): string[] {
  return text.split(/\n(?= {2}tranca )/).map(printable)
}
