import { type AddressReports, ConnectionError } from '../errors.ts'
import type { Endpoint } from './endpoint.ts'
import type { LeaderHint, Link } from './link.ts'

/**
 * The node addresses of a client: the configured addresses, and a limited number of addresses that nodes have reported.
 */
export class AddressBook {
  readonly #entries = new Map<string, Endpoint>()
  readonly #sizeMax: number
  readonly #leaderAddress: () => string | undefined

  /** @param leaderAddress returns the address of the current connection to the leader; that address is never evicted */
  constructor(given: readonly string[], sizeMax: number, leaderAddress: () => string | undefined) {
    this.#sizeMax = sizeMax
    this.#leaderAddress = leaderAddress
    for (const address of given) this.#add(address, false)
  }

  /** The state of each known node address, keyed by address. The configured addresses are first. */
  get entries(): ReadonlyMap<string, Endpoint> {
    return this.#entries
  }

  /**
   * Adds an address that a node has reported, unless the address is known, and returns its entry. Returns undefined if
   * the address book is full and no entry can be evicted.
   */
  learn(address: string): Endpoint | undefined {
    const known = this.#entries.get(address)
    if (known === undefined) return this.#makeSpace() ? this.#add(address, true) : undefined
    if (known.isLearnt) {
      // Move the entry to the end of the map. Eviction starts at the front, with the least recently reported address.
      this.#entries.delete(address)
      this.#entries.set(address, known)
    }
    return known
  }

  /**
   * Adds the member addresses that a node has reported, evicting older reported addresses if necessary. The newest
   * addresses must be kept: after all known members have been replaced, no old address leads to the leader.
   */
  learnAll(addresses: Iterable<string>): void {
    for (const address of addresses) this.learn(address)
  }

  /** Returns the addresses that have a connection on which the node has answered the `hello` request. */
  ready(): (Endpoint & { readonly link: Link })[] {
    const isReady = (entry: Endpoint): entry is Endpoint & { readonly link: Link } =>
      entry.link?.status === 'ready'
    return [...this.#entries.values()].filter(isReady)
  }

  /**
   * Returns true if the given leader has answered `hello` on one of the connections, or has accepted a connection on
   * which that answer is still pending.
   */
  isReached(leader: LeaderHint): boolean {
    for (const { address, link } of this.#entries.values()) {
      if (link === undefined) continue
      if (link.status === 'ready' ? link.node === leader.node : link.isReached && address === leader.address)
        return true
    }
    return false
  }

  /** Returns one text with the last status or error of each node address, for use in an error message. */
  describe(): string {
    return [...this.#entries.values()].map((entry) => `${entry.address}: ${this.#reportOf(entry)}`).join('; ')
  }

  reports(): AddressReports {
    return Object.fromEntries(
      [...this.#entries.values()].map((entry) => [entry.address, this.#reportOf(entry)]),
    )
  }

  #reportOf({ address, link, lastError }: Endpoint): string {
    if (address === this.#leaderAddress()) return 'said that it leads, and is silent'
    if (link?.status === 'ready') return `follows ${link.leader?.address ?? 'nobody'}`
    if (lastError instanceof ConnectionError) return String(lastError.detail.reason)
    return lastError?.message ?? 'no answer yet'
  }

  #add(address: string, isLearnt: boolean): Endpoint {
    const entry: Endpoint = {
      address,
      isLearnt,
      link: undefined,
      dials: 0,
      failures: 0,
      slowAnswers: 0,
      dueMs: 0,
      lastError: undefined,
      node: undefined,
      standbyMs: undefined,
      standbyFailures: 0,
    }
    this.#entries.set(address, entry)
    return entry
  }

  #makeSpace(): boolean {
    if (this.#entries.size < this.#sizeMax) return true
    const leader = this.#leaderAddress()
    for (const { address, isLearnt, link } of this.#entries.values()) {
      if (isLearnt && link === undefined && address !== leader) return this.#entries.delete(address)
    }
    return false
  }
}
