import { existsSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { certificateFiles, memberFiles } from '@tranca/certificates'
import type { Config } from '@tranca/node'
import { readText } from '@tranca/tool/saved-file'
import { parseDocument } from 'yaml'
import { z } from 'zod'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { readGiven } from '../given-files.ts'
import { type KeptAuthority, readKeptAuthority } from './authority-folder.ts'
import { listenerOf } from './configuration.ts'

// This file reads the settings that all members share. A joining machine and the recovery file get a copy of them.

/**
 * The files that node.yml may refer to, under the fixed names that they get on a new machine.
 * So neither another machine nor a recovery file can choose the path that is written.
 */
export const nodeFiles = {
  'vendor-public.pem': { field: ['license', 'vendorPublicKey'], isSecret: false },
  'borrow-private.pem': { field: ['license', 'borrowKey'], isSecret: true },
  'browsers.crt': { field: ['tls', 'browsers', 'cert'], isSecret: false },
  'browsers.key': { field: ['tls', 'browsers', 'key'], isSecret: true },
  'proxy-ca.pem': { field: ['license', 'validation', 'proxyCa'], isSecret: false },
  'proxy-login': { field: ['license', 'validation', 'proxyLoginFile'], isSecret: true },
  'directory-ca.pem': { field: ['http', 'directory', 'ca'], isSecret: false },
  'directory-password': { field: ['http', 'directory', 'bindPasswordFile'], isSecret: true },
} as const

export const ALARM_FILE = 'alarm.yml'
export const ALARM_CA_FILE = 'alarm-ca.pem'

export const templateSchema = z.object({
  /** The text of a member's node.yml, without its hardlocks. */
  configuration: z.string(),
  /** The host of the member from which the configuration was copied. A new member replaces it with its own. */
  host: z.string(),
})

export const secretsSchema = z.object({
  authority: z.custom<KeptAuthority>((value) => typeof value === 'object' && value !== null),
  /** The content of each file by its name: the files of `nodeFiles`, and the alarm settings. */
  files: z.record(z.string(), z.string()),
})

export type Template = z.infer<typeof templateSchema>
export type Secrets = z.infer<typeof secretsSchema>

/** Reads the authority that a member keeps, or the one that `tranca init` without `--start` has left in the folder. */
export function authorityOf(folder: string): KeptAuthority | undefined {
  const kept = readKeptAuthority(folder)
  const { cert, key } = certificateFiles(memberFiles(folder).certs).authority
  if (kept !== undefined || !existsSync(cert) || !existsSync(key)) return kept
  return { version: 1, current: { cert: readGiven('certs', cert), key: readGiven('certs', key) } }
}

/** Reads the settings and secrets that all members share from one member's configuration folder. */
export async function readClusterSettings(
  { texts }: Context,
  folder: string,
): Promise<{ config: Config; template: Template; secrets: Secrets }> {
  const { loadConfig } = await import('@tranca/node')
  const file = join(folder, 'node.yml')
  const config = loadConfig(file)
  const { tls } = config
  if (tls === undefined || tls.client !== undefined || tls.admin !== undefined)
    throw usage(texts.get('say.needsOwnTls', { file }))
  const authority = authorityOf(folder)
  if (authority === undefined)
    throw usage(texts.get('say.needsAuthority', { folder: memberFiles(folder).certs }))
  const document = parseDocument(readText(file))
  const files = alarmFiles(join(folder, ALARM_FILE))
  for (const [name, { field }] of Object.entries(nodeFiles)) {
    const path = document.getIn(field)
    if (typeof path !== 'string') continue
    files[name] = readGiven(field.join('.'), resolve(folder, path))
    document.setIn(field, name)
  }
  if (document.hasIn(['hardlock', 'devices'])) document.deleteIn(['hardlock', 'devices'])
  document.delete('generation')
  const own = config.members.find(({ id }) => id === config.id)?.client ?? config.listen.client!
  const template = {
    configuration: document.toString({ lineWidth: 0 }),
    host: listenerOf(own).host,
  }
  return { config, template, secrets: { authority, files } }
}

function alarmFiles(file: string): Record<string, string> {
  if (!existsSync(file)) return {}
  const text = readText(file)
  const document = parseDocument(text)
  const ca = document.get('ca')
  if (typeof ca !== 'string') return { [ALARM_FILE]: text }
  document.set('ca', ALARM_CA_FILE)
  return { [ALARM_FILE]: document.toString(), [ALARM_CA_FILE]: readGiven('ca', resolve(dirname(file), ca)) }
}
