import { RefusedError, type Session } from '@tranca/client'
import { namespace, sequence, type Thing } from './holder.ts'

const reason = 'a drill takes it away'

/** Takes things away, and looks who has what. It uses the reads of administrators, not the one by which clients check. */
export class Operator {
  readonly #session: Session

  constructor(session: Session) {
    this.#session = session
  }

  /** False: nobody had it. */
  async force({ kind, owner: name, grant }: Pick<Thing, 'kind' | 'owner' | 'grant'>): Promise<boolean> {
    try {
      if (kind === 'license')
        await this.#session.request({ op: 'license.forceRelease', grant: grant!, reason })
      else if (kind !== 'reservation')
        await this.#session.request({ op: 'holding.forceRelease', kind, name, reason })
      return true
    } catch (error) {
      if (error instanceof RefusedError && error.code === 'notHeld') return false
      throw error
    }
  }

  async exclude(users: readonly string[]): Promise<void> {
    const { version } = await this.#session.request({ op: 'license.rulesGet' })
    const rules = users.map(
      (value) => ({ kind: 'exclude', product: 0, subject: { type: 'user', value } }) as const,
    )
    await this.#session.request({ op: 'license.rules', rules, version: version + 1 })
  }

  async endSession(client: string): Promise<void> {
    const { sessions } = await this.#session.request({ op: 'session.list', limit: 1_000 })
    const { session } = sessions.find((one) => one.client === client)!
    await this.#session.request({ op: 'session.end', session, reason })
  }

  async isHeld({ kind, owner, value }: Thing): Promise<boolean> {
    const session = this.#session
    switch (kind) {
      case 'lock':
        return (await session.request({ op: 'lock.get', namespace, name: owner })).holders.length > 0
      case 'semaphore': {
        const { semaphores } = await session.request({ op: 'semaphore.list', namespace, prefix: owner })
        return semaphores.some(({ name, used }) => name === owner && used > 0)
      }
      case 'code': {
        const { codes } = await session.request({ op: 'code.list', namespace, prefix: owner })
        return codes.some(({ code }) => code === owner)
      }
      case 'license':
        return (await session.request({ op: 'license.grants', user: owner })).grants.length > 0
      case 'reservation': {
        const scope = { company: '', branch: '' }
        const found = await session.request({
          op: 'sequence.lookup',
          namespace,
          name: sequence,
          scope,
          value: value!,
        })
        return found.state === 'reserved' && found.owner === owner
      }
    }
  }
}
