import { X509Certificate } from 'node:crypto'
import { basename, join } from 'node:path'
import { certificateFiles, type FilePair, writePair, writeWhole } from '@tranca/certificates'
import type { CertifiedKey, Subject } from '@tranca/certificates/authority'
import { limits as wireLimits } from '@tranca/protocol'
import type { Command } from 'commander'
import {
  type CertifiedCluster,
  checkName,
  checkNewClusterName,
  hostList,
  isDnsName,
  membersOfConfig,
  membersOfList,
} from '../certified-members.ts'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { ofCertificate, tryToRecord } from '../credentials.ts'
import { formatMoment } from '../durations.ts'
import { complaint, Exit, usage } from '../errors.ts'
import { exitCodes } from '../exit-codes.ts'
import { mustBeNew, readGiven } from '../given-files.ts'
import {
  AUTHORITY_DAYS,
  authorityRoom,
  DAYS,
  openAuthority,
  permitOf,
  permitOption,
} from '../machine/authority-folder.ts'
import { wholeNumber } from '../numbers.ts'
import { addAuthority } from './cert-authority.ts'
import { addRenew, daysOf, warnOfShort } from './cert-renew.ts'
import { addRevocation } from './cert-revoke.ts'
import { chosenRole } from './role-option.ts'

const DAY_MS = 86_400_000

export function addCert(kit: Kit, program: Command): void {
  const cert = group(kit, program, 'cert', 'help.cert')
  const days = ['--days <count>', 'option.days', String(DAYS)] as const
  const force = ['--force', 'option.force'] as const
  const directory = ['<folder>', 'argument.certFolder'] as const
  const exits = ['ok', 'usage'] as const
  leaf(
    kit,
    cert,
    {
      name: 'init',
      help: 'help.cert.init',
      args: [directory],
      options: [
        ['-c, --config <file>', 'option.certConfig'],
        ['--cluster <name>', 'option.cluster'],
        ['--members <list>', 'option.certMembers'],
        ['--also <hosts>', 'option.also'],
        permitOption,
        days,
        force,
      ],
      shared: 'output',
      examples: [
        'tranca cert init certs --config cluster-configs/three-nodes-tls/n1.yml',
        'tranca cert init certs --cluster erp --members n1=10.0.0.1,n2=10.0.0.2,n3=10.0.0.3',
        'tranca cert init certs --config /etc/tranca/node.yml --also erp.example.com,10.0.0.9',
      ],
      exits,
    },
    init,
  )
  leaf(
    kit,
    cert,
    {
      name: 'client',
      help: 'help.cert.client',
      args: [directory, ['<name>', 'argument.clientName']],
      options: [['--role <role>', 'option.role'], ['--out <folder>', 'option.certOut'], days, force],
      shared: 'nodes',
      examples: [
        'tranca cert client certs appserver-1 --role client',
        'tranca cert client /etc/tranca/certs appserver-1 --role client --out appserver-1',
        'tranca cert client certs zabbix --role monitor --days 365',
        'tranca cert client certs maria --role admin -o json',
      ],
      exits,
    },
    client,
  )
  leaf(
    kit,
    cert,
    {
      name: 'member',
      help: 'help.cert.member',
      args: [directory, ['<name>', 'argument.memberName']],
      options: [['--id <number>', 'option.certId'], ['--hosts <list>', 'option.hosts'], days, force],
      shared: 'output',
      examples: [
        'tranca cert member certs n4 --id 4 --hosts 10.0.0.4',
        'tranca cert member certs n4 --id 4 --hosts erp4.example.com,10.0.0.4',
        'tranca cert member certs n2 --id 2 --hosts 10.0.0.12 --force',
      ],
      exits,
    },
    member,
  )
  addRevocation(kit, cert)
  addRenew(kit, cert)
  addAuthority(kit, cert)
  leaf(
    kit,
    cert,
    {
      name: 'show',
      help: 'help.cert.show',
      args: [['<files...>', 'argument.certFiles']],
      shared: 'output',
      examples: [
        'tranca cert show certs/ca.crt',
        'tranca cert show certs/members/*.crt',
        'tranca cert show certs/clients/admin.crt -o json',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    show,
  )
}

interface MakeOptions {
  readonly days?: string
  readonly force?: boolean
}

interface InitOptions extends MakeOptions {
  readonly config?: string
  readonly cluster?: string
  readonly members?: string
  readonly also?: string
  readonly permit?: string
}

async function init(context: Context, options: InitOptions, folder: string): Promise<void> {
  const { out, io } = context
  const days = daysOf(options)
  const { cluster, members, shared = [] } = await wanted(options)
  const also = [...new Set([...hostList('--also', options.also), ...shared])]
  const files = certificateFiles(folder)
  const admin = files.client('admin')
  const all = [files.authority, ...members.map((each) => files.member(each.name)), admin]
  if (!options.force) {
    mustBeNew(
      all.flatMap(({ cert, key }) => [cert, key]),
      'AUTHORITY_EXISTS',
    )
  }
  const { makeAuthority, Authority } = await authorityRoom()
  const nowMs = io.now()
  const scope = { hosts: [...members.flatMap(({ hosts }) => hosts), ...also], permit: permitOf(options) }
  const made = await makeAuthority(cluster, { nowMs, days: Math.max(AUTHORITY_DAYS, days) }, scope)
  const authority = await Authority.open(made)
  // Create all certificates before writing the first one, so that an error leaves no partial result.
  const pairs: { readonly files: FilePair; readonly pair: CertifiedKey }[] = [
    { files: files.authority, pair: made },
  ]
  for (const { id, name, hosts } of members) {
    const subject: Subject = { kind: 'member', id, name, hosts: [...hosts, ...also] }
    pairs.push({ files: files.member(name), pair: await authority.issue(subject, { nowMs, days }) })
  }
  const adminPair = await authority.issue({ kind: 'admin', name: 'admin' }, { nowMs, days })
  pairs.push({ files: admin, pair: adminPair })
  for (const one of pairs) writePair(one.files, one.pair)
  const tlsOf = (pair: FilePair) => ({ ca: files.authority.cert, ...pair })
  const data = {
    cluster,
    authority: files.authority,
    members: members.map((each) => ({ id: each.id, name: each.name, tls: tlsOf(files.member(each.name)) })),
    admin,
  }
  out.data(data, () => {
    for (const each of data.members) out.raw(configLines(each.name, each.tls))
    out.say('say.certInit', { cluster, members: members.length, ca: files.authority.cert })
    out.say('say.certCopy', { ca: files.authority.cert })
    out.say('say.certTry', { ca: files.authority.cert, ...admin })
  })
  out.warn('say.certOffline', { key: files.authority.key })
  if (!isDnsName(cluster)) out.warn('say.notDnsName', { cluster })
}

async function wanted(options: InitOptions): Promise<CertifiedCluster> {
  if (options.config !== undefined) {
    if (options.members !== undefined) throw complaint('oneOfThem', { flags: '--config and --members' })
    const found = await membersOfConfig(options.config)
    return { ...found, cluster: checkName('--cluster', options.cluster ?? found.cluster) }
  }
  if (options.members === undefined || options.cluster === undefined) {
    throw complaint('configOrCluster')
  }
  // `--force` replaces the certificates of an existing cluster, whose name need not be a DNS name.
  const cluster = options.force
    ? checkName('--cluster', options.cluster)
    : checkNewClusterName(options.cluster)
  return { cluster, members: membersOfList(options.members) }
}

/** Returns the `tls` lines for a member's node.yml. The paths are relative, because another machine uses the files. */
function configLines(name: string, tls: { ca: string; cert: string; key: string }): string {
  const lines = Object.entries(tls).map(([field, file]) => `  ${field}: ${basename(file)}`)
  return `# ${name}\ntls:\n${lines.join('\n')}\n\n`
}

interface ClientOptions extends MakeOptions {
  readonly role?: string
  readonly out?: string
}

async function client(context: Context, options: ClientOptions, folder: string, name: string): Promise<void> {
  const kind = chosenRole(options.role)
  const own = certificateFiles(folder)
  const usual = own.client(checkName('<name>', name))
  const { out } = options
  if (out === undefined) return issue(context, options, { folder, files: usual, subject: { kind, name } })
  const files = { cert: join(out, basename(usual.cert)), key: join(out, basename(usual.key)) }
  const ca = join(out, basename(own.authority.cert))
  if (files.cert === ca) throw usage(context.texts.get('say.certNamedCa'))
  await issue(context, options, { folder, files, subject: { kind, name }, ca })
}

interface MemberOptions extends MakeOptions {
  readonly id?: string
  readonly hosts?: string
}

async function member(context: Context, options: MemberOptions, folder: string, name: string): Promise<void> {
  const id = wholeNumber('--id', options.id, 1, wireLimits.memberIdMax)
  const hosts = hostList('--hosts', options.hosts)
  if (id === undefined || hosts.length === 0) throw complaint('idWithHosts')
  const files = certificateFiles(folder).member(checkName('<name>', name))
  await issue(context, options, { folder, files, subject: { kind: 'member', id, name, hosts } })
}

async function issue(
  context: Context,
  options: MakeOptions,
  wantedPair: {
    readonly folder: string
    readonly files: FilePair
    readonly subject: Subject
    /** The path to which the authority's certificate is copied, if any. */
    readonly ca?: string
  },
): Promise<void> {
  const { ca, folder, files, subject } = wantedPair
  const days = daysOf(options)
  if (!options.force) mustBeNew([files.cert, files.key], 'CERT_EXISTS')
  const authority = await openAuthority(folder)
  const pair = await authority.issue(subject, { nowMs: context.io.now(), days })
  writePair(files, pair)
  if (ca !== undefined) writeWhole(ca, readGiven(folder, certificateFiles(folder).authority.cert), 0o644)
  warnOfShort(context, { file: files.cert, pem: pair.cert, days })
  const credential = await ofCertificate(new X509Certificate(pair.cert))
  const recorded = credential && (await tryToRecord(context, credential, files.cert))
  context.out.data({ name: subject.name, ...files, ca, recorded }, () => {
    if (ca !== undefined) context.out.line(ca)
    context.out.line(files.cert)
    context.out.line(files.key)
  })
}

/** Prints the certificates in the files. Exits with 1 if one of them is not valid now. */
async function show(context: Context, _options: object, files: readonly string[]): Promise<void> {
  const { out, io } = context
  const { readCertificates } = await authorityRoom()
  const nowMs = io.now()
  const all = files.flatMap((file) =>
    readCertificates(readGiven('<files>', file), file).map((found) => ({ file, found })),
  )
  const rows = all.map(({ file, found }) => {
    const fromMs = Date.parse(found.validFrom)
    const untilMs = Date.parse(found.validTo)
    return {
      file,
      names: found.subjectAltName ?? '',
      serial: found.serialNumber.toLowerCase(),
      fromMs,
      untilMs,
      daysLeft: Math.floor((untilMs - nowMs) / DAY_MS),
      valid: fromMs <= nowMs && nowMs < untilMs,
      issuer: found.issuer,
      sha256: found.fingerprint256,
    }
  })
  out.data(rows, () => {
    out.table(
      ['file', 'names', 'until', 'valid', 'certSerial'],
      rows.map((row) => [row.file, row.names, formatMoment(row.untilMs), out.yesNo(row.valid), row.serial]),
    )
  })
  if (rows.some((row) => !row.valid)) throw new Exit(exitCodes.refused)
}
