import { readSecret } from '@tranca/tool/saved-file'
import { stringify } from 'yaml'
import { checkSettings } from '../alarm/settings.ts'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { ALARM_FILE } from './cluster-settings.ts'
import { listOf, type StartOptions } from './options.ts'

/** The checked text of alarm.yml; undefined if the options name nobody to tell. */
export async function alarmSettings(context: Context, options: StartOptions): Promise<string | undefined> {
  const { smtp: url, smtpUser: user, webhook, webhookFormat: format } = options
  const targets = [
    ...listOf(options.mail).map((mail) => ({ mail })),
    ...(webhook ? [{ webhook, format }] : []),
  ]
  if (targets.length === 0) return undefined
  const login = user === undefined ? {} : { user, password: await smtpPassword(context, options) }
  const settings = { language: context.texts.language, smtp: url && { url, ...login }, targets }
  checkSettings(settings, ALARM_FILE)
  return `# Written by tranca init. All fields: docs/watching.md.\n${stringify(settings)}`
}

async function smtpPassword(
  { io, texts }: Context,
  { smtpPasswordFile: file }: StartOptions,
): Promise<string> {
  if (file !== undefined) return readSecret(file)
  if (io.askSecret !== undefined) return io.askSecret(texts.get('say.ask.smtpPassword'))
  throw usage(texts.get('say.onlyWith', { flag: '--smtp-user', other: '--smtp-password-file' }))
}
