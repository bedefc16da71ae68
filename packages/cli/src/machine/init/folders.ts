import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'
import { certificateFiles, memberFiles, writePair, writeWhole } from '@tranca/certificates'
import type { Authority, Scope } from '@tranca/certificates/authority'
import { parseAddress } from '@tranca/client/internal'
import type { Config } from '@tranca/node'
import { isLoopback, isWildcard, limits as wireLimits } from '@tranca/protocol'
import { readText } from '@tranca/tool/saved-file'
import { z } from 'zod'
import { type CertifiedMember, checkNewClusterName, hostList } from '../../certified-members.ts'
import type { Context } from '../../context.ts'
import { complaint, usage } from '../../errors.ts'
import { mustBeNew, readGiven, rewriteFile } from '../../given-files.ts'
import { refuseGiven, warnGiven } from '../../given-options.ts'
import { INSTALLED, installedConnection } from '../../installed.ts'
import { wholeNumber } from '../../numbers.ts'
import { AUTHORITY_DAYS, authorityRoom, DAYS, openAuthority, permitOf } from '../authority-folder.ts'
import { hasData, mustLast } from '../checks.ts'
import {
  addressOf,
  type MemberLocation,
  memberAt,
  newConfiguration,
  ownMemberOf,
  PORTS,
  withMember,
} from '../configuration.ts'
import { anyHostThere, isName } from '../host-names.ts'
import { outsideOf } from '../network.ts'
import type { InitOptions } from '../options.ts'
import { certifiedHosts, clusterHosts, type Machine, mustNotBeReserved, planMember } from '../plan.ts'
import { Progress } from '../progress.ts'
import { mustBeAsGiven } from '../repeat.ts'
import { connectionText, writeMember } from '../writer.ts'
import { ownPlace, placesOf, virtualAddressOf } from './places.ts'

const isWindows = process.platform === 'win32'

/** The folders that `tranca init` writes to. */
interface Folders {
  readonly config: string
  readonly data: string
  /** The folder with the certificate authority and all certificates that it has signed. */
  readonly certificates: string
}

/** The settings that all members of the new cluster share. */
interface Common {
  readonly cluster: string
  readonly isSecure: boolean
  readonly members: readonly MemberLocation[]
  readonly address?: string | undefined
  readonly interface?: string | undefined
  readonly balancer?: string | undefined
}

/** Runs `tranca init` without `--start`: writes a folder for each machine, which the administrator copies there. */
export async function writeFolders(context: Context, options: InitOptions): Promise<void> {
  const config = resolve(options.dir ?? INSTALLED.config)
  const folders: Folders = {
    config,
    data: resolve(options.data ?? INSTALLED.data),
    certificates: memberFiles(config).certs,
  }
  await (options.add === undefined ? begin(context, options, folders) : add(context, options, folders))
}

/** Writes the folders of a new cluster: this machine's, and one to copy to each other machine. */
async function begin(context: Context, options: InitOptions, folders: Folders): Promise<void> {
  const { io, out, texts } = context
  if (options.cluster === undefined || options.members === undefined) throw complaint('clusterOrAdd')
  const cluster = checkNewClusterName(options.cluster)
  const members = placesOf(options.members, options)
  const self = await ownPlace(context, options, members)
  const isSecure = securityOf(options, members)
  const virtualAddress = virtualAddressOf(options)
  if (virtualAddress === undefined) warnGiven(context, options, ['interface'], 'unusedWithout', '--address')
  if (!isSecure) warnGiven(context, options, ['permit'], 'unusedWithout', '--tls')
  const outside = virtualAddress && outsideOf(virtualAddress.address, members)
  if (outside) throw usage(texts.get('say.noInterface', { address: options.address, name: outside.name }))
  if (virtualAddress) mustNotBeReserved(texts, virtualAddress.address)
  if (folders.config === INSTALLED.config) mustLast(context, folders.data)
  const others = members.filter((member) => member !== self)
  const common = { cluster, isSecure, members, balancer: options.balancer, ...virtualAddress }
  // This machine is written last, so that its node.yml proves that all other folders are complete.
  const machines: Machine[] = []
  for (const member of [...others, self]) machines.push(await plan(context, folders, common, member))
  const scope = { hosts: clusterHosts(machines[0]!), permit: permitOf(options) }
  const identity = [common, self, folders, scope]
  const progress = new Progress(context, folders.config, 'folders', z.null())
  const file = join(folders.config, 'node.yml')
  const isResumed = progress.isFor(identity)
  if (progress.isFinished) {
    const { name } = await mustBeAsGiven(context, folders.config, { ...options, tls: isSecure }, 'folders')
    return out.data({ changed: false, cluster, folder: folders.config, others }, () =>
      out.say('setup.unchanged', { name, cluster }),
    )
  }
  if (!isResumed) mustBeNew([file], 'INIT_EXISTS')
  if (!progress.isWritten) {
    const pair = isSecure
      ? await authorityFor(cluster, folders, { scope, isResumed, nowMs: io.now() })
      : undefined
    await progress.begin(identity, null)
    if (pair !== undefined) writePair(certificateFiles(folders.certificates).authority, pair)
    const authority = pair && (await openAuthority(folders.certificates))
    for (const machine of machines) {
      const target = machine.self.id === self.id ? folders.config : folderFor(folders, machine.self.name)
      await write(context, folders, { authority, machine, target })
    }
  }
  out.data({ changed: true, cluster, folder: folders.config, others }, () => {
    out.say('say.initDone', { cluster, folder: folders.config })
    sayData(context, folders.data)
    out.say(isWindows ? 'say.initHereWindows' : 'say.initHere', { name: self.name, file })
    for (const other of others) sayCopy(context, folders, other)
    out.say(others.length === 0 ? 'say.initGrow' : 'say.initTogether', { count: members.length })
    if (virtualAddress !== undefined) out.say('say.initAddress', virtualAddress)
    out.say('say.initLacks')
  })
  if (isSecure) out.warn('say.certOffline', { key: certificateFiles(folders.certificates).authority.key })
  progress.end()
}

/** Runs `tranca init --add`: writes the folder of one more member of this machine's cluster. */
async function add(context: Context, options: InitOptions, folders: Folders): Promise<void> {
  const [host, second] = hostList('--add', options.add)
  if (host === undefined) throw complaint('addNoHost')
  if (second !== undefined) throw complaint('addOneHost')
  if (options.members !== undefined) throw complaint('onlyOne', { flags: '--add, --members' })
  refuseGiven(options, ['places', 'witness'], 'notWith', '--add')
  const { loadConfig, parseConfig } = await import('@tranca/node')
  const file = join(folders.config, 'node.yml')
  const config = loadConfig(file)
  const progress = new Progress(context, folders.config, 'add', z.int())
  const identity = [host, options.id]
  const resumedId = progress.isFor(identity) ? progress.notes : undefined
  const listed = config.members.filter(({ id }) => id !== resumedId)
  const founders = listed.map(({ client, id, name }) => ({ id, name, host: parseAddress(client).host }))
  const connection = join(folders.config, 'connection.json')
  const before = knownAddresses(connection, founders)
  const id =
    resumedId ??
    wholeNumber('--id', options.id, 1, wireLimits.memberIdMax) ??
    nextId(folders, founders, before)
  const member = { id, name: `n${id}`, host }
  const { client, peer } = memberAt(member)
  const target = folderFor(folders, member.name)
  mustFitCluster(context, options, { config, file })
  if (resumedId === undefined) {
    const prepared = await preparedFor(folders, host)
    const isItsId = prepared === target || founders.some((each) => each.id === id && each.host === host)
    // A host that was added before needs no change, unless `--id` asks for a new member on that machine.
    if (before.includes(client) && (options.id === undefined || isItsId)) {
      if (prepared !== undefined) await mustBeAsGiven(context, prepared, options, 'add')
      return context.out.data({ changed: false, host, folder: prepared }, () =>
        context.out.say('setup.addedAlready', { host, folder: join(folders.config, 'others') }),
      )
    }
    if (founders.some((each) => each.id === id)) throw complaint('idTaken', { id })
    mustBeNew([join(target, 'node.yml')])
  }
  const { balancer, cluster, tls, virtualAddress } = config
  // Without `--data`, the new member gets this machine's data folder, which may be on a specially chosen disk.
  const data =
    options.data === undefined && basename(config.data) === 'data' ? dirname(config.data) : folders.data
  const common = {
    cluster,
    isSecure: tls !== undefined,
    members: founders,
    balancer: balancer?.join(','),
    address: virtualAddress?.address,
    interface: options.interface ?? virtualAddress?.interface,
  }
  const machine = await plan(context, { ...folders, data }, common, member)
  const authority = tls && (await openAuthority(folders.certificates))
  authority?.mustPermit(certifiedHosts(machine))
  const isToList = hasData(config.data) && listed.length === config.members.length
  const own = isToList ? withMember(readText(file), config, member) : undefined
  if (own !== undefined) parseConfig(own, file)
  const addresses = [...new Set([...before, client])]
  await progress.begin(identity, id)
  await write(context, folders, { addresses, authority, machine, target })
  if (own !== undefined) rewriteFile(file, own)
  // Add the new address to connection.json, so that commands here find the cluster while this member is down.
  writeWhole(connection, connectionText(addresses, tls && folders.config), 0o644)
  context.out.data({ changed: true, ...member, folder: target }, () => {
    sayData(context, data)
    sayCopy(context, folders, member)
    context.out.say('say.initAddMember', { id, name: member.name, peer, client })
  })
  progress.end()
}

/** Returns the newest folder that `tranca init` has prepared for a host, or undefined if none is left. */
async function preparedFor({ config }: Folders, host: string): Promise<string | undefined> {
  const { loadConfig } = await import('@tranca/node')
  const others = join(config, 'others')
  const client = addressOf(host, PORTS.client)
  return (existsSync(others) ? readdirSync(others) : [])
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .map((name) => join(others, name))
    .filter((folder) => existsSync(join(folder, 'node.yml')))
    .findLast((folder) => {
      const own = ownMemberOf(loadConfig(join(folder, 'node.yml'))).client
      // A member that listens at a wildcard has its real address as the last one in its connection.json.
      return (isWildcard(own) ? knownAddresses(join(folder, 'connection.json'), []).at(-1) : own) === client
    })
}

/** Refuses options of `init --add` that contradict the existing cluster's configuration. */
function mustFitCluster(
  context: Context,
  options: InitOptions,
  { config, file }: { config: Config; file: string },
): void {
  const { balancer, cluster, tls, virtualAddress } = config
  if (virtualAddress === undefined) warnGiven(context, options, ['interface'], 'unusedWithout', '--address')
  const contradictions = {
    '--cluster': (options.cluster ?? cluster) !== cluster,
    '--address': (options.address ?? virtualAddress?.address) !== virtualAddress?.address,
    '--balancer': (options.balancer ?? balancer?.join(',')) !== balancer?.join(','),
    '--permit': options.permit !== undefined,
    '--tls': options.tls === true && tls === undefined,
    '--insecure': options.insecure === true && tls !== undefined,
  }
  for (const [flag, isOther] of Object.entries(contradictions))
    if (isOther) throw complaint('notAsCluster', { flag, file })
}

/** Plans one member's files. Without TLS, the member never listens at a wildcard address instead of its host. */
async function plan(
  { out }: Context,
  folders: Folders,
  common: Common,
  place: MemberLocation,
): Promise<Machine> {
  const { cluster, isSecure, members } = common
  if (!isSecure && isName(place.host)) out.warn('say.nameMustNotBeLoopback', { ...place })
  return planMember({
    ...common,
    folder: folders.config,
    data: folders.data,
    template: { configuration: newConfiguration(cluster, isSecure).toString(), host: place.host },
    members: members.map(memberAt),
    self: memberAt(place),
    anyHost: isSecure ? await anyHostThere(place) : undefined,
  })
}

interface Wanted {
  readonly authority: Authority | undefined
  readonly machine: Machine
  readonly target: string
  readonly addresses?: readonly string[]
}

async function write({ io }: Context, folders: Folders, wanted: Wanted): Promise<void> {
  const { addresses, authority, machine, target } = wanted
  // Only the owner may read the parent folder, because it has the private keys of all other machines.
  if (target !== folders.config) mkdirSync(dirname(target), { recursive: true, mode: 0o700 })
  // The member's and the administrator's certificates are also kept beside the authority, for `tranca cert renew`.
  const certify = async (member: CertifiedMember) => {
    const [kept, own] = [certificateFiles(folders.certificates), memberFiles(target)]
    const time = { nowMs: io.now(), days: DAYS }
    const node = await authority!.issue({ kind: 'member', ...member }, time)
    writePair(kept.member(member.name), node)
    const admin = kept.client('admin')
    if (!existsSync(admin.cert))
      writePair(admin, await authority!.issue({ kind: 'admin', name: 'admin' }, time))
    writeWhole(own.ca, readGiven('certs', kept.authority.cert), 0o644)
    writePair(own.node, node)
    writePair(own.admin, { cert: readGiven('certs', admin.cert), key: readGiven('certs', admin.key) })
  }
  // Delete a former member's `node.founded`, which would keep this one from founding its cluster.
  const { foundedFileOf } = await import('@tranca/node/internal')
  rmSync(foundedFileOf(join(target, 'node.yml')), { force: true })
  await writeMember(machine, { addresses, certify, target })
}

/**
 * Creates the cluster's certificate authority, or reuses that of an interrupted run, because other machines may already
 * have certificates from it.
 */
async function authorityFor(
  cluster: string,
  { certificates }: Folders,
  { isResumed, nowMs, scope }: { isResumed: boolean; nowMs: number; scope: Scope },
) {
  const { cert, key } = certificateFiles(certificates).authority
  const { makeAuthority, widenAuthority } = await authorityRoom()
  if (existsSync(cert) && existsSync(key) && (await openAuthority(certificates)).cluster === cluster)
    return widenAuthority({ cert: readGiven('certs', cert), key: readGiven('certs', key) }, scope.hosts)
  mustBeNew(isResumed ? [cert] : [cert, key], 'INIT_EXISTS')
  return makeAuthority(cluster, { nowMs, days: AUTHORITY_DAYS }, scope)
}

/** Returns true if the cluster uses TLS. That is the default unless all members are on loopback addresses. */
function securityOf({ insecure, tls }: InitOptions, members: readonly MemberLocation[]): boolean {
  if (insecure && tls) throw complaint('oneOfThem', { flags: '--tls and --insecure' })
  return !insecure && (tls === true || members.some(({ host }) => !isLoopback(addressOf(host, PORTS.client))))
}

/** Returns the client addresses of all members so far, including those that `init --add` put into connection.json. */
function knownAddresses(file: string, members: readonly MemberLocation[]): string[] {
  const known = installedConnection({ TRANCA_CONNECTION: file })?.addresses ?? []
  return [...new Set([...known, ...members.map((member) => memberAt(member).client)])]
}

/**
 * Returns a member id that is unused according to this machine's files.
 * It also counts the known addresses, because the folders that were prepared for other machines may have been deleted.
 */
function nextId(
  { config }: Folders,
  members: readonly MemberLocation[],
  addresses: readonly string[],
): number {
  const others = existsSync(join(config, 'others')) ? readdirSync(join(config, 'others')) : []
  const ids = [
    addresses.length,
    ...members.map(({ id }) => id),
    ...others.map((name) => Number(/^n(\d+)$/.exec(name)?.[1] ?? 0)),
  ]
  return Math.max(...ids) + 1
}

function folderFor({ config }: Folders, name: string): string {
  return join(config, 'others', name)
}

/** Prints advice for an unusual data folder, because the systemd unit may write only to the usual one. */
function sayData({ out }: Context, data: string): void {
  if (!isWindows && data !== INSTALLED.data) out.say('say.initData', { data })
}

function sayCopy({ out }: Context, folders: Folders, { host, name }: MemberLocation): void {
  const [folder, to] = [folderFor(folders, name), folders.config]
  const file = join(to, 'node.yml')
  out.say(isWindows ? 'say.initCopyWindows' : 'say.initCopy', { folder, host, name, to, file })
}
