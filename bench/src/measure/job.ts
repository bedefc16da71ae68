import type { HistogramData } from '@tranca/drill/internal'
import type { TlsFiles } from '@tranca/testbed/tls'
import type { ClientConfig } from 'pg'
import type { HttpPlaces } from '../http/places.ts'

/** The works that clients can do. */
export const workNames = [
  'lock',
  'sequence',
  'gapless',
  'document',
  'document-20ms',
  'read',
  'hundred',
  'hand-over',
  'license',
  'license-hot',
  'stateless',
  'request',
  'request-licensed',
  'request-beside',
  'http-lock',
  'http-sequence',
  'http-stateless',
  'http-fixed',
  'http-gate',
  'http-etcd',
] as const
export type WorkName = (typeof workNames)[number]

/**
 * `connections`: each client has its own session. `owners`: all clients are owners of one session. `pipeline`: all
 * clients are the same owner of one session, so this owner has one open request for each client. `servers`: two
 * processes with one session each, whose owners the clients are.
 */
export type Shape = 'connections' | 'owners' | 'pipeline' | 'servers'

/** A work and the number of clients. */
export interface Job {
  readonly work: WorkName
  /** The number of clients. Each has one open request at a time. */
  readonly clients: number
  readonly shape: Shape
  /** Documents take their numbers from the database's sequence, and not from Tranca. */
  readonly usesNextval?: boolean
  /** The program begins and commits each document's transaction itself, and calls `numbers.draw` in it. */
  readonly ownsTransaction?: boolean
}

/** The part of a job for one process: the clients from number `from` up to, but not including, `to`. */
export interface JobPart extends Job {
  readonly addresses: readonly string[]
  readonly tls: TlsFiles | undefined
  readonly namespace: string
  /** For documents. */
  readonly database: ClientConfig | undefined
  /** For works over HTTP. */
  readonly http: HttpPlaces | undefined
  readonly from: number
  readonly to: number
}

/** The results of one process during the recording. */
export interface LoadReport {
  readonly elapsedMs: number
  readonly operations: HistogramData
  readonly steps: readonly { readonly name: string; readonly times: HistogramData }[]
  readonly cpuSeconds: number
  readonly rssBytes: number
}

/** The commands to a process with clients. Each command gets one answer, in order. */
export type LoadStep =
  | { readonly kind: 'open'; readonly part: JobPart }
  | { readonly kind: 'start' }
  | { readonly kind: 'record' }
  /** Answered when at least one operation is done since `record`. */
  | { readonly kind: 'worked' }
  | { readonly kind: 'stop' }
  | { readonly kind: 'close' }

export type LoadCommand = LoadStep & { readonly job: number }

export type LoadAnswer =
  | { readonly kind: 'done' }
  | { readonly kind: 'report'; readonly report: LoadReport }
  | { readonly kind: 'failed'; readonly reason: string }
