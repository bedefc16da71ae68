import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { networkInterfaces } from 'node:os'
import { dirname, join } from 'node:path'
import { certificatesIn } from '@tranca/certificates'
import { clusterOfAuthority, hostsIn } from '@tranca/certificates/internal'
import type { Config } from '@tranca/node'
import { readPem, readText } from '@tranca/tool/saved-file'
import type { Command } from 'commander'
import { group, type Kit, leaf } from '../command-kit.ts'
import type { Context } from '../context.ts'
import { CliError, complaint, unknownMember } from '../errors.ts'
import { readGiven, rewriteFile } from '../given-files.ts'
import { INSTALLED } from '../installed.ts'
import { authorityRoom } from '../machine/authority-folder.ts'
import { isOwn } from '../machine/network.ts'
import type { Replacement } from '../machine/renumber/rewrite.ts'
import { isHost, type NewHost, newHostBy, parseRule, parseRules } from '../machine/renumber/rules.ts'

// The default configuration of `member move` and `cluster renumber`. These commands change only one machine's files,
// and need no leader: the cluster records a member's new address when that member starts with it.

const CONFIG = INSTALLED.node

interface MoveOptions {
  readonly to: string
  readonly config?: string
  readonly force?: boolean
  readonly ignoreAuthority?: boolean
}

interface RenumberOptions {
  readonly file?: string
  readonly config?: string
  readonly yes?: boolean
  readonly force?: boolean
  readonly ignoreAuthority?: boolean
}

export function addMove(kit: Kit, member: Command): void {
  const move = leaf(
    kit,
    member,
    {
      name: 'move',
      help: 'help.member.move',
      args: [['<node>', 'argument.node']],
      options: [
        ['--to <host>', 'option.moveTo'],
        ['-c, --config <file>', 'option.config', CONFIG],
        ['--force', 'option.moveForce'],
        ['--ignore-authority', 'option.ignoreAuthority'],
      ],
      shared: 'output',
      examples: [
        'tranca member move n2 --to 10.1.0.2 && systemctl restart tranca',
        'tranca member move n2 --to erp2.example.com',
        'tranca member move n2 --to 10.1.0.2 --config n2.yml',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    async (context, { to, config: file = CONFIG, force, ignoreAuthority }: MoveOptions, node: string) => {
      if (!isHost(to)) throw complaint('toNotHost', { to: JSON.stringify(to) })
      const { hostOf, loadConfig } = await readers()
      const config = loadConfig(file)
      const member =
        config.members.find(({ name }) => name === node) ??
        config.members.find(({ id }) => String(id) === node)
      if (member === undefined) throw unknownMember(node, config.members)
      const from = hostOf(member.peer)
      const other = config.members.find(
        (one) =>
          one !== member && [one.client, ...one.paths].some((each) => [from, to].includes(hostOf(each))),
      )
      if (other !== undefined) {
        const shared = [other.client, ...other.paths].some((each) => hostOf(each) === to) ? to : from
        throw new CliError('addressShared', `${shared} belongs to ${other.name}`, {
          address: shared,
          name: other.name,
        })
      }
      await change(context, {
        file,
        newHost: newHostBy([{ from, to }]),
        isWritten: true,
        force,
        ignoreAuthority,
      })
    },
  )
  move.options.find((option) => option.long === '--to')!.makeOptionMandatory()
}

export function addCluster(kit: Kit, program: Command): void {
  const cluster = group(kit, program, 'cluster', 'help.cluster')
  leaf(
    kit,
    cluster,
    {
      name: 'renumber',
      help: 'help.cluster.renumber',
      args: [['[rules...]', 'argument.rules']],
      options: [
        ['--file <file>', 'option.rulesFile'],
        ['-c, --config <file>', 'option.config', CONFIG],
        ['-y, --yes', 'option.renumberYes'],
        ['--force', 'option.moveForce'],
        ['--ignore-authority', 'option.ignoreAuthority'],
      ],
      shared: 'output',
      examples: [
        'tranca cluster renumber 10.0.0.0/24=10.1.0.0/24',
        'tranca cluster renumber 10.0.0.0/24=10.1.0.0/24 --yes',
        'tranca cluster renumber --file new-addresses.txt --yes',
        'tranca cluster renumber 10.0.0.2=10.1.0.2 10.0.0.3=10.1.0.3 -c n1.yml',
      ],
      exits: ['ok', 'refused', 'usage'],
    },
    async (
      context,
      { file, config = CONFIG, yes = false, force, ignoreAuthority }: RenumberOptions,
      given: string[],
    ) => {
      const rules = given.map(parseRule)
      if (file !== undefined) rules.push(...parseRules(readGiven('--file', file)))
      if (rules.length === 0) throw complaint('noRule')
      await change(context, {
        file: config,
        newHost: newHostBy(rules),
        isWritten: yes,
        force,
        ignoreAuthority,
      })
    },
  )
}

interface Change {
  readonly file: string
  readonly newHost: NewHost
  /** False for a dry run, which only shows the changes. */
  readonly isWritten: boolean
  readonly force?: boolean | undefined
  readonly ignoreAuthority?: boolean | undefined
}

/** Replaces addresses in this member's node.yml, and in the connection.json beside it. */
async function change(
  context: Context,
  { file, newHost, isWritten, force, ignoreAuthority }: Change,
): Promise<void> {
  const { out } = context
  const { hostOf, loadConfig, parseConfig } = await readers()
  const { rewriteAddresses } = await import('../machine/renumber/rewrite.ts')
  const before = loadConfig(file)
  const connection = join(dirname(file), 'connection.json')
  const files = [file, ...(existsSync(connection) ? [connection] : [])].map((path) => {
    return { path, ...rewriteAddresses(readText(path), newHost) }
  })
  if (files.every(({ replacements }) => replacements.length === 0)) {
    throw new CliError('addressesStay', `${file}: nothing to change`, { file })
  }
  // Validate the new text, because the rules may have given two members, or a member and the virtual address, one host.
  const after = parseConfig(files[0]!.text, file)
  const own = after.members.find(({ id }) => id === after.id)
  const isMoved = own !== undefined && own.peer !== before.members.find(({ id }) => id === own.id)?.peer
  const host = isMoved ? hostOf(own.peer) : ''
  if (isWritten && isMoved && !force && isIP(host) > 0 && !isOwn(networkInterfaces(), host)) {
    throw new CliError('addressNotHere', `${host} is no address of this machine`, { address: host })
  }
  const hostsOf = ({ balancer = [], members, virtualAddress }: Config) => [
    ...balancer,
    ...members.map(({ client }) => hostOf(client)),
    ...(virtualAddress?.address.split('/', 1) ?? []),
  ]
  const added = hostsOf(after).filter((each) => !hostsOf(before).includes(each))
  await checkPermitted(context, after, added, ignoreAuthority)
  if (isWritten) for (const one of files) if (one.replacements.length > 0) rewriteFile(one.path, one.text)
  const rows = files.flatMap(({ path, replacements }) => replacements.map((one) => ({ file: path, ...one })))
  out.data({ written: isWritten, changes: rows }, () => show(context, rows))
  if (!isWritten) return out.say('say.renumberDry')
  if (!isMoved) return out.say('say.movedOthers')
  const pair = certificateWithout(after, host)
  if (pair !== undefined) {
    const { id, name } = own
    const folder = join(dirname(file), 'certs')
    const others = namesIn(pair.cert, after.cluster).map((each) => newHost(each) ?? each)
    const hosts = [...new Set([host, ...others])].join(',')
    out.warn('say.moveCertificate', { file: pair.cert, key: pair.key, folder, host, hosts, id, name })
  }
  out.say('say.moved', { node: own.name })
}

function show({ out }: Context, rows: readonly (Replacement & { readonly file: string })[]): void {
  let last = ''
  for (const { file, field, from, to } of rows) {
    if (file !== last) out.line(`${file}:`)
    last = file
    out.line(`  ${field}: ${from} -> ${to}`)
  }
}

/**
 * Refuses new hosts that the certificate authority does not permit. `isIgnored` makes that a warning: members do not
 * check each other's hosts, so a cluster that has already moved can run until it has a new authority.
 */
async function checkPermitted(
  { out }: Context,
  { tls }: Config,
  hosts: readonly string[],
  isIgnored = false,
): Promise<void> {
  if (tls === undefined || tls.client !== undefined || !existsSync(tls.ca)) return
  const own = certificatesIn(readPem(tls.ca)).filter((each) => clusterOfAuthority(each) !== undefined)
  if (own.length === 0) return
  const { hostsOutside, mustPermit } = await authorityRoom()
  // During a change of authority, the new one comes last in the file, and permits all hosts that the old one does.
  const newest = String(own.at(-1))
  const outside = hostsOutside(newest, hosts).join(',')
  if (outside === '') return
  out.warn(isIgnored ? 'say.movedOutside' : 'say.moveOutside', {
    hosts: outside,
    cluster: clusterOfAuthority(own[0]!),
  })
  if (!isIgnored) mustPermit(newest, hosts)
}

/** Returns the member's certificate files if the certificate does not name `host`, so that clients would refuse it. */
function certificateWithout({ tls }: Config, host: string): { cert: string; key: string } | undefined {
  const files = tls?.client ?? tls
  if (files === undefined || !existsSync(files.cert)) return undefined
  const certificate = new X509Certificate(readPem(files.cert))
  const isNamed = isIP(host) > 0 ? certificate.checkIP(host) : certificate.checkHost(host)
  return isNamed === undefined ? files : undefined
}

/** Returns the hosts that a certificate names, without the cluster's name and the loopback names, which all have. */
function namesIn(file: string, cluster: string): string[] {
  const names = hostsIn(new X509Certificate(readPem(file)))
  return names.filter(
    (name) => ![cluster.toLowerCase(), cluster, 'localhost', '127.0.0.1', '0:0:0:0:0:0:0:1'].includes(name),
  )
}

/** Imports the configuration readers on demand, so that other commands start faster. */
async function readers() {
  const { loadConfig, parseConfig } = await import('@tranca/node')
  const { parseAddress } = await import('@tranca/client/internal')
  return { loadConfig, parseConfig, hostOf: (address: string) => parseAddress(address).host }
}
