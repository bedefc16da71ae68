import { type RequestOf, type ResultOf, TrancaError } from '@tranca/client'
import type { ExtraRoute } from '@tranca/gateway'
import { type PreviewLine, previewLines, whyNoPreview } from '@tranca/messages'
import { wordings } from './wordings.ts'

/** The change to preview: new rules, the share of a site, or the text of a key file. */
export type PreviewRequest = Omit<RequestOf<'license.preview'>, 'op'> & { readonly file?: string }

export interface PreviewAnswer {
  readonly lines: readonly PreviewLine[]
  /** The changes that the previewed license key would make. */
  readonly key?: ResultOf<'key.install'>
  /** The serial of the installed key with which the previewed one was compared. */
  readonly replaces?: number
}

/** The route that says, in the words of the command line, which users a change would shut out. */
export const previewRoute: ExtraRoute = {
  method: 'POST',
  path: '/v1/monitor/preview',
  scope: 'cluster',
  answer: async (visit, { admin }) => {
    const { file, rules, share } = (await visit.json()) as PreviewRequest
    const texts = wordings[visit.language]
    if (file !== undefined) {
      const { serial: replaces } = await admin.request({ op: 'key.show' })
      const key = await admin.request({ op: 'key.install', file, dryRun: true })
      visit.send(200, { key, replaces, lines: previewLines(key.preview!, texts) } satisfies PreviewAnswer)
      return
    }
    const preview = await admin.request({ op: 'license.preview', rules, share }).catch((error: unknown) => {
      const reason = error instanceof TrancaError ? whyNoPreview(error.code) : undefined
      if (reason === undefined) throw error
      return reason
    })
    visit.send(200, { lines: previewLines(preview, texts) } satisfies PreviewAnswer)
  },
}
