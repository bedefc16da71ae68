import type { Letter } from './letter.ts'
import type { Target } from './settings.ts'

/** The webhook hosts that answer 400 if the body has a field that they do not know. */
const STRICT_HOSTS: ReadonlySet<string> = new Set(['chat.googleapis.com'])

/**
 * Returns a webhook's body in the target's format. `text` has only the field that chats show. `teams` is an Adaptive
 * Card for Microsoft Teams. `json` adds the troubles as data. The default serves both chats and programs.
 */
export function webhookBody({ format, webhook }: Target, { data, subject, text }: Letter): object {
  const forChat = { text: withoutMentions(`${subject}\n${text}`) }
  switch (format) {
    case undefined:
      return STRICT_HOSTS.has(new URL(webhook!).hostname) ? forChat : { ...forChat, ...data }
    case 'text':
      return forChat
    case 'json':
      return { text: `${subject}\n${text}`, ...data }
    case 'teams': {
      const lines = text.split('\n').filter((line) => line !== '')
      const content = {
        $schema: 'http://adaptivecards.io/schemas/adaptive-card.json',
        type: 'AdaptiveCard',
        version: '1.2',
        body: [paragraph(subject, { weight: 'Bolder' }), ...lines.map((line) => paragraph(line))],
      }
      return {
        type: 'message',
        attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', contentUrl: null, content }],
      }
    }
  }
}

/** Returns a paragraph of a Teams card. A `TextRun` is not read as Markdown, so users' names cannot add markup. */
function paragraph(text: string, look: object = {}): object {
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, ...look }] }
}

/**
 * Disarms chat mentions such as `<!channel>`, `@everyone` and `@sales`, which users could put into the names of
 * sequences and clients.
 */
function withoutMentions(text: string): string {
  return text.replaceAll('<', '‹').replace(/@(?=all\b|channel\b|everyone|here)|(?<!\w)@(?=\w)/gi, '@\u200b')
}
