import { BlockList, isIP, isIPv4, isIPv6 } from 'node:net'
import { CertificateError } from './errors.ts'
import { isPublicSuffix } from './public-suffix.ts'
import { say } from './texts.ts'

/** What a new authority is for. */
export interface Scope {
  /** Names and addresses of members, virtual addresses and balancers. Their neighbors are permitted, too. */
  readonly hosts: readonly string[]
  /** More domains, addresses and networks (`203.0.113.0/24`). */
  readonly permit?: readonly string[] | undefined
}

/** The name constraints of an authority (RFC 5280, 4.2.1.10). */
export interface PermittedNames {
  /** Each with all names below it. */
  readonly domains: readonly string[]
  /** Those of `domains` below which nothing is permitted. */
  readonly closed: readonly string[]
  /** As `10.0.0.0/8`. */
  readonly networks: readonly string[]
}

/** Health checks and `tranca` on the member's own machine. */
export const OWN_MACHINE = ['localhost', '127.0.0.1', '::1']
export const ALL_NETWORKS = ['0.0.0.0/0', '::/0']
const PRIVATE_NETWORKS = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '127.0.0.0/8']
/** Of `erp3`, a name without a domain, so many successors are permitted: `erp4` and so on. */
const SUCCESSORS = 6
const DOMAIN = /^(?=.{1,253}$)[\w-]{1,63}(\.[\w-]{1,63})*$/

/** @throws CertificateError if an entry is no host or network */
export function permittedFor(cluster: string, { hosts, permit = [] }: Scope): PermittedNames {
  const own = [...hosts, ...OWN_MACHINE].map(plainHost)
  const more = permit.map(plainEntry)
  const name = plainHost(cluster)
  const networks = [...new Set([...own, ...more, name].filter(isNetwork).map(networkOf))]
  const names = [
    ...own.filter((host) => !isNetwork(host)).flatMap(domainsOf),
    ...more.filter((entry) => !isNetwork(entry)).map(checkDomain),
  ]
  // To permit a name is to permit all below it, and an exclusion has no exceptions.
  const isTooWide = (domain: string) => isPublicSuffix(domain) && names.some((each) => isBelow(each, domain))
  const tooWide = names.find(isTooWide)
  if (tooWide !== undefined) throw new CertificateError(say('publicSuffix', { name: tooWide }))
  if (!isNetwork(name) && DOMAIN.test(name) && !isTooWide(name)) names.push(name)
  const closed = [...new Set(names.filter(isPublicSuffix))]
  const domains = [...new Set(names)].filter((domain) => !names.some((other) => isBelow(domain, other)))
  return { domains, closed, networks }
}

export function permits({ closed, domains, networks }: PermittedNames, given: string): boolean {
  const host = plainHost(given)
  if (isIP(host) > 0) return networks.some((network) => isIn(network, host))
  if (!DOMAIN.test(host) || closed.some((domain) => isBelow(host, domain))) return false
  return domains.some((domain) => host === domain || isBelow(host, domain))
}

/** Whether an entry of `Scope.permit` would add nothing. */
export function covers(permitted: PermittedNames, given: string): boolean {
  const entry = plainEntry(given)
  if (!entry.includes('/')) return permits(permitted, entry)
  const [start = '', bits] = networkOf(entry).split('/')
  return permitted.networks.some((each) => isIn(each, start) && Number(each.split('/')[1]) <= Number(bits))
}

/** A host as verifiers compare it: in lower case, without a last dot or a zone, and IPv6 in hex digits only. */
export function plainHost(host: string): string {
  if (isIPv6(host)) return new URL(`http://[${host.replace(/%.*/, '')}]`).hostname.slice(1, -1)
  return host.toLowerCase().replace(/\.$/, '')
}

function plainEntry(entry: string): string {
  return plainHost(entry.replace(/^\*?\./, ''))
}

function isNetwork(entry: string): boolean {
  return isIP(entry) > 0 || entry.includes('/')
}

function isBelow(name: string, domain: string): boolean {
  return name.endsWith(`.${domain}`)
}

function checkDomain(name: string): string {
  if (DOMAIN.test(name) && !/^[\d.]+$/.test(name)) return name
  throw new CertificateError(say('notPermittable', { entry: JSON.stringify(name) }))
}

function domainsOf(host: string): string[] {
  const parent = checkDomain(host).split('.').slice(1).join('.')
  if (parent !== '') return [isPublicSuffix(parent) ? host : parent]
  const [, stem, digits] = /^(.*?)(\d{1,9})$/.exec(host) ?? []
  if (digits === undefined) return [host]
  const numberAt = (step: number) => String(Number(digits) + step).padStart(digits.length, '0')
  return Array.from({ length: SUCCESSORS + 1 }, (_, step) => `${stem}${numberAt(step)}`)
}

/** A private address stands for its whole range. The neighbors of a public one may be anybody's. */
function networkOf(entry: string): string {
  if (isIPv4(entry)) return PRIVATE_NETWORKS.find((network) => isIn(network, entry)) ?? `${entry}/32`
  if (isIPv6(entry)) return masked(entry, isIn('fc00::/7', entry) ? 48 : 128)
  const [, address = '', bits] = /^(.*)\/(\d{1,3})$/.exec(entry) ?? []
  if (isIP(address) > 0 && Number(bits) <= (isIPv4(address) ? 32 : 128))
    return masked(plainHost(address), Number(bits))
  throw new CertificateError(say('notPermittable', { entry: JSON.stringify(entry) }))
}

function masked(address: string, bits: number): string {
  const keep = (size: number) => (part: number, at: number) => {
    const dropped = Math.min(size, Math.max(0, (at + 1) * size - bits))
    return (part >> dropped) << dropped
  }
  if (isIPv4(address)) return `${address.split('.').map(Number).map(keep(8)).join('.')}/${bits}`
  const [left = [], right = []] = address.split('::').map((half) => half.split(':').filter(Boolean))
  const groups = [...left, ...Array<string>(8 - left.length - right.length).fill('0'), ...right]
  const kept = groups.map((group) => Number.parseInt(group, 16)).map(keep(16))
  return `${plainHost(kept.map((group) => group.toString(16)).join(':'))}/${bits}`
}

function isIn(network: string, address: string): boolean {
  const [start = '', bits] = network.split('/')
  if (isIP(start) !== isIP(address)) return false
  const family = isIPv4(start) ? 'ipv4' : 'ipv6'
  const list = new BlockList()
  list.addSubnet(start, Number(bits), family)
  return list.check(address, family)
}
