import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Connector, type EmergencyOptions, type ResultOf } from '@tranca/client'
import { formatKeyFile, signKey } from '@tranca/license-key'
import { featureLevel } from '@tranca/protocol'
import { Panel } from '../../src/check/panel.ts'
import { addressOf, Cluster } from '../../src/cluster/cluster.ts'
import { clientOptions } from '../../src/workload/client-options.ts'
import { licenseOf, unitsInForce, vendorKeys } from '../../src/workload/vendor.ts'
import type { Host } from '../../src/world/host.ts'
import { Play, slowSettings } from './play.ts'

export const NAMESPACE = 'erp'
export const SPEC = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
export const TTL_MS = 4_000
const INSTALLATION = licenseOf(1).installationId

export const padded = (number: number): string => String(number).padStart(SPEC.width, '0')

/** A cluster that fails, and machines of an ERP that have emergency keys. Each machine has a folder on the real disk. */
export class Outage extends Play {
  readonly cluster: Cluster
  readonly #folder: string
  readonly #level: number

  constructor(
    seed: number,
    folder: string,
    { size = 3, level = featureLevel as number, keepsLevel = false } = {},
  ) {
    super(seed)
    this.#folder = join(folder, String(seed))
    this.#level = level
    const panel = new Panel({
      // The checker of numbers knows no branches and periods. The scenes check their documents instead.
      complain: (checker, reason) => checker === 'numbers' || this.world.complain(checker, reason),
      note: (number) => this.world.schedule.note(number),
      contract: unitsInForce,
    })
    const founders = Array.from({ length: size }, (_, at) => addressOf(at + 1))
    const settings = {
      ...slowSettings,
      timing: { heartbeatMs: 200, electionMs: 1_000 },
      founders,
      featureLevel: level,
      keepsLevel,
    }
    this.cluster = new Cluster(this.world, panel, settings, { latencyMs: [0.05, 0.3] })
    this.cluster.keepUp()
  }

  /** The leader's ledger. */
  get ledger() {
    return this.cluster.leader!.replica!.ledger
  }

  async ready(): Promise<void> {
    const isReady = () => this.cluster.leader?.replica?.ledger.level === this.#level
    if (!(await this.reach(60_000, isReady))) throw new Error('the cluster does not start')
  }

  folderOf(host: Host): string {
    const folder = join(this.#folder, host.name)
    mkdirSync(folder, { recursive: true })
    return folder
  }

  /** An administrator writes today's key. */
  giveKey(host: Host, installationId = INSTALLATION): void {
    const day = new Date(host.wallMs()).toISOString().slice(0, 10)
    const body = {
      format: 1,
      kind: 'emergency',
      serial: 2,
      number: 1,
      utcOffsetMinutes: 0,
      day,
      installationId,
    } as const
    writeFileSync(this.#keyOf(host), formatKeyFile(signKey(body, vendorKeys.privateKeyPem)))
  }

  optionsOf(host: Host) {
    const options = clientOptions(this.world, host, this.random)
    return { ...options, addresses: this.cluster.clientAddresses, namespace: NAMESPACE, ttlMs: TTL_MS }
  }

  /** A process with emergency mode. */
  program(host: Host, more: Partial<EmergencyOptions> = {}, namespace = NAMESPACE): Connector {
    const emergency = { ...this.emergencyOf(host), ...more }
    return new Connector({ ...this.optionsOf(host), namespace, emergency })
  }

  emergencyOf(host: Host): EmergencyOptions {
    const times = { afterMs: TTL_MS, lookMs: 500, wallMs: () => host.wallMs() }
    return { vendorPublicKey: vendorKeys.publicKeyPem, file: this.#keyOf(host), ...times }
  }

  /** All members are off for this time. */
  stop(ms = Number.POSITIVE_INFINITY): void {
    this.world.trace.say('--', 'all members stop')
    for (const member of this.cluster.members) {
      if (member.isUp) member.crash({ machine: false })
      member.restartMs = this.world.schedule.nowMs + ms
    }
  }

  kill(host: Host): void {
    const { life } = host
    host.kill()
    this.world.network.processDied(host, life)
  }

  gapsOf(name: string): ResultOf<'sequence.gaps'>['gaps'] {
    const answer = this.ledger.query({ op: 'sequence.gaps', namespace: NAMESPACE, name, limit: 1_000 })
    if (!answer.ok) throw new Error(answer.cause)
    return (answer.value as ResultOf<'sequence.gaps'>).gaps.toSorted((a, b) => (a.from < b.from ? -1 : 1))
  }

  #keyOf(host: Host): string {
    return join(this.folderOf(host), 'today.key.json')
  }
}
