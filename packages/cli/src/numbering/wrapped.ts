import { printable } from '@tranca/tool'

const LINE_WIDTH = 80

/** A paragraph in lines that fit a terminal, each with its line end. */
export function wrapped(text: string): string {
  return printable(text).replace(new RegExp(`(\\S.{0,${LINE_WIDTH - 1}}|\\S+)(?: +|$)`, 'g'), '$1\n')
}
