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

/** Returns the text that says which numbers of each counter the ERP's document list covers, and which it lacks. */
export function partsText({ texts }: Context, name: string, parts: readonly ListPart[]): string {
  return parts.map((part) => wrapped(texts.phrase(settlementText({ ...part, name })))).join('')
}

/**
 * Shows what a partial list covers, and asks whether to compare only that. Without a yes, the counters are compared
 * whole, so that no loss is missed. The result is undefined if nobody can be asked.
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
