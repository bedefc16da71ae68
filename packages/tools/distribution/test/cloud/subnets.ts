import { output } from '../../src/command.ts'
import type { Machines } from '../package/machines.ts'

const ROUTER = 'router254'

/** Each member has its own subnet, n2 at 10.0.2.1. A router connects them, and the other machines in 10.0.0.0/24. */
export class Subnets {
  readonly #machines: Machines

  constructor(machines: Machines) {
    this.#machines = machines
  }

  async install(): Promise<void> {
    await this.#machines.create(ROUTER, { files: [] })
    await this.#machines.succeed(ROUTER, 'echo 1 > /proc/sys/net/ipv4/ip_forward')
  }

  /** Takes the machine off the common network. The router's end of its new cable has its name. */
  async connectMember(name: string): Promise<void> {
    const machines = this.#machines
    const subnet = `10.0.${name.slice(1)}`
    await machines.succeed(name, 'ip link del host0')
    const ends = [
      'host0',
      'netns',
      machines.pidOf(name),
      'type',
      'veth',
      'peer',
      name,
      'netns',
      machines.pidOf(ROUTER),
    ]
    output('ip', ['link', 'add', ...ends])
    await machines.succeed(ROUTER, `ip address add ${subnet}.254/24 dev ${name} && ip link set ${name} up`)
    await machines.succeed(
      name,
      `ip address add ${subnet}.1/24 dev host0 && ip link set host0 up && ip route add default via ${subnet}.254`,
    )
  }

  async connectOther(name: string): Promise<void> {
    await this.#machines.succeed(name, 'ip route add default via 10.0.0.254')
  }

  /** No packet passes, and nobody gets an error. Returns the repair. */
  async cut(name: string): Promise<() => Promise<unknown>> {
    const chain = `chain cut { type filter hook forward priority 0; iifname ${name} drop; oifname ${name} drop; }`
    await this.#machines.succeed(ROUTER, `nft 'table inet zone { ${chain}; }'`)
    return () => this.#machines.succeed(ROUTER, 'nft delete table inet zone')
  }
}
