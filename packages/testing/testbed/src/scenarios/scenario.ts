import type { ManagedSystem, SystemUnderDrill } from '../system.ts'
import type { Trial } from '../trial.ts'

/**
 * `network`: separate hosts, which need root and network namespaces; `compiler`: a C compiler, for the library that is
 * preloaded into members; `mount`: small disks, which need root; `power`: disks whose writes QEMU records, which need root; `clocks`: faketime;
 * `windows`: programs for Windows, and Wine.
 */
export type Need = 'processes' | 'network' | 'compiler' | 'mount' | 'power' | 'clocks' | 'windows'

interface Described {
  readonly name: string
  readonly summary: string
  readonly needs: Need
  /** The license key requires hardlocks, and each member has one. */
  readonly hasHardlocks?: true
  /** Each member has a clock of its own, where faketime is installed. */
  readonly movesClocks?: true
  /** The clients speak HTTP, with two gateways. */
  readonly overHttp?: true
  /** The members start with an earlier build. A cluster can be upgraded only once, so there is one trial. */
  readonly beginsEarlier?: true
}

/** One kind of fault. At the start and at the end of a trial, the system is healthy and clients work with it. */
export interface Scenario extends Described {
  run(trial: Trial<ManagedSystem>): Promise<void>
}

/** A scenario for any system with processes. */
export interface PlainScenario extends Described {
  run(trial: Trial<SystemUnderDrill>): Promise<void>
}
