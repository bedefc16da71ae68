import { lookup } from 'node:dns/promises'
import { type Admin, type NodeStatus, TrancaError } from '@tranca/client'
import { parseAddress } from '@tranca/client/internal'
import { type ProbeOptions, probeHttpPort } from '@tranca/health/internal/probe'
import { isLoopback, parseAddress as parseListener } from '@tranca/protocol'
import { formatAddress } from '@tranca/protocol/internal'
import type { Port } from './report.ts'

/** A port at one of the addresses that the user has given to the drill. */
export interface Endpoint extends Port {
  /**
   * The id of the member whose own address this is. It is undefined for an address that must follow the leader, such as
   * the virtual address or a load balancer.
   */
  readonly owner: number | undefined
  /** Opens a new connection, and returns true if the cluster answers on it. */
  isServed(signal: AbortSignal): Promise<boolean>
}

export interface EndpointOptions {
  readonly admin: Admin
  readonly addresses: readonly string[]
  /** The credentials and the time limit for one request to an HTTP gateway. */
  readonly http: Pick<ProbeOptions, 'client' | 'timeoutMs' | 'tls' | 'token'>
}

/**
 * Tries the client port of each given address, and the HTTP port that the member there names. A port that does not
 * answer before any fault is returned as `unreached`, because a firewall may close it on purpose. The client port of
 * the virtual address is an endpoint even then.
 */
export async function findEndpoints(
  { admin, addresses, http }: EndpointOptions,
  leader: NodeStatus,
  signal: AbortSignal,
): Promise<{ readonly endpoints: Endpoint[]; readonly unreached: Port[] }> {
  const statusAt = (address: string, signal: AbortSignal) =>
    admin.ask(address, 'status', { deadlineMs: http.timeoutMs, signal }).then(
      ({ status }) => (status.cluster === leader.cluster ? status : undefined),
      (error: unknown) => {
        if (error instanceof TrancaError) return undefined
        throw error
      },
    )
  // The probe of the kind `member` asks the leader through the gateway, and opens no session.
  const behalf = { name: http.client, role: 'client' } as const
  const as = { kind: 'member', cluster: leader.cluster, behalf, canLogIn: true } as const
  const given = await Promise.all(
    addresses
      .map((address) => formatAddress(parseAddress(address)))
      .map(async (address) => ({ address, status: await statusAt(address, signal) })),
  )
  const isListOfMembers = new Set(given.flatMap(({ status }) => status?.node ?? [])).size > 1
  const virtual = leader.virtualAddress?.address.split('/')[0]
  const endpoints = new Map<string, Endpoint>()
  const unreached = new Map<string, Port>()
  const examine = async ({ address, status }: (typeof given)[number]): Promise<void> => {
    const isVirtual = virtual !== undefined && (await isSameHost(parseAddress(address).host, virtual))
    if (status === undefined && !isVirtual) return void unreached.set(address, { address, port: 'client' })
    const isOwn = status && !isVirtual && (isListOfMembers || (await isOwnAddress(address, status)))
    const owner = isOwn ? status.node : undefined
    const isServed = async (signal: AbortSignal) => (await statusAt(address, signal))?.leader !== undefined
    endpoints.set(address, { address, port: 'client', owner, isServed })

    const gateway = status && gatewayAt(address, status)
    if (gateway === undefined) return
    const port = { address: gateway, port: 'http' } as const
    const isServedByHttp = async (signal: AbortSignal) =>
      (await probeHttpPort({ ...http, address: gateway, as, signal })).failure === undefined
    if (await isServedByHttp(signal)) endpoints.set(gateway, { ...port, owner, isServed: isServedByHttp })
    else unreached.set(gateway, port)
  }
  await Promise.all(given.map(examine))
  return { endpoints: [...endpoints.values()], unreached: [...unreached.values()] }
}

/** Returns the HTTP gateway's port at the host of `address`, unless the member has no gateway for other machines. */
function gatewayAt(address: string, { http }: NodeStatus): string | undefined {
  if (http === undefined) return undefined
  const { port } = parseListener(http, { listen: true })
  if (port === 0 || (isLoopback(http, { listen: true }) && !isLoopback(address))) return undefined
  return formatAddress({ host: parseAddress(address).host, port })
}

/** Returns true if `address` is another name for the client address of the member that has sent the status. */
async function isOwnAddress(address: string, { members, node }: NodeStatus): Promise<boolean> {
  const client = members.find(({ id }) => id === node)?.client
  if (!client) return false
  const [given, own] = [parseAddress(address), parseAddress(client)]
  return given.port === own.port && (isLoopback(address) || (await isSameHost(given.host, own.host)))
}

async function isSameHost(one: string, other: string): Promise<boolean> {
  const ipsOf = (host: string) =>
    lookup(host, { all: true }).then(
      (found) => found.map(({ address }) => address),
      () => [host],
    )
  const [ips, others] = await Promise.all([ipsOf(one), ipsOf(other)])
  return ips.some((ip) => others.includes(ip))
}
