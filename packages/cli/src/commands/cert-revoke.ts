import { certificatesIn } from '@tranca/certificates'
import type { ResultOf } from '@tranca/client'
import { collect } from '@tranca/client/internal'
import { readSecret, readText } from '@tranca/tool/saved-file'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { type NewCredential, ofCertificate, ofToken, record } from '../credentials.ts'
import { formatMoment } from '../durations.ts'
import { CliError, Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { given } from '../given-files.ts'
import { rowLimit, warnOfMore } from '../pages.ts'

/** Adds `cert list`, `cert revoke` and `cert allow`, which manage the cluster's list of client credentials. */
export function addRevocation(kit: Kit, cert: Command): void {
  const exits = ['ok', 'refused', 'usage', 'unreachable', 'timeout'] as const
  const name = ['<name>', 'argument.revokedName'] as const
  leaf(
    kit,
    cert,
    {
      name: 'list',
      help: 'help.cert.list',
      args: [['[name]', 'argument.listedName']],
      options: [['--limit <count>', 'option.limit', '1000']],
      shared: 'nodes',
      examples: ['tranca cert list', 'tranca cert list appserver-1', 'tranca cert list -o json'],
      exits,
    },
    list,
  )
  leaf(
    kit,
    cert,
    {
      name: 'revoke',
      help: 'help.cert.revoke',
      args: [name],
      options: [
        ['--serial <serial>', 'option.revokeSerial'],
        ['--reason <text>', 'option.revokeReason'],
        ['--force', 'option.revokeForce'],
      ],
      shared: 'nodes',
      examples: [
        'tranca cert revoke appserver-1',
        "tranca cert revoke appserver-1 --reason 'the server was stolen'",
        'tranca cert revoke appserver-1 --serial 4be1a07c93d25f68',
      ],
      exits,
    },
    revoke,
  )
  leaf(
    kit,
    cert,
    {
      name: 'allow',
      help: 'help.cert.allow',
      args: [name, ['<file>', 'argument.allowedFile']],
      options: [['--force', 'option.allowForce']],
      shared: 'nodes',
      examples: [
        'tranca cert allow appserver-1 appserver-1.crt',
        'tranca cert allow appserver-2 appserver-2.token',
        'tranca cert allow appserver-1 appserver-1.crt --force',
      ],
      exits,
    },
    allow,
  )
}

type Client = ResultOf<'credential.list'>['clients'][number]

/** How many characters of a certificate's serial number are shown, so that the table fits into 80 columns. */
const SERIAL_SHOWN = 16
/** The shortest abbreviation of a serial number. Fewer digits are taken as a whole serial number. */
const DIGITS_MIN = 6

async function list(context: Context, options: { limit?: string }, name: string | undefined): Promise<void> {
  const { out } = context
  const limit = rowLimit(options.limit)
  await mustKeepList(context)
  const { rows, total } = await clientsOf(context, name, limit)
  out.data(rows, () => {
    out.table(
      ['name', 'role', 'certSerial', 'until', 'state'],
      rows.flatMap((client) => linesOf(context, client)),
    )
    const revocation = name === undefined ? undefined : rows[0]?.revocation
    if (revocation)
      out.say('say.revokedBy', {
        ...revocation,
        at: formatMoment(revocation.atMs),
        reason: revocation.reason || '-',
      })
  })
  warnOfMore(out, limit, total)
}

function linesOf({ out }: Context, { credentials, name, revocation }: Client): string[][] {
  const lines = credentials.map(({ endMs, role, serial, state }) => {
    const until = endMs === 0 ? '' : formatMoment(endMs).split(' ')[0]!
    return [name, role, serial.slice(0, SERIAL_SHOWN), until, out.word(`credential.${state}`)]
  })
  if (revocation === undefined) return lines
  return [...lines, [name, '', out.word('credential.others'), '', out.word('credential.revoked')]]
}

function clientsOf(context: Context, name: string | undefined, limit: number) {
  const where = (client: Client) => name === undefined || client.name === name
  return context.withAdmin((admin) => collect(admin, { op: 'credential.list' }, 'clients', { limit, where }))
}

interface RevokeOptions {
  readonly serial?: string
  readonly reason?: string
  readonly force?: boolean
}

async function revoke(context: Context, options: RevokeOptions, name: string): Promise<void> {
  const { out, timeoutMs: deadlineMs } = context
  const { force = false, reason = '', serial: shown } = options
  await mustKeepList(context)
  const serial = shown === undefined ? undefined : await wholeSerial(context, name, shown)
  const { sessions } = await context.withSession((session) =>
    session.request({ op: 'credential.revoke', name, serial, reason, force }, { deadlineMs }),
  )
  out.data({ name, serial, sessions }, () => {
    out.say(serial === undefined ? 'say.revoked' : 'say.revokedSerial', {
      name,
      serial: serial ?? '',
      sessions,
    })
    if (name === 'admin') out.say('say.revokedAdmin')
    out.say('say.revokedBackup')
  })
}

/**
 * Expands an abbreviated serial number, as `cert list` shows it.
 * Otherwise `--force` would revoke a serial number that does not exist, and report success.
 */
async function wholeSerial(context: Context, name: string, text: string): Promise<string> {
  const { isToken, plainSerial } = await import('@tranca/node/internal')
  const serial = isToken({ serial: text }) ? text : plainSerial(text)
  if (!/^(?:token:)?[0-9a-f]{1,58}$/.test(serial)) throw usage(context.texts.get('say.notSerial', { text }))
  const all = await allCredentials(context)
  if (all.some((each) => each.name === name && each.serial === serial)) return serial
  const digits = (whole: string) => whole.replace(/^token:/, '').replace(/^0+/, '')
  if (digits(serial).length < DIGITS_MIN) return serial
  const similar = all.filter((each) => digits(each.serial).startsWith(digits(serial)))
  const [found, other] = similar.filter((each) => each.name === name)
  if (other !== undefined) throw usage(context.texts.get('say.serialAmbiguous', { text, name }))
  if (found !== undefined) return found.serial
  if (similar[0] !== undefined)
    throw usage(context.texts.get('say.serialOtherName', { text, name, found: similar[0].name }))
  return serial
}

async function allCredentials(context: Context) {
  const { rows } = await context.withAdmin((admin) => collect(admin, { op: 'credential.list' }, 'clients'))
  return rows.flatMap(({ credentials, name }) => credentials.map((each) => ({ ...each, name })))
}

async function allow(
  context: Context,
  options: { force?: boolean },
  name: string,
  file: string,
): Promise<void> {
  const { out, texts } = context
  const { request, ...rest } = await credentialIn(context, name, file)
  await mustKeepList(context)
  const { keyId, serial } = request
  const listed = async () => (await allCredentials(context)).filter((each) => each.serial === serial)
  // An access token has no client name in it, so look up whose it is in the cluster's list.
  const owners = keyId === '' ? (await listed()).map((each) => each.name) : []
  if (owners.length > 0 && !owners.includes(name))
    throw usage(texts.get('say.tokenOtherName', { file, name, found: owners[0] }))
  await record(context, { ...rest, request: { ...request, force: options.force === true } })
  // Read the credential's state back, because the members' configuration may still refuse it.
  const state = (await listed()).find((each) => each.name === name)?.state
  out.data({ name, serial, state }, () => state === 'valid' && out.say('say.allowed', { name, serial }))
  if (state === 'valid') return
  const key =
    state === 'notConfigured'
      ? 'say.allowedUnknown'
      : state === 'ended'
        ? 'say.allowedEnded'
        : 'say.allowedInVain'
  out.warn(key, { name, serial })
  throw new Exit(exitCodes.refused)
}

async function credentialIn({ texts }: Context, name: string, file: string): Promise<NewCredential> {
  const text = given('<file>', () => readText(file))
  if (!text.includes('-----BEGIN')) {
    const token = given('<file>', () => readSecret(file)).trim()
    if (/^[!-~]+$/.test(token)) return ofToken(token, name)
  }
  const [certificate] = certificatesIn(text)
  const found = certificate && (await ofCertificate(certificate))
  if (found === undefined) throw usage(texts.get('say.noCredentialIn', { file }))
  if (found.request.name !== name)
    throw usage(texts.get('say.certOtherName', { file, name, found: found.request.name }))
  return found
}

/** Throws if the cluster asks for no credentials. A revocation would then have no effect, but look like success. */
async function mustKeepList(context: Context): Promise<void> {
  const principal = await context.withAdmin((admin) => admin.principal())
  if (principal.name === '') throw new CliError('NO_CREDENTIALS', 'the cluster asks for no credentials')
}
