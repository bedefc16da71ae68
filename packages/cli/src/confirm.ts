import type { Context } from './context.ts'
import { usage } from './errors.ts'

/** Asks before an action that cannot be undone; without a terminal, `--yes` is required. */
export async function confirm(context: Context, question: string, yes: boolean | undefined): Promise<void> {
  if (yes === true) return
  const { io, texts } = context
  if (io.ask === undefined) throw usage(texts.get('say.needYes', { question }))
  if (!(await agrees(context, question))) throw usage(texts.get('say.notDone'))
}

/** Asks a yes-or-no question. Without a terminal, the answer is no. */
export async function agrees({ io, texts }: Context, question: string): Promise<boolean> {
  const answer = (await io.ask?.(texts.get('say.ask', { question }))) ?? ''
  return yesOrNo(answer) === 'yes'
}

/** Parses a typed yes or no, in English or Portuguese. Returns undefined for any other text. */
export function yesOrNo(typed: string): 'yes' | 'no' | undefined {
  const word = typed.trim().toLowerCase()
  if (['y', 'yes', 's', 'sim'].includes(word)) return 'yes'
  return ['n', 'no', 'nao', 'não'].includes(word) ? 'no' : undefined
}
