import { isIP } from 'node:net'
import { type Connector, RefusedError, type Session } from '@tranca/client'
import type { LicenseKey } from '@tranca/license-key'
import { isLoopback, isWildcard, parseAddress } from '@tranca/protocol'
import { limits } from '../limits.ts'

export type Catalog = Pick<LicenseKey, 'products' | 'features' | 'modules'>

export interface Facts {
  readonly catalog: Catalog
  /** The IP address of the gate (the licensing reverse proxy), which license rules may match. */
  readonly address: string | undefined
}

const NO_KEY: Catalog = { products: [], features: [] }
/**
 * The catalog and other check-out data that the gate (the licensing reverse proxy) assumes if it started in emergency
 * mode and has not yet read them from the cluster.
 */
const UNKNOWN: Facts = { catalog: NO_KEY, address: undefined }

/**
 * Reads and caches the data that the gate (the licensing reverse proxy) needs to request a unit: the license key's
 * catalog and the gate's own address. In emergency mode, the last data stays in use.
 */
export class ClusterFacts {
  readonly #cluster: Connector
  readonly #listen: string
  #last: { readonly facts: Facts; readonly session: Session; readonly readMs: number } | undefined
  #reading: Promise<Facts> | undefined

  constructor(cluster: Connector, listen: string) {
    this.#cluster = cluster
    this.#listen = listen
  }

  /**
   * Returns the license key's catalog and the other data needed for a license check-out, from the cache if possible.
   *
   * @param needsCatalog true if the catalog must be up to date. If false, the data is read only once per session.
   */
  async get(needsCatalog: boolean): Promise<Facts> {
    const last = this.#last
    if (this.#cluster.isEmergency) return last?.facts ?? UNKNOWN
    if (last !== undefined && !last.session.signal.aborted) {
      const isFresh = performance.now() - last.readMs <= limits.catalogKeptMs
      if (isFresh || !needsCatalog) return last.facts
    }
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined
    })
    return this.#reading
  }

  async #read(): Promise<Facts> {
    const options = { deadlineMs: limits.checkOutMs }
    try {
      const session = await this.#cluster.session(options)
      const [{ body }, { address }] = await Promise.all([
        session.request({ op: 'key.show' }, options),
        session.request({ op: 'session.get', session: session.id }, options),
      ])
      const facts = {
        catalog: body === '' ? NO_KEY : (JSON.parse(body) as Catalog),
        address: ownAddress(this.#listen, address),
      }
      this.#last = { facts, session, readMs: performance.now() }
      return facts
    } catch (error) {
      if (error instanceof RefusedError && error.code === 'emergencyOnly') return this.#last?.facts ?? UNKNOWN
      throw error
    }
  }
}

/**
 * Returns this reverse proxy's own IP address: its listen address, or else the source address that the leader sees. A
 * loopback address is the last choice.
 */
function ownAddress(listen: string, seen = ''): string | undefined {
  const use = { listen: true }
  const [, seenHost = ''] = /^\[?(?:::ffff:)?(.*?)\]?:\d+$/.exec(seen) ?? []
  const listening = isWildcard(listen) ? '' : parseAddress(listen, use).host
  const isSeenBetter = isLoopback(listen, use) && !/^(?:127\.|::1$)/.test(seenHost)
  return (isSeenBetter ? [seenHost, listening] : [listening, seenHost]).find((host) => isIP(host) !== 0)
}
