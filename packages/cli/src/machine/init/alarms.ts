import { join } from 'node:path'
import type { Config } from '@tranca/node'
import { readPem, readSecret } from '@tranca/tool/saved-file'
import { stringify } from 'yaml'
import { lacksTls } from '../../alarm/deliver.ts'
import { testAlarms } from '../../alarm/job.ts'
import { checkSettings, readSettings } from '../../alarm/settings.ts'
import { agrees } from '../../confirm.ts'
import type { Context } from '../../context.ts'
import { usage } from '../../errors.ts'
import { ALARM_CA_FILE, ALARM_FILE } from '../cluster-settings.ts'
import { listOf, type SetupOptions } from '../options.ts'

/**
 * Returns the validated content of alarm.yml and its CA file, by file name.
 * Returns undefined if the options name no alarm receiver.
 */
export async function alarmFilesOf(
  context: Context,
  options: SetupOptions,
): Promise<Record<string, string> | undefined> {
  const { io, texts } = context
  const { alarmCa, smtp: url, smtpUser: user, watcher, webhook, webhookFormat: format } = options
  const targets = [
    ...listOf(options.mail).map((mail) => ({ mail })),
    ...(webhook ? [{ webhook, format }] : []),
  ]
  if (targets.length === 0 && watcher === undefined) {
    if (alarmCa === undefined) return undefined
    throw usage(texts.get('say.onlyWith', { flag: '--alarm-ca', other: '--mail, --webhook, --watcher' }))
  }
  const authority = alarmCa === undefined ? undefined : { [ALARM_CA_FILE]: readPem(alarmCa) }
  const login = user === undefined ? {} : { user, password: await smtpPassword(context, options) }
  const settingsWith = (isPlain = false) => ({
    language: options.language ?? texts.language,
    afterMinutes: 1,
    ca: authority && ALARM_CA_FILE,
    smtp: url && { url, ...login, ...(isPlain && { tls: false }) },
    watcher,
    targets,
  })
  const { smtp } = checkSettings(settingsWith(options.smtpNoTls), ALARM_FILE)
  const mayAsk = io.ask !== undefined && smtp?.tls === true && user === undefined
  const isPlain =
    options.smtpNoTls ||
    (mayAsk && (await lacksTls(smtp)) && (await agrees(context, texts.get('say.ask.smtpNoTls'))))
  const text = `# Written by tranca init. All fields: docs/configuration.md.\n${stringify(settingsWith(isPlain))}`
  return { [ALARM_FILE]: text, ...authority }
}

/** Sends a test alarm. A failure is only a warning, and `tranca doctor` reports it until a delivery works. */
export async function tryAlarms(connected: Context, folder: string, own: Config): Promise<void> {
  const file = join(folder, ALARM_FILE)
  if (!(await testAlarms(connected, { own, settings: readSettings(file) })))
    connected.out.warn('say.initAlarmsFailed', { file })
}

async function smtpPassword(
  { io, texts }: Context,
  { smtpPasswordFile: file }: SetupOptions,
): Promise<string> {
  if (file !== undefined) return readSecret(file)
  if (io.askSecret !== undefined) return io.askSecret(texts.get('say.ask.smtpPassword'))
  throw usage(texts.get('say.onlyWith', { flag: '--smtp-user', other: '--smtp-password-file' }))
}
