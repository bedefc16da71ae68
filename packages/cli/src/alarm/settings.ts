import { dirname, resolve } from 'node:path'
import { FileError, readPem } from '@tranca/tool/saved-file'
import { checkSettings as check, readYaml } from '@tranca/tool/settings'
import { z } from 'zod'
import { languages } from '../texts/index.ts'

const time = /^([01]\d|2[0-3]):[0-5]\d$/
const quiet = z
  .string()
  .refine((text) => text.split('-').length === 2 && text.split('-').every((each) => time.test(each)), {
    error: "expected two times, such as '22:00-07:00'",
    params: { 'pt-BR': "esperavam-se dois horários, como '22:00-07:00'" },
  })

/** Returns true if a URL has only a protocol, a host and a port. A login is refused, because messages show the URL. */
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
    /** The mail server. `smtp:` begins TLS with STARTTLS, and `smtps:` uses TLS from the start. */
    url: z.string().refine((text) => isServer(text, ['smtp:', 'smtps:']), {
      error: 'expected smtp://host:port or smtps://host:port, without user and password',
      params: { 'pt-BR': 'esperava-se smtp://host:porta ou smtps://host:porta, sem usuário e senha' },
    }),
    /** The sender's address. The default is `user` if that is a mail address, and otherwise the recipient. */
    from: z.email().optional(),
    user: z.string().min(1).optional(),
    password: z.string().min(1).optional(),
    /** Whether TLS is required. `false` is for a mail relay in the local network that has no TLS. */
    tls: z.boolean().default(true),
  })
  .refine(({ password, user }) => (user === undefined) === (password === undefined), {
    error: 'expected both user and password, or none',
    params: { 'pt-BR': 'esperavam-se user e password juntos, ou nenhum dos dois' },
  })
  .refine(({ password, tls, url }) => tls || (password === undefined && !url.startsWith('smtps:')), {
    path: ['tls'],
    error: 'expected true with a password or with smtps:',
    params: { 'pt-BR': 'esperava-se true quando há senha ou smtps:' },
  })

const target = z
  .strictObject({
    mail: z.email().optional(),
    webhook: z.url({ protocol: /^https?$/ }).optional(),
    /** The format of a webhook's body. `webhookBody` describes the formats and the default. */
    format: z.enum(['text', 'teams', 'json']).optional(),
    /** A program that gets the alarm, and its arguments. It runs without a shell. */
    command: z.array(z.string().min(1)).min(1).max(50).optional(),
    /** The lowest severity that this target gets. With `bad`, it gets no warnings. */
    from: z.enum(['warn', 'bad']).default('warn'),
    /** The quiet hours. During them, only findings of the severity `bad` are sent, and the others wait. */
    quiet: quiet.optional(),
  })
  .refine(
    ({ command, mail, webhook }) => [command, mail, webhook].filter((way) => way !== undefined).length === 1,
    {
      error: 'expected one of mail, webhook and command',
      params: { 'pt-BR': 'esperava-se só um entre mail, webhook e command' },
    },
  )
  .refine(({ format, webhook }) => format === undefined || webhook !== undefined, {
    path: ['format'],
    error: 'expected only beside webhook',
    params: { 'pt-BR': 'só vale ao lado de webhook' },
  })

const schema = z
  .strictObject({
    language: z.enum(languages).optional(),
    /** How long a trouble must last before an alarm is sent. */
    afterMinutes: z.int().min(0).max(1_440).default(2),
    smtp: smtp.optional(),
    /** The program that sends mail if `smtp` is not set. It must work like `sendmail -t`, as msmtp does. */
    sendmail: z.string().min(1).default('/usr/sbin/sendmail'),
    /**
     * A PEM file with a further certificate authority to trust for webhooks, the proxy and the mail server.
     * The path is relative to the settings file.
     */
    ca: z.string().min(1).optional(),
    /** The proxy through which HTTPS webhooks are sent. */
    proxy: z
      .string()
      .refine((text) => isServer(text, ['http:', 'https:']), {
        error: 'expected http://host:port or https://host:port; user and password go into proxyLogin',
        params: {
          'pt-BR': 'esperava-se http://host:porta ou https://host:porta; usuário e senha ficam em proxyLogin',
        },
      })
      .optional(),
    proxyLogin: z
      .string()
      .refine((text) => /^[^:\p{Cc}]+:\P{Cc}*$/u.test(text), {
        error: 'expected user:password',
        params: { 'pt-BR': 'esperava-se usuário:senha' },
      })
      .optional(),
    /** The URL of an outside monitoring service, which is called every minute while the cluster serves. */
    watcher: z.url({ protocol: /^https?$/ }).optional(),
    targets: z.array(target).max(20).default([]),
  })
  .refine(({ targets, watcher }) => targets.length > 0 || watcher !== undefined, {
    path: ['targets'],
    error: 'expected at least one, or a watcher',
    params: { 'pt-BR': 'esperava-se pelo menos um, ou um watcher' },
  })
  .refine(({ proxy, proxyLogin }) => proxyLogin === undefined || proxy !== undefined, {
    path: ['proxyLogin'],
    error: 'expected only beside proxy',
    params: { 'pt-BR': 'só vale ao lado de proxy' },
  })

export type AlarmSettings = z.infer<typeof schema>
export type Smtp = z.infer<typeof smtp>
export type Target = AlarmSettings['targets'][number]

/**
 * Reads the alarm settings. In the result, `ca` is the content of the PEM file and not its path.
 * @throws FileError that names the line, the field and what was expected
 */
export function readSettings(file: string): AlarmSettings {
  const settings = withoutValues(() => check(readYaml(file), file, schema))
  const { ca } = settings
  return ca === undefined ? settings : { ...settings, ca: readPem(resolve(dirname(file), ca)) }
}

/**
 * Checks alarm settings that are not in a file yet.
 * @throws FileError that names the field and what was expected
 */
export function checkSettings(value: unknown, source: string): AlarmSettings {
  return withoutValues(() => check({ value, lineOf: () => undefined }, source, schema))
}

/**
 * Runs `read`, and removes the values from its errors, because many alarm settings are secrets.
 * It also hides the names of aliases: YAML reads a password that begins with `*` as an alias.
 */
function withoutValues(read: () => AlarmSettings): AlarmSettings {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    const problems = error.problems.map(({ value: _, ...problem }) =>
      problem.code === 'unknownAlias' ? { ...problem, values: { alias: '*...' } } : problem,
    )
    throw new FileError(error.file, problems)
  }
}
