import { RefusedError, type Session, TrancaError } from '@tranca/client'
import { Driver, describeOutcome } from '@tranca/client-kit'
import { limits } from '../limits.ts'
import type { TlsFiles } from '../tls.ts'
import { NAMESPACE } from './names.ts'

/** The part of a session that the clients use. The session of the client library fits. */
export type LoadSession = Pick<Session, 'id' | 'request' | 'close'>

/** A client in another language, which looks like a session of the library. Its driver is in packages/testing/client-kit. */
export class DrivenSession implements LoadSession {
  readonly id: number
  readonly #driver: Driver

  private constructor(driver: Driver, id: number) {
    this.#driver = driver
    this.id = id
  }

  /** Whether the driver reads `tls` in `open`, or keeps standby connections. One that does not know the question fails, or stays silent. */
  static async has(command: string, feature: 'tls' | 'standby'): Promise<boolean> {
    const driver = new Driver(command)
    const timer = setTimeout(() => void driver.end(), limits.featuresMs)
    const outcome = await driver.ask('features')
    clearTimeout(timer)
    await driver.end()
    return outcome.kind === 'ok' && outcome.value[feature] === true
  }

  /** @throws TrancaError if the client has no session */
  static async open(
    command: string,
    cluster: { readonly addresses: readonly string[]; readonly tls: TlsFiles | undefined },
    client: string,
  ): Promise<DrivenSession> {
    const driver = new Driver(command)
    const options = { ...cluster, namespace: NAMESPACE, client, ttlMs: limits.sessionTtlMs }
    const opened = await driver.ask('open', options)
    const session = opened.kind === 'ok' ? opened.value.session : undefined
    if (typeof session === 'number') return new DrivenSession(driver, session)
    await driver.end()
    throw new TrancaError(
      'driver',
      `open: the number of the session was expected, not ${describeOutcome(opened)}`,
    )
  }

  readonly request: Session['request'] = async ({ op, ...fields }) => {
    const outcome = await this.#driver.ask(op, fields)
    if (outcome.kind === 'ok') return outcome.value as never
    if (outcome.kind === 'refused') throw new RefusedError(op, outcome.cause, outcome.detail)
    throw new TrancaError('driver', `${op}: ${describeOutcome(outcome)}`)
  }

  readonly close: Session['close'] = async ({ deadlineMs } = {}) => {
    if (deadlineMs !== 0) await this.#driver.ask('close')
    await this.#driver.end()
  }
}
