import { type RequestOf, type ResultOf, TrancaError } from '@tranca/client'
import { type NoPreview, previewLines, whyNoPreview } from '@tranca/messages'
import type { Context } from '../context.ts'
import { paragraphFor } from '../numbering/wrapped.ts'

type Preview = ResultOf<'license.preview'> | NoPreview

/** Asks whom a change would shut out. A leader that cannot say so does not stop the change. */
export function askPreview(
  context: Context,
  change: Omit<RequestOf<'license.preview'>, 'op'>,
): Promise<Preview> {
  return context.withAdmin<Preview>((admin) =>
    admin.request({ op: 'license.preview', ...change }).catch((error: unknown) => {
      const reason = error instanceof TrancaError ? whyNoPreview(error.code) : undefined
      if (reason === undefined) throw error
      return reason
    }),
  )
}

/** Warnings go to stderr, where scripts get them too. Only the table of a dry run has them as its output. */
export function sayPreview({ io, out, texts }: Context, preview: Preview, isDryRun = false): void {
  const isTable = out.form === 'table'
  for (const { tone, text } of previewLines(preview, texts)) {
    const isWarning = tone === 'bad' || tone === 'warn'
    if (isTable && (isDryRun || !isWarning)) out.raw(paragraphFor(io.stdout, text))
    else if (isWarning) io.stderr.write(paragraphFor(io.stderr, text))
  }
}

/** The field `preview` of a command's JSON. */
export function previewField(preview: Preview): { readonly preview?: ResultOf<'license.preview'> } {
  return typeof preview === 'string' ? {} : { preview }
}
