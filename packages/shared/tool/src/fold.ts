// Measures text in the columns of a terminal, and wraps (folds) long lines to the terminal's width.

import { createRequire } from 'node:module'
import type * as Library from 'string-width'

/** The properties of an output stream that tell whether it is a terminal, and how wide that terminal is. */
export interface Screen {
  readonly isTTY?: boolean | undefined
  readonly columns?: number | undefined
}

/** The width to assume if a terminal reports 0 columns, as a serial console or a new container may do. */
const USUAL_WIDTH = 80
const WIDTH_MIN = 20

/** Returns the number of columns to fill, or undefined if the stream is a pipe or a file. */
export function terminalWidth({ isTTY, columns }: Screen): number | undefined {
  return isTTY ? Math.max(columns || USUAL_WIDTH, WIDTH_MIN) : undefined
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: a color code begins with the escape character
const COLOR_CODE = /\u001b\[[\d;]*m/g
const LATIN = /^[ -~\u00a0-\u024f]*$/

let library: typeof Library | undefined

/** Returns how many columns of a terminal the text takes. */
export function displayWidth(text: string): number {
  const plain = text.replace(COLOR_CODE, '')
  if (LATIN.test(plain)) return plain.length
  // Loading the library would slow the start of every command, and few texts need it.
  library ??= createRequire(import.meta.url)('string-width') as typeof Library
  return library.default(plain)
}

/** Wraps long lines to the width of the stream if it is a terminal. A pipe or a file gets the text unchanged. */
export function foldFor(screen: Screen, text: string): string {
  const width = terminalWidth(screen)
  return width === undefined ? text : fold(text, width)
}

/**
 * Breaks long lines at spaces, but never inside a word, a quoted name or a shell command, so that the user can copy
 * those. If such a piece is wider than `width`, it gets a line of its own, which the terminal then wraps itself.
 */
export function fold(text: string, width: number): string {
  return text
    .split('\n')
    .map((line) => (displayWidth(line) <= width ? line : foldLine(line, width)))
    .join('\n')
}

/** Matches the start of a list item: a dash, or a label that two spaces set apart, such as a severity or a time. */
const LABEL = /^ *(?:- |\S+(?: \S+){0,2} {2,}(?=[^ #])(?:- )?)/
/**
 * Matches a line that is indented by one to four spaces and does not begin with "name:". Tranca's messages use that
 * layout for a shell command that the user should run. A list item can match too.
 */
const INDENTED_COMMAND = /^ {1,4}(?!\S+: )\S/

function foldLine(line: string, width: number): string {
  const label = LABEL.exec(line)?.[0]
  if (label === undefined && INDENTED_COMMAND.test(line)) return line
  const start = label ?? /^ */.exec(line)![0]
  const indent = displayWidth(start) <= width / 2 ? ' '.repeat(displayWidth(start)) : '  '
  const lines = [start]
  for (const [at, piece] of piecesOf(line.slice(start.length)).entries()) {
    const last = lines.pop()!
    const pieceWidth = displayWidth(piece.trimEnd())
    if (at === 0 || displayWidth(last) + pieceWidth <= width) lines.push(last + piece)
    else lines.push(last.trimEnd(), indent.length + pieceWidth <= width ? indent + piece : piece)
  }
  return lines.join('\n')
}

/** Matches a word and the spaces after it. A quotation counts as one word, also with the shell's `'\''` inside. */
const WORD = /(?:(?:\(|[\w-]+=)?(?:'(?:'\\''|[^']|'(?=\p{L}))*'|"[^"]*"))?[^ ]* */gu
/** Matches the start of a command that our messages tell the user to run, by the name of its program. */
const PROGRAM =
  /^\(?(?:tranca(?:-vendor)?|sudo|npx|systemctl|journalctl|chown|chmod|install(?= -)|scp|openssl|docker|kubectl|sc\.exe|schtasks|powershell|more(?= [A-Z]:)) /
/**
 * Matches a word that ends with punctuation. When a message has a shell command in the middle of a sentence, such a
 * word is taken as the command's last word.
 */
const END_OF_COMMAND = /(?:[^ .][.,)?]|;) +$/

/** Splits a sentence into the pieces between which a line may end. */
function piecesOf(sentence: string): string[] {
  const pieces: string[] = []
  let isInCommand = false
  for (const { 0: word, index } of sentence.matchAll(WORD)) {
    if (word === '') continue
    pieces.push(isInCommand ? pieces.pop() + word : word)
    isInCommand = (isInCommand || PROGRAM.test(sentence.slice(index))) && !END_OF_COMMAND.test(word)
  }
  return pieces
}
