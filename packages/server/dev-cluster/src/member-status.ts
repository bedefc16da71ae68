import { type Admin, type AdminOptions, openAdmin, TrancaError } from '@tranca/client'

/** What a member says about leadership. */
export interface MemberView {
  /** The member that it follows, or itself; `undefined` if it knows none. */
  readonly leader: number | undefined
  /** It leads, and has committed an entry of its own term. */
  readonly leads: boolean
}

/** Asks the members of one cluster, each by its own address. */
export class MemberAsker {
  readonly #admin: Admin

  constructor(addresses: readonly string[], options: Pick<AdminOptions, 'tls'>) {
    this.#admin = openAdmin(addresses, options)
    // `ask` makes its own connection. The one to the leader would only add handshakes to each failover.
    void this.#admin.close()
  }

  /** `undefined` if the member does not answer in this time. */
  async ask(address: string, deadlineMs: number): Promise<MemberView | undefined> {
    const options = { deadlineMs }
    try {
      const { status } = await this.#admin.ask(address, 'status', options)
      const leader = status.leader?.node
      // Each question is a TLS handshake: only who may lead is asked the second one.
      if (leader !== status.node) return { leader, leads: false }
      const { health } = await this.#admin.ask(address, 'health', options)
      return { leader, leads: health.leader }
    } catch (error) {
      if (error instanceof TrancaError) return undefined
      throw error
    }
  }
}
