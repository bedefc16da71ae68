import type { ListPart } from '@tranca/client'
import { settlementText } from '@tranca/messages'
import { yesOrNo } from '../confirm.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { wrapped } from './wrapped.ts'

/** Returns the value of the option `--range`. @throws CliError */
export function rangeOption({ texts }: Context, text: string | undefined): 'listed' | 'all' | undefined {
  if (text === undefined || text === 'listed' || text === 'all') return text
  throw usage(texts.get('reconcile.badRange', { text }))
}

/**
 * Returns the text that says which of the numbers issued by the sequence `name` are within the range of the ERP's
 * document list, and which are outside it.
 */
export function partsText({ texts }: Context, name: string, parts: readonly ListPart[]): string {
  return parts.map((part) => wrapped(texts.phrase(settlementText({ ...part, name })))).join('')
}

/**
 * Shows which numbers a partial document list (such as one month's invoices) covers, and asks the user whether to
 * compare only those. Without a yes, all numbers are compared, so that no lost document is missed. Returns undefined if
 * there is no terminal to ask in.
 */
export async function askRange(
  context: Context,
  name: string,
  parts: readonly ListPart[],
): Promise<'listed' | 'all' | undefined> {
  const { io, texts } = context
  io.stderr.write(partsText(context, name, parts))
  if (io.ask === undefined) {
    io.stderr.write(`${wrapped(texts.get('reconcile.rangeAdvice'))}\n`)
    return undefined
  }
  io.stderr.write(wrapped(texts.phrase(settlementText({ code: 'range' }))))
  return yesOrNo((await io.ask(texts.get('reconcile.prompt.range'))).trim()) === 'yes' ? 'listed' : 'all'
}
