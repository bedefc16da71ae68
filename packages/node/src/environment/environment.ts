import { randomInt } from 'node:crypto'
import { featureLevel } from '@tranca/protocol'
import { type Disk, openNodeStorage, systemDisk } from '@tranca/storage'
import { openAddressMachine } from './address-machine.ts'
import { type Clock, systemClock } from './clock.ts'
import type { Collector } from './collector.ts'
import { convertEntry } from './convert-entry.ts'
import { deliver } from './deliver-history.ts'
import type { Evaluator } from './evaluator.ts'
import type { Fetch } from './fetch.ts'
import { httpFetch } from './http-fetch.ts'
import { type OpenHardlock, openHardlock } from './open-hardlock.ts'
import type { ProbeEndpoint } from './probe-endpoint.ts'
import { type Transport, tcpTransport } from './transport.ts'

/** Everything that a node needs from the outside world. A simulator provides its own. */
export interface Environment {
  readonly clock: Clock
  readonly transport: Transport
  /** Outbound HTTP: the online validation of licenses. */
  readonly fetch: Fetch
  /** An integer in 0..n-1. */
  readonly random: (n: number) => number
  readonly openStorage: typeof openNodeStorage
  /** What the machine can do with the virtual address. */
  readonly openAddressMachine: typeof openAddressMachine
  /** Where scheduled backups are written. */
  readonly disk: Disk
  /** Devices are opened here, so that a simulator can pull them. */
  readonly openHardlock: OpenHardlock
  /** Does what an ERP does. Absent: the member does not probe its service, as in a simulator. */
  readonly probeEndpoint?: ProbeEndpoint
  /** Absent: the member evaluates no findings, as in a simulator. */
  readonly evaluator?: Evaluator
  /** Sends lines of the history. Absent: they wait, as in a simulator. */
  readonly deliver?: typeof deliver
  /** What the gateway of this process has last found out about the servers of the company's directory. */
  readonly directoryServers?: () => readonly object[] | undefined
  /** What this version can do. A simulator also shows an older one. */
  readonly featureLevel: number
  /** The size to which the old generation of the heap may grow. Absent: this member sets no bound for the ledger. */
  readonly heapBytes?: number
  /** Absent: the heap is taken to hold only the data. */
  readonly collector?: Collector
  /** @deprecated Use the option `probe` of `openNode`. */
  readonly probe?: object
}

/** `count` random bytes in hexadecimal digits. */
export function randomHex({ random }: Pick<Environment, 'random'>, count: number): string {
  return Buffer.from(Array.from({ length: count }, () => random(256))).toString('hex')
}

/** The machine that this process runs on. */
export const machine: Environment = {
  clock: systemClock,
  transport: tcpTransport,
  fetch: httpFetch,
  random: (n) => randomInt(n),
  openStorage: (options) => openNodeStorage({ convertEntry, ...options }),
  openAddressMachine,
  disk: systemDisk(),
  openHardlock,
  deliver,
  featureLevel,
}
