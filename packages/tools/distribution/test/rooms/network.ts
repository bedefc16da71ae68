import { type Delay, startDelay } from '@tranca/testbed/network/delay'
import { output } from '../../src/command.ts'
import type { Machines } from '../package/machines.ts'

/** The switches and lines are in the network namespace of this machine. */
const ROUTER = 'router254'
/** The switch of the witness's subnet, behind the router. */
export const WITNESS_SWITCH = 'witness'
export const gateways = { rooms: '10.0.0.254', witness: '10.0.3.254' } as const

const places = ['room-a', 'room-b', 'cloud'] as const
export type NetworkPlace = (typeof places)[number]

const lines = {
  'a-b': { ends: ['room-a', 'room-b'], roundTripMs: 1 },
  'a-cloud': { ends: ['room-a', 'cloud'], roundTripMs: 30 },
  'b-cloud': { ends: ['room-b', 'cloud'], roundTripMs: 30 },
} as const
export type Line = keyof typeof lines

/**
 * A switch in each place, and a delayed line between each two. No switch passes frames from one line to another, so a
 * cut line has no detour. A router in the cloud leads to the witness's subnet.
 */
export class Network {
  readonly #machines: Machines
  readonly #delays: Delay[] = []

  constructor(machines: Machines) {
    this.#machines = machines
  }

  async install(): Promise<void> {
    await this.#machines.create(ROUTER, { files: [] })
    await this.#run(
      'ip link del host0',
      'echo 1 > /proc/sys/net/ipv4/ip_forward',
      // Without a fixed hardware address, a bridge changes it when a port leaves.
      ...[...places, WITNESS_SWITCH].map(
        (name, at) => `ip link add ${name} address 02:74:72:00:01:0${at} up type bridge`,
      ),
      `ip address add ${gateways.rooms}/24 dev cloud`,
      `ip address add ${gateways.witness}/24 dev ${WITNESS_SWITCH}`,
    )
    const enter = ['nsenter', '--target', this.#machines.pidOf(ROUTER), '--net']
    for (const line of Object.keys(lines) as Line[]) {
      for (const port of [`${line}0`, `${line}1`])
        await this.#run(`ip link add ${port} type veth peer name ${port}d`, `ip link set ${port}d up`)
      this.#delays.push(await startDelay(enter, lines[line].roundTripMs / 2, [`${line}0d`, `${line}1d`]))
      await this.repair(line)
    }
  }

  /** Moves the cable of a machine that has just started from the common network to a switch. */
  async plug(machine: string, to: NetworkPlace | typeof WITNESS_SWITCH): Promise<void> {
    const ifname = await this.#machines.portOf(machine)
    output('ip', ['link', 'set', ifname, 'netns', this.#machines.pidOf(ROUTER)])
    await this.#run(`ip link set ${ifname} master ${to} up`)
  }

  /** No frame passes, and no machine gets an error. */
  async cut(line: Line): Promise<void> {
    await this.#run(`ip link set ${line}0 down`, `ip link set ${line}1 down`)
  }

  async repair(line: Line): Promise<void> {
    await this.#run(
      ...lines[line].ends.flatMap((place, end) => [
        `ip link set ${line}${end} master ${place}`,
        `bridge link set dev ${line}${end} isolated on`,
        `ip link set ${line}${end} up`,
      ]),
    )
  }

  async remove(): Promise<void> {
    await Promise.all(this.#delays.map((delay) => delay.end()))
  }

  #run(...commands: readonly string[]): Promise<string> {
    return this.#machines.succeed(ROUTER, commands.join(' && '))
  }
}
