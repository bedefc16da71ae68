import { type RequestOf, type ResultOf, TrancaError } from '@tranca/client'
import { type NoPreview, previewLines, whyNoPreview } from '@tranca/messages'
import type { Context } from '../context.ts'
import { paragraphFor } from '../numbering/wrapped.ts'

type Preview = ResultOf<'license.preview'> | NoPreview

/** Asks which users a change would leave without a license. If the leader cannot tell, the result is the reason. */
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

/** Prints the preview of a license change. Its warnings go to stderr, except in the table output of a dry run. */
export function sayPreview({ io, out, texts }: Context, preview: Preview, isDryRun = false): void {
  const isTable = out.form === 'table'
  for (const { tone, text } of previewLines(preview, texts)) {
    const isWarning = tone === 'bad' || tone === 'warn'
    if (isTable && (isDryRun || !isWarning)) out.raw(paragraphFor(io.stdout, text))
    else if (isWarning) io.stderr.write(paragraphFor(io.stderr, text))
  }
}

/** Returns the field `preview` for a command's JSON output, or no field if there is no preview. */
export function previewField(preview: Preview): { readonly preview?: ResultOf<'license.preview'> } {
  return typeof preview === 'string' ? {} : { preview }
}
