import type { Owner, Session } from '@tranca/client'
import type { ClientConfig } from 'pg'
import type { HttpPlaces } from '../../http/places.ts'
import type { Meter } from '../meter.ts'

/** One client of a job: does one operation after the other. */
export interface WorkClient {
  /** From 0, over all processes. */
  readonly index: number
  readonly session: Session
  readonly owner: Owner
}

export interface WorkContext {
  readonly meter: Meter
  /** Clients of the whole job. */
  readonly clients: number
  readonly namespace: string
  /** For works over HTTP. */
  readonly http: HttpPlaces | undefined
  /** For documents. */
  readonly database: ClientConfig | undefined
  readonly usesNextval: boolean
  readonly ownsTransaction: boolean
  /** Becomes true when the run ends. Clients that hold something then release it. */
  readonly isStopping: () => boolean
}

/** The work that one client repeats. It reports each operation and each of its requests to the meter. */
export type Operate = () => Promise<void>

export interface Work {
  /** Names of the requests of one operation, in order. */
  readonly steps: readonly string[]
  /** Makes everything that the clients need. Called once in each process, before the first operation. */
  readonly prepare?: (clients: readonly WorkClient[]) => Promise<void>
  /** Called once for each client, after `prepare`. */
  readonly client: (client: WorkClient, context: WorkContext) => Operate | Promise<Operate>
  /** Called after the sessions are closed. */
  readonly close?: () => Promise<void>
}
