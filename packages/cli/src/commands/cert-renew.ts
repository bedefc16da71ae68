import { X509Certificate } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { certificateFiles, issuerOf, memberFiles } from '@tranca/certificates'
import { hostsIn } from '@tranca/certificates/internal'
import type { Command } from 'commander'
import { type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { formatMoment } from '../durations.ts'
import { usage } from '../errors.ts'
import { readGiven, rewriteFile } from '../given-files.ts'
import { INSTALLED } from '../installed.ts'
import { DAYS, openAuthority, readKeptAuthority } from '../machine/authority-folder.ts'
import { notAccepted, updateMember } from '../machine/renewal/member-certificates.ts'
import { renewMember } from '../machine/renewal/renew-member.ts'
import { wholeNumber } from '../numbers.ts'

const DAYS_MAX = 3_650
const DAY_MS = 86_400_000

interface RenewOptions {
  readonly days?: string
  readonly dir?: string
  readonly due?: boolean
}

export function addRenew(kit: Kit, cert: Command): void {
  leaf(
    kit,
    cert,
    {
      name: 'renew',
      help: 'help.cert.renew',
      args: [
        ['[folder]', 'argument.renewFolder'],
        ['[files...]', 'argument.renewFiles'],
      ],
      options: [
        ['--days <count>', 'option.days', String(DAYS)],
        ['--due', 'option.renewDue'],
        ['--dir <folder>', 'option.initDir', INSTALLED.config],
      ],
      shared: 'output',
      examples: [
        'tranca cert renew',
        'tranca cert renew certs certs/members/n1.crt',
        'tranca cert renew certs certs/members/*.crt certs/clients/*.crt',
        'tranca cert renew certs certs/clients/maria.crt --days 90',
      ],
      exits: ['ok', 'usage'],
    },
    renew,
  )
}

interface Renewed {
  readonly file: string
  readonly pem: string
}

/**
 * Runs `tranca cert renew`. Without a folder, a member that keeps the authority renews its own certificates.
 * Any other machine renews all certificates that `tranca init` has made, and their copies on this machine.
 */
async function renew(
  context: Context,
  options: RenewOptions,
  given: string | undefined,
  files: readonly string[],
): Promise<void> {
  const { io, out } = context
  const days = daysOf(options)
  const config = resolve(options.dir ?? INSTALLED.config)
  if (options.due === true) {
    if (given !== undefined || options.days !== undefined) throw usage(context.texts.get('say.renewDueAlone'))
    return list(context, (await renewMember(context, config)).renewed)
  }
  const kept = given === undefined ? readKeptAuthority(config) : undefined
  if (kept !== undefined) {
    const own = await updateMember(config, { kept, nowMs: io.now(), days })
    for (const file of own) warnOfShort(context, { file, pem: readGiven(config, file), days })
    return list(context, own)
  }
  const folder = given ?? memberFiles(config).certs
  const authority = await openAuthority(folder)
  const renewed: Renewed[] = []
  for (const file of files.length > 0 ? files : allIn(folder)) {
    const pem = await authority.renew(readGiven('<files>', file), file, { nowMs: io.now(), days })
    renewed.push({ file, pem })
  }
  const copies = given === undefined ? copiesOf(renewed, config) : []
  const written = [...renewed, ...copies]
  for (const { file, pem } of written)
    mustBeAccepted(pem, { folder, config: given === undefined ? config : dirname(file) })
  for (const { file, pem } of written) rewriteFile(file, pem)
  for (const { file, pem } of renewed) warnOfShort(context, { file, pem, days })
  const names = written.map(({ file }) => file)
  out.data(names, () => {
    for (const name of names) out.line(name)
    if (given === undefined) sayCopies(context, { config, folder, renewed })
  })
}

function list({ out }: Context, files: readonly string[]): void {
  out.data(files, () => {
    for (const file of files) out.line(file)
  })
}

/** Throws if `config` is a member's folder whose ca.crt refuses the certificate, as after a change of authority. */
function mustBeAccepted(pem: string, { config, folder }: { config: string; folder: string }): void {
  const { ca, node } = memberFiles(config)
  const isMember = existsSync(ca) && existsSync(node.cert)
  if (isMember && issuerOf(pem, readGiven(config, ca)) === undefined) throw notAccepted(folder, ca)
}

function allIn(folder: string): string[] {
  return ['members', 'clients'].flatMap((kind) => {
    const place = join(folder, kind)
    const names = existsSync(place) ? readdirSync(place) : []
    return names.filter((name) => name.endsWith('.crt')).map((name) => join(place, name))
  })
}

/** Finds the copies of the renewed certificates, in this machine's folder and in those prepared for other machines. */
function copiesOf(renewed: readonly Renewed[], config: string): Renewed[] {
  const others = join(config, 'others')
  const machines = existsSync(others) ? readdirSync(others).map((name) => join(others, name)) : []
  return [config, ...machines]
    .flatMap((machine) => ['node.crt', 'admin.crt'].map((name) => join(machine, name)))
    .filter((file) => existsSync(file))
    .flatMap((file) => {
      const { publicKey } = new X509Certificate(readGiven(config, file))
      const found = renewed.find(({ pem }) => new X509Certificate(pem).publicKey.equals(publicKey))
      return found === undefined ? [] : [{ file, pem: found.pem }]
    })
}

function sayCopies(
  { out }: Context,
  { config, folder, renewed }: { config: string; folder: string; renewed: readonly Renewed[] },
): void {
  const node = join(config, 'node.crt')
  // node.crt is absent if the authority is kept on a machine that is not a member.
  const own = existsSync(node) ? readGiven(config, node) : ''
  const admin = certificateFiles(folder).client('admin').cert
  for (const { file, pem } of renewed) {
    if (basename(dirname(file)) !== 'members' || pem === own) continue
    // The first host in a member's certificate is the one that the administrator gave for its machine.
    const [host = '?'] = hostsIn(new X509Certificate(pem))
    const words = { name: basename(file, '.crt'), host, file, admin, to: config }
    out.say(process.platform === 'win32' ? 'say.renewCopyWindows' : 'say.renewCopy', words)
  }
  const programs = renewed.filter(({ file }) => basename(dirname(file)) === 'clients' && file !== admin)
  if (programs.length > 0)
    out.say('say.renewPrograms', { names: programs.map(({ file }) => basename(file, '.crt')).join(', ') })
}

/** Warns if a certificate ends earlier than requested, because it cannot outlast its authority. */
export function warnOfShort(
  { io, out }: Context,
  { days, file, pem }: Renewed & { readonly days: number },
): void {
  const untilMs = Date.parse(new X509Certificate(pem).validTo)
  if (untilMs < io.now() + (days - 1) * DAY_MS)
    out.warn('say.certShort', { file, until: formatMoment(untilMs) })
}

export function daysOf(options: { readonly days?: string }): number {
  return wholeNumber('--days', options.days, 1, DAYS_MAX) ?? DAYS
}
