import { Problem, toast } from '@tranca/web'
import type { Texts } from '../texts/index.ts'

/** For a save that has failed: says so if a colleague was first, and throws every other error again. */
export function tellIfChanged(error: unknown, texts: Texts): void {
  if (!(error instanceof Problem && error.kind === 'changedMeanwhile')) throw error
  toast(texts.changedMeanwhile, '', 'bad')
}
