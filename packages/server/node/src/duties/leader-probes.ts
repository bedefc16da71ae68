import type { NodeId } from '@tranca/raft-ts'
import type { Cancel } from '../environment/clock.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { probeAfterMs } from '../peers/probe-after.ts'
import { ticksOf } from '../replica/ticks.ts'
import { MachineDetector } from './machine-detector.ts'

/**
 * Sends TCP probes to the machine of a silent leader, at all its addresses, to detect quickly that the machine is down.
 * `MachineDetector` decides when to probe.
 */
export class LeaderProbes implements Part {
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'machineOf'>
  readonly #gone: (leader: NodeId) => void
  readonly #detector: MachineDetector
  readonly #heartbeatTick: number
  readonly #isAllowed: boolean
  readonly #open: Cancel[] = []

  constructor(context: NodeContext, peers: Pick<PeerHub, 'machineOf'>, gone: (leader: NodeId) => void) {
    const { config, environment } = context
    this.#context = context
    this.#peers = peers
    this.#gone = gone
    this.#detector = new MachineDetector(ticksOf(config.timing))
    this.#heartbeatTick = ticksOf(config.timing).heartbeatTick
    this.#isAllowed = probeAfterMs(config) !== undefined && environment.transport.probe !== undefined
  }

  raftTick(): void {
    if (!this.#isAllowed) return
    const { role, leader, silentTicks } = this.#context.replica()!.raft
    const isLate = silentTicks > this.#heartbeatTick || this.#detector.isProbing
    const machine = role === 'follower' && isLate ? this.#peers.machineOf(leader) : undefined
    const step = this.#detector.tick(machine && { ...machine, ticks: silentTicks })
    if (!this.#detector.isProbing) this.#cancel()
    if (machine === undefined || step === 'wait') return
    if (step === 'gone') return this.#gone(leader)
    for (const address of machine.addresses) this.#probe(address)
    const client = this.#context.members.find(leader)?.client
    if (step === 'probe' || client === undefined) return
    const port = client.slice(client.lastIndexOf(':'))
    for (const address of machine.addresses) this.#probe(address.replace(/:\d+$/, port))
  }

  stop(): void {
    this.#cancel()
  }

  #probe(address: string): void {
    const cancel = this.#context.environment.transport.probe!(address, () => {
      this.#detector.answered()
      this.#cancel()
    })
    this.#open.push(cancel)
  }

  #cancel(): void {
    for (const cancel of this.#open.splice(0)) cancel()
  }
}
