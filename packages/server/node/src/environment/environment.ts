import { randomInt } from 'node:crypto'
import { featureLevel } from '@tranca/protocol'
import { type Disk, openNodeStorage, systemDisk } from '@tranca/storage'
import { openAddressMachine } from './address-machine.ts'
import { type Clock, systemClock } from './clock.ts'
import type { Collector } from './collector.ts'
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
  /** Sends outbound HTTP requests, for the online validation of license keys. */
  readonly fetch: Fetch
  /** Returns a random integer from 0 to n - 1. */
  readonly random: (n: number) => number
  readonly openStorage: typeof openNodeStorage
  /** Creates the object that probes, adds and removes the virtual IP address on this machine. */
  readonly openAddressMachine: typeof openAddressMachine
  /** The file system to which scheduled backups are written. If undefined, as in a simulator, none are written. */
  readonly disk: Disk | undefined
  /** Opens a hardlock (USB or TPM key). A simulator replaces this function to simulate unplugged devices. */
  readonly openHardlock: OpenHardlock
  /**
   * The functions that test the cluster's service as an ERP client would. If absent, as in a simulator, the member does
   * not run these probes.
   */
  readonly probeEndpoint?: ProbeEndpoint
  /**
   * The runner of the health rules of `tranca doctor`. If absent, as in a simulator, the member does not evaluate these
   * rules.
   */
  readonly evaluator?: Evaluator
  /** Sends lines of the audit trail to a syslog server. If absent, as in a simulator, the lines stay unsent. */
  readonly deliver?: typeof deliver
  /** Resolves when the HTTP gateway in this process first listens, or when its first start has failed. */
  readonly gatewayStarted?: Promise<void>
  /** Returns the last known state of the company's LDAP servers, as observed by the HTTP gateway in this process. */
  readonly directoryServers?: () => readonly object[] | undefined
  /**
   * Returns the milliseconds that are added to the date of new Raft log entries. That date decides the period, such as
   * the year, in which a document number is issued. Only a temporary cluster for testing an application sets this.
   */
  readonly dateShiftMs?: () => number
  /**
   * The highest feature level that this software supports. A simulator may set a lower one to act as the last release.
   */
  readonly featureLevel: number
  /**
   * The maximum size of the old generation of the V8 heap. If absent, this member imposes no memory limit on the
   * ledger.
   */
  readonly heapBytes?: number
  /**
   * Access to the garbage collector, for measuring the heap. If absent, the heap is assumed to contain only the
   * ledger's data.
   */
  readonly collector?: Collector
}

/** Returns `count` random bytes as a hexadecimal string. */
export function randomHex({ random }: Pick<Environment, 'random'>, count: number): string {
  return Buffer.from(Array.from({ length: count }, () => random(256))).toString('hex')
}

/** The production environment, with the real clock, network and disk of this machine. */
export const machine: Environment = {
  clock: systemClock,
  transport: tcpTransport,
  fetch: httpFetch,
  random: (n) => randomInt(n),
  openStorage: openNodeStorage,
  openAddressMachine,
  disk: systemDisk(),
  openHardlock,
  deliver,
  featureLevel,
}
