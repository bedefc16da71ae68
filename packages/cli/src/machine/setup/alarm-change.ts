import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { readPem, readSecret, readText } from '@tranca/tool/saved-file'
import { type Document, parseDocument } from 'yaml'
import { idOf } from '../../alarm/saved-memory.ts'
import { type AlarmSettings, checkSettings, readSettings } from '../../alarm/settings.ts'
import type { Context } from '../../context.ts'
import { rewriteFile } from '../../given-files.ts'
import { ALARM_CA_FILE, ALARM_FILE } from '../cluster-settings.ts'
import { alarmFilesOf, tryAlarms } from '../init/alarms.ts'
import { listOf, type SetupOptions } from '../options.ts'
import { connectedTo, startAlarms } from '../service.ts'
import { writeClusterFiles } from '../writer.ts'

// Both `tranca init --config` and people edit alarm.yml. To keep edits by hand, the command writes a setting only when
// the option for that setting has changed since the last run. The command stores digests of its last options in a
// comment line of alarm.yml, so that the digests are copied with the file when a member joins or a backup is restored.

const RECORD_START = '# Keep this line. tranca init --config last applied: '
const RECORD_LINE = new RegExp(`^${RECORD_START}(.*)\\r?\\n?`, 'm')

/** The path in alarm.yml of each option that sets a single field. */
const FIELDS = {
  language: ['language'],
  watcher: ['watcher'],
  alarmCa: ['ca'],
  smtp: ['smtp', 'url'],
  smtpUser: ['smtp', 'user'],
  smtpPasswordFile: ['smtp', 'password'],
  smtpNoTls: ['smtp', 'tls'],
} as const

type AlarmOption = keyof typeof FIELDS | 'mail' | 'webhook' | 'webhookFormat'
/**
 * The values of each alarm option. An empty list turns the setting off, and a missing option leaves the setting
 * unchanged.
 */
type Values = Partial<Record<AlarmOption, readonly string[] | undefined>>

/** The change to alarm.yml that one run of `tranca init --config` has planned. */
export interface AlarmChange {
  /** The alarm settings as they will be after the change. */
  readonly settings: Partial<AlarmSettings>
  /** The options that change a setting of alarm.yml in this run. */
  readonly applied: readonly AlarmOption[]
  /**
   * The options that differ from alarm.yml, but are not applied. The file has no record of the last run's options, so
   * its settings may have been edited by hand.
   */
  readonly undecided: readonly string[]
  /** The new content of each alarm file that must be written, such as alarm.yml, by the file's name. */
  readonly files: Readonly<Record<string, string>>
}

/**
 * Works out how the options change alarm.yml, and writes nothing.
 *
 * @throws FileError if alarm.yml is wrong, or would be wrong with these options
 */
export async function planAlarms(
  context: Context,
  folder: string,
  options: SetupOptions,
): Promise<AlarmChange> {
  const file = join(folder, ALARM_FILE)
  const isNew = !existsSync(file)
  const before = isNew ? (await alarmFilesOf(context, options))?.[ALARM_FILE] : readText(file)
  if (before === undefined) return { settings: {}, applied: [], undecided: [], files: {} }
  const current = isNew ? undefined : readSettings(file)
  const inForce = valuesInForce(current ?? {}, options.webhook)
  const recorded = RECORD_LINE.exec(before)?.[1]?.trim()
  const record = new URLSearchParams(recorded)
  const text = before.replace(RECORD_LINE, '')
  const document = parseDocument(text)
  const applied: AlarmOption[] = []
  const undecided: AlarmOption[] = []
  const given = valuesGiven(options, current?.smtp?.user)
  for (const option of Object.keys(given) as AlarmOption[]) {
    const isLogin = option === 'smtpUser' || option === 'smtpPasswordFile'
    const isNewServer = applied.includes('smtp')
    // Skip the SMTP user and password of the options if alarm.yml keeps a different mail server than the options name.
    // Otherwise the login for one server would be sent to another.
    if (isLogin && !isNewServer && options.smtp !== undefined && options.smtp !== current?.smtp?.url) continue
    // A new mail server inherits neither the login nor `tls: false` from the old one, and a new login needs TLS. These
    // settings then come from the options alone, even if they were edited by hand.
    const isReset = isLogin
      ? isNewServer
      : option === 'smtpNoTls' && (isNewServer || applied.includes('smtpUser'))
    const wanted = given[option] ?? (isReset ? [] : undefined)
    const actual = inForce[option] ?? []
    if (wanted === undefined) {
      if (actual.length === 0) record.delete(option)
      continue
    }
    const last = listOf(record.get(option) ?? '')
    const added = wanted.filter((value) => !last.includes(idOf(value)) && !actual.includes(value))
    const dropped = actual.filter((value) => last.includes(idOf(value)) && !wanted.includes(value))
    // When the webhook changes, its format must be written again, even if the format option is the same as in the last
    // run.
    const isForNewWebhook = option === 'webhookFormat' && applied.includes('webhook')
    if (wanted.length === 0) record.delete(option)
    else record.set(option, wanted.map(idOf).join(','))
    const isForced = isForNewWebhook || (isReset && wanted[0] !== actual[0])
    const isTarget = option === 'mail' || option === 'webhook'
    // A mail address or webhook that was removed from the options stays in alarm.yml, unless the same option also adds
    // a new one.
    const isChanged = added.length > 0 || (dropped.length > 0 && !isTarget)
    if (!isChanged && !isForced) continue
    const overwrites = actual.length > 0 && option !== 'mail' && option !== 'language'
    if (overwrites && recorded === undefined && !isForced) undecided.push(option)
    else {
      applied.push(option)
      if (isNew) continue
      if (isTarget)
        changeTargets(document, option, {
          added,
          dropped,
          isSingle: last.length === 1 && wanted.length === 1,
        })
      else changeField(document, option, wanted[0], options.webhook)
    }
  }
  const ca = applied.includes('alarmCa') ? given.alarmCa![0]! : current?.ca
  const settings = { ...checkSettings(document.toJS(), ALARM_FILE), ca }
  const body = applied.length === 0 || isNew ? text : document.toString({ lineWidth: 0 })
  const after = record.size === 0 ? body : `${body.replace(/\n?$/, '\n')}${RECORD_START}${record}\n`
  const files = {
    ...(applied.includes('alarmCa') && { [ALARM_CA_FILE]: ca! }),
    ...(after !== before && { [ALARM_FILE]: after }),
  }
  return { settings, applied, undecided, files }
}

/** Writes the planned change to this member's alarm files, and sends a test alarm if a setting has changed. */
export async function changeAlarms(context: Context, folder: string, change: AlarmChange): Promise<void> {
  const { [ALARM_FILE]: text, ...others } = change.files
  if (text === undefined || change.undecided.length > 0) return
  const file = join(folder, ALARM_FILE)
  writeClusterFiles(folder, others)
  if (existsSync(file)) rewriteFile(file, text)
  else {
    writeClusterFiles(folder, change.files)
    await startAlarms(context, folder)
  }
  if (change.applied.length === 0) return
  const { loadConfig } = await import('@tranca/node')
  const config = loadConfig(join(folder, 'node.yml'))
  await tryAlarms(connectedTo(context, folder, config), folder, config)
}

/**
 * Returns the alarm settings that the options ask for. Each setting comes after those that it depends on. The password
 * file is ignored unless the options or alarm.yml (`userInForce`) name a user.
 */
function valuesGiven(options: SetupOptions, userInForce: string | undefined): Values {
  const { alarmCa, language, mail, smtp, smtpNoTls, smtpPasswordFile, smtpUser, watcher, webhook } = options
  const hasUser = (smtpUser ?? userInForce) !== undefined
  const one = (value: string | undefined) => (value === undefined ? undefined : [value])
  return {
    language: one(language),
    mail: mail === undefined ? undefined : listOf(mail),
    webhook: one(webhook),
    webhookFormat: one(options.webhookFormat),
    watcher: one(watcher),
    alarmCa: one(alarmCa && readPem(alarmCa)),
    smtp: one(smtp),
    smtpUser: one(smtpUser),
    smtpPasswordFile: hasUser ? one(smtpPasswordFile && readSecret(smtpPasswordFile)) : undefined,
    smtpNoTls: smtpNoTls === undefined ? undefined : smtpNoTls ? ['true'] : [],
  }
}

function valuesInForce(settings: Partial<AlarmSettings>, webhook: string | undefined): Values {
  const { ca, language, smtp, targets = [], watcher } = settings
  const present = (...values: (string | undefined)[]) => values.filter((value) => value !== undefined)
  const webhooks = targets.filter((target) => target.webhook !== undefined)
  return {
    language: present(language),
    mail: present(...targets.map(({ mail }) => mail)),
    webhook: present(...webhooks.map((target) => target.webhook)),
    webhookFormat: present((webhooks.find((target) => target.webhook === webhook) ?? webhooks[0])?.format),
    watcher: present(watcher),
    alarmCa: present(ca),
    smtp: present(smtp?.url),
    smtpUser: present(smtp?.user),
    smtpPasswordFile: present(smtp?.password),
    smtpNoTls: smtp?.tls === false ? ['true'] : [],
  }
}

/** Adds and removes alarm targets of one kind, mail addresses or webhooks, in the parsed alarm.yml. */
function changeTargets(
  document: Document,
  way: 'mail' | 'webhook',
  change: {
    readonly added: readonly string[]
    readonly dropped: readonly string[]
    /**
     * True if the mail or webhook option of `tranca init --config` names exactly one address, both in the last run and
     * in this one. The address's entry under `targets` in alarm.yml is then edited in place, and keeps its other
     * fields, such as its quiet hours.
     */
    readonly isSingle: boolean
  },
): void {
  const { added, dropped, isSingle } = change
  const places = placesOf(document, way, dropped)
  if (isSingle && added.length === 1 && places.length === 1)
    return document.setIn(['targets', places[0], way], added[0])
  for (const at of places.reverse()) document.deleteIn(['targets', at])
  if (!document.has('targets')) document.set('targets', document.createNode([]))
  for (const value of added) document.addIn(['targets'], document.createNode({ [way]: value }))
}

/** Sets the field of alarm.yml that belongs to an option, or deletes it if the value is undefined. */
function changeField(
  document: Document,
  option: keyof typeof FIELDS | 'webhookFormat',
  value: string | undefined,
  webhook: string | undefined,
): void {
  const paths =
    option === 'webhookFormat'
      ? placesOf(document, 'webhook', [webhook!]).map((at) => ['targets', at, 'format'])
      : [FIELDS[option]]
  const written = option === 'alarmCa' ? ALARM_CA_FILE : option === 'smtpNoTls' ? false : value
  for (const path of paths) {
    if (value === undefined) document.deleteIn(path)
    else document.setIn(path, written)
  }
}

/** Returns the indexes of the entries under `targets` in alarm.yml that send alarms to one of these addresses. */
function placesOf(document: Document, way: 'mail' | 'webhook', addresses: readonly string[]): number[] {
  const { targets = [] } = document.toJS() as Partial<AlarmSettings>
  return targets.flatMap((target, at) => (addresses.includes(target[way] ?? '') ? [at] : []))
}
