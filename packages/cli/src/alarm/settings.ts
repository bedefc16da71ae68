import { dirname, resolve } from 'node:path'
import { type Parsed, readYaml } from '@tranca/tool/settings'
import { z } from 'zod'
import { usage } from '../errors.ts'
import { readGiven } from '../given-files.ts'
import { languages } from '../texts/index.ts'

const time = /^([01]\d|2[0-3]):[0-5]\d$/
const quiet = z
  .string()
  .refine((text) => text.split('-').length === 2 && text.split('-').every((each) => time.test(each)), {
    error: "expected two times, such as '22:00-07:00'",
  })

/** A server: protocol, host and port. A login does not belong into an address, because messages name the address. */
function isServer(text: string, protocols: readonly string[]): boolean {
  if (!URL.canParse(text)) return false
  const { hash, hostname, password, pathname, protocol, search, username } = new URL(text)
  return (
    protocols.includes(protocol) &&
    hostname !== '' &&
    pathname.length <= 1 &&
    username + password + search + hash === ''
  )
}

const smtp = z
  .strictObject({
    /** `smtp:` begins TLS with STARTTLS; `smtps:` has it from the start. */
    url: z.string().refine((text) => isServer(text, ['smtp:', 'smtps:']), {
      error: 'expected smtp://host:port or smtps://host:port, without user and password',
    }),
    /** Default: the user if that is an address, else the receiver. */
    from: z.email().optional(),
    user: z.string().min(1).optional(),
    password: z.string().min(1).optional(),
    /** `false` is for a relay in the own network that has no TLS. */
    tls: z.boolean().default(true),
  })
  .refine(({ password, user }) => (user === undefined) === (password === undefined), {
    error: 'expected both user and password, or none',
  })
  .refine(({ password, tls, url }) => tls || (password === undefined && !url.startsWith('smtps:')), {
    path: ['tls'],
    error: 'expected true with a password or with smtps:',
  })

const target = z
  .strictObject({
    mail: z.email().optional(),
    webhook: z.url({ protocol: /^https?$/ }).optional(),
    /** Of a webhook. Default: `text`. */
    format: z.enum(['text', 'teams', 'json']).optional(),
    /** A program and its arguments; no shell reads them. */
    command: z.array(z.string().min(1)).min(1).max(50).optional(),
    /** `bad`: not of warnings. */
    from: z.enum(['warn', 'bad']).default('warn'),
    /** Meanwhile only what is bad is told; the rest waits. */
    quiet: quiet.optional(),
  })
  .refine(
    ({ command, mail, webhook }) => [command, mail, webhook].filter((way) => way !== undefined).length === 1,
    { error: 'expected one of mail, webhook and command' },
  )
  .refine(({ format, webhook }) => format === undefined || webhook !== undefined, {
    path: ['format'],
    error: 'expected only beside webhook',
  })

const schema = z
  .strictObject({
    language: z.enum(languages).optional(),
    /** What is over sooner is not told. */
    afterMinutes: z.int().min(0).max(1_440).default(2),
    smtp: smtp.optional(),
    /** Without `smtp`: any program that takes a mail as `sendmail -t` does, such as msmtp. */
    sendmail: z.string().min(1).default('/usr/sbin/sendmail'),
    /** File (PEM) with an authority of your own, for webhooks, the proxy and the mail server. Relative to this file. */
    ca: z.string().min(1).optional(),
    /** For webhooks by https. */
    proxy: z
      .string()
      .refine((text) => isServer(text, ['http:', 'https:']), {
        error: 'expected http://host:port or https://host:port; user and password go into proxyLogin',
      })
      .optional(),
    proxyLogin: z
      .string()
      .regex(/^[^:\p{Cc}]+:\P{Cc}*$/u, { error: 'expected user:password' })
      .optional(),
    targets: z.array(target).min(1).max(20),
  })
  .refine(({ proxy, proxyLogin }) => proxyLogin === undefined || proxy !== undefined, {
    path: ['proxyLogin'],
    error: 'expected only beside proxy',
  })

export type AlarmSettings = z.infer<typeof schema>
export type Smtp = z.infer<typeof smtp>
export type Target = AlarmSettings['targets'][number]

/** Its `ca` is the text of the file. @throws CliError `USAGE` that names file, field and what was expected */
export function readSettings(file: string): AlarmSettings {
  const { value, lineOf } = readYaml(file)
  const settings = checkSettings(value, file, lineOf)
  const { ca } = settings
  return ca === undefined ? settings : { ...settings, ca: readGiven('ca', resolve(dirname(file), ca)) }
}

/** @throws CliError `USAGE` that names source, field and what was expected, and no value */
export function checkSettings(content: unknown, source: string, lineOf?: Parsed['lineOf']): AlarmSettings {
  const read = schema.safeParse(content)
  if (read.success) return read.data
  const complaints = read.error.issues.map((issue) => {
    const line = lineOf?.(issue.code === 'unrecognized_keys' ? [...issue.path, issue.keys[0]!] : issue.path)
    return `${source}${line === undefined ? '' : `:${line}`}: ${issue.path.join('.')}: ${issue.message}`
  })
  throw usage(complaints.join('\n'))
}
