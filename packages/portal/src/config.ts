import { dirname, resolve } from 'node:path'
import {
  boolean,
  type Check,
  FieldError,
  integer,
  list,
  oneOf,
  optional,
  record,
} from '@tranca/license-key/shape'
import { readYaml } from '@tranca/tool/settings'
import { line } from './checks.ts'
import { type HookEvent, hookEvents } from './service.ts'

/** The file of `tranca-portal serve`: see docs/vendor-service.md. */
export interface Config {
  readonly listen: string
  /** The address at which customers reach the portal. */
  readonly url: string
  readonly vendor: string
  readonly phone: string
  readonly language?: 'pt-BR' | 'en'
  /** The place of the store: a folder, or a `postgres://...` address. */
  readonly store: string
  /** The socket of `tranca-vendor sign-agent`. */
  readonly signing: string
  readonly tls?: { readonly cert: string; readonly key: string }
  readonly mail?: {
    readonly server: string
    readonly from: string
    readonly user?: string
    readonly passwordFile?: string
  }
  readonly backup?: { readonly folder: string; readonly keep?: number }
  readonly webhooks?: readonly {
    readonly url: string
    readonly secretFile: string
    readonly events?: readonly HookEvent[]
  }[]
  /** True permits listening without TLS on an address that other machines can reach. */
  readonly insecure?: boolean
}

const address: Check<string> = (value, field) => {
  if (typeof value === 'string' && /^(\[[0-9a-f:]+\]|[\w.-]+):\d{1,5}$/i.test(value)) return value
  throw new FieldError(field, value, 'an address such as 127.0.0.1:8443')
}

const url: Check<string> = (value, field) => {
  if (typeof value === 'string' && URL.canParse(value) && /^https?:\/\/[^/@]+$/.test(value)) return value
  throw new FieldError(
    field,
    value,
    'an address such as https://licenses.vendor.example, without a slash at its end',
  )
}

const checkShape = record<Config>({
  listen: address,
  url,
  vendor: line,
  phone: line,
  language: optional(oneOf(['pt-BR', 'en'])),
  store: line,
  signing: line,
  tls: optional(record<NonNullable<Config['tls']>>({ cert: line, key: line })),
  mail: optional(
    record<NonNullable<Config['mail']>>({
      server: line,
      from: line,
      user: optional(line),
      passwordFile: optional(line),
    }),
  ),
  backup: optional(
    record<NonNullable<Config['backup']>>({ folder: line, keep: optional(integer({ min: 1, max: 10_000 })) }),
  ),
  webhooks: optional(
    list(
      record<NonNullable<Config['webhooks']>[number]>({
        url: line,
        secretFile: line,
        events: optional(list(oneOf(hookEvents), { max: hookEvents.length })),
      }),
      { max: 32, unique: (hook) => hook.url, of: 'url' },
    ),
  ),
  insecure: optional(boolean),
})

/** Reads a configuration. Files in it are relative to its own folder. @throws FieldError, FileError */
export function readConfig(file: string): Config {
  const { value, lineOf } = readYaml(file)
  try {
    return configOf(value, file)
  } catch (error) {
    if (error instanceof FieldError) error.message = `${file}:${lineOf(error.field) ?? 1}: ${error.message}`
    throw error
  }
}

function configOf(value: unknown, file: string): Config {
  const config = checkShape(value, '')
  const isLocal = /^(127\.|localhost:|\[::1\])/.test(config.listen)
  if (!isLocal && config.tls === undefined && config.insecure !== true) {
    throw new FieldError('listen', config.listen, 'an address of this machine, or tls')
  }
  const from = (path: string) => resolve(dirname(file), path)
  const { store, signing, tls, mail, backup, webhooks } = config
  return {
    ...config,
    store: /^postgres(ql)?:/.test(store) ? store : from(store),
    signing: from(signing),
    ...(tls && { tls: { cert: from(tls.cert), key: from(tls.key) } }),
    ...(mail && { mail: { ...mail, ...(mail.passwordFile && { passwordFile: from(mail.passwordFile) }) } }),
    ...(backup && { backup: { ...backup, folder: from(backup.folder) } }),
    ...(webhooks && { webhooks: webhooks.map((hook) => ({ ...hook, secretFile: from(hook.secretFile) })) }),
  }
}
