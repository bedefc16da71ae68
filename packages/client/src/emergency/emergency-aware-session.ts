import { EventEmitter } from 'node:events'
import type { CallOptions } from '../caller.ts'
import type { SessionOptions } from '../options.ts'
import type { Session } from '../session.ts'
import { Emergency, type EmergencyEvents, type EmergencyOptions } from './emergency.ts'
import type { EmergencyAwareGrant } from './emergency-aware-grant.ts'
import { EmergencyAwareOwner } from './emergency-aware-owner.ts'

/**
 * The client that `connect` returns if the option `emergency` is set. Only a program with its own `fallback` for
 * numbers and locks needs this class. Other programs use a `Connector`.
 */
export class EmergencyAwareSession extends EventEmitter<EmergencyEvents> {
  readonly #emergency: Emergency

  constructor(options: SessionOptions, emergency: EmergencyOptions) {
    super()
    const onNotRegranted = (grant: EmergencyAwareGrant, error: Error) =>
      this.emit('notRegranted', grant, error)
    this.#emergency = new Emergency(options, emergency, { events: this, onNotRegranted })
  }

  get status(): 'cluster' | 'searching' | 'emergency' {
    return this.#emergency.status
  }

  /**
   * The current session with the cluster, for the calls that emergency mode does not support. Undefined unless `status`
   * is `cluster`. Do not store the session, because a lost session is replaced by a new one.
   */
  get session(): Session | undefined {
    return this.status === 'cluster' ? this.#emergency.sessions.latest : undefined
  }

  owner(name: string): EmergencyAwareOwner {
    return new EmergencyAwareOwner(name, this.#emergency)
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
