import { EventEmitter } from 'node:events'
import type { CallOptions } from '../caller.ts'
import type { SessionOptions } from '../options.ts'
import type { Session } from '../session.ts'
import { Emergency, type EmergencyOptions, type SteadyEvents } from './emergency.ts'
import type { SteadyGrant } from './steady-grant.ts'
import { SteadyOwner } from './steady-owner.ts'

/**
 * The client that `connect` returns if the option `emergency` is set. Only a program with its own `fallback` for
 * numbers and locks needs this class. Other programs use a `Connector`.
 */
export class SteadySession extends EventEmitter<SteadyEvents> {
  readonly #emergency: Emergency

  constructor(options: SessionOptions, emergency: EmergencyOptions) {
    super()
    const onNotRegranted = (grant: SteadyGrant, error: Error) => this.emit('notRegranted', grant, error)
    this.#emergency = new Emergency(options, emergency, { events: this, onNotRegranted })
  }

  get status(): 'cluster' | 'searching' | 'emergency' {
    return this.#emergency.status
  }

  /**
   * The current session with the cluster, for the calls that emergency mode does not support. The session ends with the
   * next outage, and is undefined while the cluster is unavailable.
   */
  get session(): Session | undefined {
    return this.status === 'cluster' ? this.#emergency.sessions.latest : undefined
  }

  owner(name: string): SteadyOwner {
    return new SteadyOwner(name, this.#emergency)
  }

  unbind(name: string, options: CallOptions = {}): Promise<void> {
    return this.#emergency.unbind(name, options)
  }

  /** Resolves when the client can serve requests, either through the cluster or in emergency mode. */
  ready(options: CallOptions = {}): Promise<void> {
    return this.#emergency.run('connect', options, { cluster: async () => {}, emergency: async () => {} })
  }

  close(options: CallOptions = {}): Promise<void> {
    return this.#emergency.close(options)
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
