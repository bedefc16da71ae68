import { isIPv6 } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join, resolve } from 'node:path'
import type { Config } from '@tranca/node'
import { isLoopback, isWildcard, parseAddress } from '@tranca/protocol'
import { type Document, parseDocument } from 'yaml'
import { hostList, sharedHosts } from '../certified-members.ts'
import type { Context } from '../context.ts'
import { complaint, sentenceOf, usage } from '../errors.ts'
import type { Template } from './cluster-settings.ts'
import { addressOf, listenerOf, type Member, PORTS, setMembers } from './configuration.ts'
import { anyHostHere } from './host-names.ts'
import { hardlocksOfMachine } from './machine-hardlocks.ts'
import { interfaceFor, networkThatReserves, outsideOf } from './network.ts'
import type { MachineOptions } from './options.ts'
import type { WrittenDevice } from './written-devices.ts'

// Both forms of `init`, `join` and `restore --recovery-file` make a member in the same steps: this plan, which writes
// nothing, `checks.ts` on the member's own machine, and `writer.ts`.

interface MemberPlan {
  /** The folder for the configuration and the certificates, on the member's machine. */
  readonly folder: string
  readonly template: Template
  /** The members that node.yml lists. A member that `init --add` makes is not in its own list. */
  readonly members: readonly Member[]
  readonly self: Member
  /** The member's generation, which rises when a new machine replaces its old one. */
  readonly generation?: number | undefined
  readonly data?: string | undefined
  /** A virtual address that replaces the template's. `balancer` does the same with comma-separated hosts. */
  readonly address?: string | undefined
  readonly balancer?: string | undefined
  readonly interface?: string | undefined
  readonly devices?: readonly WrittenDevice[]
  /** `0.0.0.0` or `::`, for a member that cannot listen at its host name. */
  readonly anyHost?: string | undefined
}

export interface Machine {
  readonly folder: string
  readonly self: Member
  /** The text of the member's node.yml. */
  readonly text: string
  readonly config: Config
}

/** Builds and validates a member's node.yml, without looking at its machine. */
export async function planMember(plan: MemberPlan): Promise<Machine> {
  const { data, devices = [], folder, generation, self } = plan
  const document = parseDocument(plan.template.configuration)
  document.set('id', self.id)
  if (generation === undefined) document.delete('generation')
  else document.set('generation', generation)
  setMembers(document, plan.members)
  setSharedAddress(document, plan)
  setListeners(document, plan)
  if (document.has('tls'))
    for (const [field, name] of Object.entries({ ca: 'ca.crt', cert: 'node.crt', key: 'node.key' }))
      document.setIn(['tls', field], name)
  if (data !== undefined) {
    document.set('data', resolve(data, 'data'))
    document.setIn(['backup', 'directory'], resolve(data, 'backup'))
  }
  if (devices.length > 0) document.setIn(['hardlock', 'devices'], document.createNode(devices))
  const text = document.toString({ lineWidth: 0 })
  return { folder, self, text, config: await parseUnwritten(text, join(folder, 'node.yml')) }
}

/** Plans the member of this machine, with the network interface and the hardlocks that are found here. */
export async function planMachine(
  context: Context,
  plan: MachineOptions & Omit<MemberPlan, 'self' | 'devices' | 'anyHost'> & { readonly id: number },
): Promise<Machine> {
  const self = plan.members.find(({ id }) => id === plan.id)!
  return planMember({
    ...plan,
    self,
    anyHost: await anyHostHere(context, placeOf(self), plan.members.map(placeOf)),
    interface: interfaceHere(context, { ...plan, self }),
    devices: await hardlocksOfMachine({ tpm: plan.tpm }),
  })
}

/** Returns the hosts that the member's certificate must name. */
export function certifiedHosts({ config, self }: Machine): string[] {
  return [...new Set([...hostsOf(self), ...sharedHosts(config)])]
}

/** Returns the hosts that the certificates of all members must name. */
export function clusterHosts(machine: Machine): string[] {
  return [...new Set([...machine.config.members.flatMap(hostsOf), ...certifiedHosts(machine)])]
}

/** Checks a configuration before it is written. */
export async function parseUnwritten(text: string, file: string): Promise<Config> {
  const { parseConfig } = await import('@tranca/node')
  try {
    return parseConfig(text, file)
  } catch (error) {
    // Remove the file name and line from the error, because that file was never written.
    throw usage(sentenceOf(error).map((lines) => lines.replace(/^.*?node\.yml(?::\d+)*: /gm, '')))
  }
}

function hostsOf({ client, peer }: Member): string[] {
  return [client, peer].map((address) => parseAddress(address).host)
}

function placeOf({ client, id, name, witness }: Member) {
  return { id, name, host: parseAddress(client).host, witness }
}

function anyHostLike(host: string): string {
  return isIPv6(host) ? '::' : '0.0.0.0'
}

function setSharedAddress(document: Document, plan: MemberPlan): void {
  const { address, balancer, self } = plan
  if (address !== undefined && balancer !== undefined)
    throw complaint('onlyOne', { flags: '--address, --balancer' })
  if (address !== undefined) {
    document.delete('balancer')
    document.setIn(['virtualAddress', 'address'], address)
  }
  if (balancer !== undefined) {
    document.delete('virtualAddress')
    document.set('balancer', document.createNode(hostList('--balancer', balancer), { flow: true }))
    // A balancer asks the admin port which member leads, so that port listens at a wildcard.
    // Members on loopback addresses share one machine, and keep their own hosts.
    const host = isLoopback(self.client) ? plan.template.host : anyHostLike(placeOf(self).host)
    document.setIn(['listen', 'admin'], addressOf(host, PORTS.admin))
  }
  if (plan.interface !== undefined && document.has('virtualAddress'))
    document.setIn(['virtualAddress', 'interface'], plan.interface)
}

/** Sets `listen` in node.yml. A member that is in its own list usually needs no `listen.peer` or `listen.client`. */
function setListeners(document: Document, { anyHost, members, self, template }: MemberPlan): void {
  const virtual = document.getIn(['virtualAddress', 'address'])
  const anyVirtual = typeof virtual === 'string' ? anyHostLike(virtual.split('/')[0]!) : undefined
  const isListed = members.some(({ id }) => id === self.id)
  const own = anyHost ?? placeOf(self).host
  // Behind a balancer, listen at a wildcard, because pass-through packets still carry the balancer's address.
  const anyBalanced = document.has('balancer') && !isLoopback(self.client) ? anyHostLike(own) : undefined
  for (const field of ['peer', 'client'] as const) {
    const host = field === 'client' || !isListed ? (anyVirtual ?? own) : own
    if (!isListed || anyHost !== undefined)
      document.setIn(['listen', field], addressOf(host, parseAddress(self[field]).port))
    else if (document.hasIn(['listen', field])) document.deleteIn(['listen', field])
  }
  for (const field of ['admin', 'http']) {
    const address = document.getIn(['listen', field])
    if (typeof address !== 'string') continue
    const { host, port } = listenerOf(address)
    if (host === template.host && !isWildcard(address))
      document.setIn(['listen', field], addressOf(field === 'http' ? (anyBalanced ?? own) : own, port))
  }
  if (anyBalanced !== undefined)
    document.setIn(['listen', 'client'], addressOf(anyBalanced, parseAddress(self.client).port))
}

/** Refuses a virtual address, given with its prefix, that is the network or broadcast address of a local network. */
export function mustNotBeReserved(texts: Context['texts'], virtual: string): void {
  const address = virtual.split('/')[0]!
  const network = networkThatReserves(networkInterfaces(), address)
  if (network !== undefined) throw usage(texts.get('say.addressReserved', { address, network }))
}

/** Returns this machine's network interface for the virtual address, or undefined if none is needed. */
function interfaceHere({ texts }: Context, plan: MemberPlan): string | undefined {
  const document = parseDocument(plan.template.configuration)
  const address = plan.address ?? document.getIn(['virtualAddress', 'address'])
  const isCommand = document.getIn(['virtualAddress', 'mode']) === 'command'
  if (typeof address !== 'string' || isCommand || plan.balancer !== undefined) return undefined
  const outside = plan.address === undefined ? undefined : outsideOf(address, plan.members.map(placeOf))
  mustNotBeReserved(texts, address)
  const device = interfaceFor(networkInterfaces(), address.split('/')[0]!, plan.interface)
  if (device !== undefined && outside === undefined) return device
  // A witness never takes the virtual address, so it needs no fitting interface.
  if (plan.self.witness && outside === undefined) return plan.interface
  const wanted = plan.interface === undefined ? '' : ` (--interface ${plan.interface})`
  throw usage(texts.get('say.noInterface', { address, name: outside?.name ?? `${plan.self.name}${wanted}` }))
}
