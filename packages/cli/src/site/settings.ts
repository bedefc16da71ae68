import { join, resolve } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { isRefusedAs, readPem, readText } from '@tranca/tool/saved-file'
import { Context } from '../context.ts'
import { parseDuration } from '../durations.ts'
import { CliError, complaint, failed } from '../errors.ts'
import { INSTALLED } from '../installed.ts'

/** How this site reaches its center: written by `tranca site join`, read by `tranca site run`. */
export interface SiteSettings {
  readonly version: 1
  readonly center: string
  /** The absolute paths of the credentials for the center. `site join` stores copies beside this settings file. */
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  readonly tokenFile?: string
  readonly lease: string
}

export const SITE_FILE = join(INSTALLED.config, 'site.json')
export const DEFAULT_LEASE = '24h'
const HOUR_MS = 3_600_000
const LEASE_HOURS_MAX = 168

export interface CenterOptions {
  readonly center?: string
  readonly centerCa?: string
  readonly centerCert?: string
  readonly centerKey?: string
  readonly centerTokenFile?: string
  readonly lease?: string
  readonly config?: string
}

/** Returns a site's settings from the command line, or undefined if `--center` is not given. */
export function settingsFrom(options: CenterOptions): SiteSettings | undefined {
  if (options.center === undefined) return undefined
  const file = (path: string | undefined) => (path === undefined ? undefined : resolve(path))
  const files = {
    ca: file(options.centerCa),
    cert: file(options.centerCert),
    key: file(options.centerKey),
    tokenFile: file(options.centerTokenFile),
  }
  const given = Object.fromEntries(Object.entries(files).filter(([, path]) => path !== undefined))
  return { version: 1, center: options.center, ...given, lease: options.lease ?? DEFAULT_LEASE }
}

/**
 * Reads the settings that `site join` has saved.
 * @throws CliError if this machine has joined no center
 */
export function readSettings(file = SITE_FILE): SiteSettings {
  let text: string
  try {
    text = readText(file)
  } catch (error) {
    if (isRefusedAs(error, 'notFound')) throw new CliError('notJoined', file, { file })
    throw error
  }
  try {
    const settings = JSON.parse(text) as SiteSettings
    if (settings?.version === 1 && typeof settings.center === 'string') return settings
  } catch {
    // Invalid JSON gets the same error below as any other wrong file.
  }
  throw complaint('notSiteFile', { file })
}

const COPY_SUFFIXES = { ca: '-ca.crt', cert: '.crt', key: '.key', tokenFile: '.token' } as const

/**
 * Saves a site's settings with copies of its credentials.
 * The service may be unable to read the originals, and people delete them.
 */
export function writeSettings(settings: SiteSettings, file = SITE_FILE): void {
  try {
    const copies = Object.entries(COPY_SUFFIXES).flatMap(([field, suffix]) => {
      const original = settings[field as keyof typeof COPY_SUFFIXES]
      if (original === undefined) return []
      return [{ field, path: resolve(`${file}.center${suffix}`), text: readPem(original) }]
    })
    for (const { path, text } of copies) writeWhole(path, text, 0o600)
    const stored = { ...settings, ...Object.fromEntries(copies.map(({ field, path }) => [field, path])) }
    writeWhole(file, `${JSON.stringify(stored, null, 2)}\n`, 0o600)
  } catch (error) {
    throw failed(`--config: ${file}`, error)
  }
}

export function leaseOf({ lease }: SiteSettings): number {
  const leaseMs = parseDuration(lease)
  if (leaseMs >= HOUR_MS && leaseMs <= LEASE_HOURS_MAX * HOUR_MS) return leaseMs
  throw complaint('leaseRange', { lease, max: LEASE_HOURS_MAX })
}

/** Returns a context whose requests go to the center, and not to the site's own cluster. */
export function centerOf({ io, texts, timeoutMs }: Context, settings: SiteSettings): Context {
  const { center: addresses, ca, cert, key, tokenFile } = settings
  const files = { ca, cert, key, tokenFile }
  const given = Object.fromEntries(Object.entries(files).filter(([, path]) => path !== undefined))
  // Drop the `TRANCA_` variables, because they describe the site's own cluster and not the center.
  const env = { PATH: io.env.PATH }
  return new Context({ ...io, env }, texts, {
    ...given,
    addresses,
    namespace: 'site',
    timeout: `${timeoutMs}ms`,
  })
}
