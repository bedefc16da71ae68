import type { Letter } from './letter.ts'
import type { Target } from './settings.ts'

/**
 * `text` has only the field that Slack, Mattermost and Google Chat show: Google Chat refuses any other. `teams` is the Adaptive
 * Card that a workflow of Microsoft Teams expects. `json` adds the troubles for a program.
 */
export function webhookBody(format: NonNullable<Target['format']>, { data, subject, text }: Letter): object {
  switch (format) {
    case 'text':
      return { text: withoutMentions(`${subject}\n${text}`) }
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

/** A `TextRun` is not read as Markdown, so names that users chose stay text. */
function paragraph(text: string, look: object = {}): object {
  return { type: 'RichTextBlock', inlines: [{ type: 'TextRun', text, ...look }] }
}

/** Users choose the names of sequences and clients. In a chat, `<!channel>` and `@all` would call everybody. */
function withoutMentions(text: string): string {
  return text.replaceAll('<', '‹').replace(/@(?=all\b|channel\b|here\b)/gi, '@\u200b')
}
