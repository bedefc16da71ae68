import { setTimeout as delay } from 'node:timers/promises'
import { probeClientPort } from './client-port.ts'
import { probeHttpPort } from './http-port.ts'
import type { ProbeOptions, ProbeResult } from './steps.ts'

/**
 * The result of a probe that tests the cluster as an ERP would use it. Like a client library, such a probe finds the
 * leader and retries during a failover.
 */
export interface ErpResult {
  /** The probe attempt that succeeded or, if none did, the one that passed the most steps. */
  readonly result: ProbeResult
  /** True if the probe reached the leader only through a follower that relayed its requests. */
  readonly isRelayed: boolean
  /** The probe attempts at other addresses that failed before or during the login. */
  readonly unreached: readonly ProbeResult[]
}

const RETRY_MS = 250
/** The failure reasons that a failover causes temporarily. The probe retries after these. */
const TRANSIENT_REASONS: ReadonlySet<string> = new Set([
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'closed',
  'draining',
  'needsTls',
  'noLeader',
  'notLeader',
  'timeout',
  'uncertain',
])

export function probeGateway(options: ProbeOptions): Promise<ErpResult> {
  return retryDuringFailover(options.timeoutMs, async (timeoutMs) => ({
    result: await probeHttpPort({ ...options, timeoutMs: timeoutMs() }),
    isRelayed: false,
    unreached: [],
  }))
}

export function probeCluster(
  addresses: readonly string[],
  options: Omit<ProbeOptions, 'address'>,
): Promise<ErpResult> {
  return retryDuringFailover(options.timeoutMs, async (timeoutMs) => {
    const at = (address: string, relay = false) =>
      probeClientPort({ ...options, address, relay, timeoutMs: timeoutMs() })
    const tries = await Promise.all(addresses.map((address) => at(address)))
    const follower = tries.find(({ failure }) => failure?.leader !== undefined)
    const leader = follower?.failure?.leader
    if (leader !== undefined && !addresses.includes(leader) && !tries.some(hasSession))
      tries.push(await at(leader))
    const relayed = follower && !tries.some(hasSession) ? await at(follower.address, true) : undefined
    const isRelayed = relayed !== undefined && hasSession(relayed)
    const result = isRelayed
      ? relayed
      : tries.toSorted((one, other) => progressOf(other) - progressOf(one))[0]!
    const unreached = tries.filter((one) => one !== result && !one.passed.includes('login'))
    return { result, isRelayed, unreached }
  })
}

function hasSession({ passed }: ProbeResult): boolean {
  return passed.includes('session')
}

/**
 * Returns a score for choosing the most informative probe attempt: the number of steps passed. A redirect from a
 * follower scores lowest, because any failure at the leader says more.
 */
function progressOf({ failure, passed }: ProbeResult): number {
  return failure?.leader === undefined ? passed.length : -1
}

/**
 * Repeats a round of probes while it fails for a temporary reason and enough of `totalMs` is left. Each attempt gets
 * half of the remaining time, so that an address that does not answer leaves time for the others.
 */
async function retryDuringFailover(
  totalMs: number,
  round: (timeoutMs: () => number) => Promise<ErpResult>,
): Promise<ErpResult> {
  const endMs = performance.now() + totalMs
  const leftMs = () => Math.max(0, endMs - performance.now())
  for (;;) {
    const found = await round(() => leftMs() / 2)
    const { failure } = found.result
    if (
      failure === undefined ||
      !TRANSIENT_REASONS.has(failure.reason) ||
      leftMs() < 0.4 * totalMs + RETRY_MS
    )
      return found
    await delay(RETRY_MS)
  }
}
