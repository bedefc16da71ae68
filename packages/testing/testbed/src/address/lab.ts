import { readFileSync } from 'node:fs'
import { until } from '@tranca/tool/until'
import { DrillError } from '../errors.ts'
import { type Command, command } from '../network/command.ts'
import { freeSubnet } from '../network/hosts.ts'
import { addressOf, addressV6Of, PREFIX } from '../network/plan.ts'

const PLACES = ['n1', 'n2', 'n3', 'app', 'stranger']
/** Numbers of hosts: of the address that moves, and of the machine that runs the drill. */
const MOVING = 100
const LAST = 254

export type Family = 4 | 6

/** Which programs are missing for such hosts; `undefined`: none. */
async function whyNoLab(run: Command): Promise<string | undefined> {
  const missing: string[] = []
  for (const program of ['ip', 'nft', 'arping']) {
    const look = `PATH=$PATH:/usr/sbin:/sbin; command -v ${program}`
    await run('sh', ['-c', look]).catch(() => missing.push(program))
  }
  if (missing.length === 0) return undefined
  return `not installed: ${missing.join(', ')}; 'scripts/system-packages.sh network' installs them`
}

/**
 * Hosts with a real Ethernet between them: they find each other by ARP, as machines at a switch do. Cables can be pulled,
 * and the switch can drop what comes from a host or goes to it.
 */
export class Lab {
  readonly #run: Command
  readonly #prefix: string
  readonly #subnet: number
  readonly #family: Family

  private constructor(run: Command, id: number, family: Family, suffix: string) {
    this.#run = run
    this.#subnet = freeSubnet(id)
    this.#prefix = `${PREFIX}${id}${suffix}`
    this.#family = family
  }

  /**
   * @param family of the address that moves; the members reach each other by IPv4
   * @param suffix tells a second one of this process from the first, such as `-b`
   */
  static async make(family: Family = 4, run: Command = command, id = process.pid, suffix = ''): Promise<Lab> {
    const reason = await whyNoLab(run)
    if (reason !== undefined) throw new DrillError('CANNOT', reason)
    const lab = new Lab(run, id, family, suffix)
    try {
      await lab.#make()
      return lab
    } catch (error) {
      await lab.remove()
      throw error
    }
  }

  /** The one that moves with the leader. */
  get address(): string {
    return this.#family === 6 ? addressV6Of(this.#subnet, MOVING) : addressOf(this.#subnet, MOVING)
  }

  /** Of the same family as the one that moves. */
  ownOf(place: string): string {
    const host = PLACES.indexOf(place) + 1
    return this.#family === 6 ? addressV6Of(this.#subnet, host) : addressOf(this.#subnet, host)
  }

  /** Where clients connect that know only the address that moves. */
  atMoving(port: string): string {
    return `${this.#family === 6 ? `[${this.address}]` : this.address}:${port}`
  }

  get virtualAddress(): { readonly address: string; readonly interface: string } {
    return { address: this.#withPrefix(this.address), interface: 'eth0' }
  }

  addressOf(place: string): string {
    return addressOf(this.#subnet, PLACES.indexOf(place) + 1)
  }

  /** What a development cluster needs to run here, with the address at its leader. */
  get members() {
    return { hosts: this.hosts, listenAnywhere: true, virtualAddress: this.virtualAddress }
  }

  get hosts(): { readonly address: string; readonly command: readonly string[] }[] {
    return ['n1', 'n2', 'n3'].map((place) => ({ address: this.addressOf(place), command: this.at(place) }))
  }

  /** A command line put behind this runs at that host. */
  at(place: string): string[] {
    return ['ip', 'netns', 'exec', this.#space(place)]
  }

  /** Of all processes at a host, only the one that sets the address dies. */
  async killHelper(place: string): Promise<void> {
    for (const pid of await this.helpersAt(place)) process.kill(pid, 'SIGKILL')
  }

  async processesAt(place: string): Promise<number[]> {
    return (await this.#ip('netns', 'pids', this.#space(place))).split('\n').filter(Boolean).map(Number)
  }

  async helpersAt(place: string): Promise<number[]> {
    return (await this.processesAt(place)).filter((pid) => {
      try {
        return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith('tranca-address')
      } catch (error) {
        // The programs that the helper starts end soon, also between the two looks.
        if (!['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
        return false
      }
    })
  }

  /** The switch loses so many percent of the packets between the hosts. The drill's own questions get through. */
  async lose(percent: number): Promise<void> {
    const between = 'iifname != outside oifname != outside'
    await this.#filter(`add rule bridge cuts forward ${between} numgen random mod 100 < ${percent} drop`)
  }

  /** The host sees that its cable is gone. */
  async plug(place: string, isPlugged: boolean): Promise<void> {
    await this.#ip('-n', this.#space('hub'), 'link', 'set', place, isPlugged ? 'up' : 'down')
  }

  /** The switch drops without a word what the host sends, and what it should get. */
  async cut(place: string, ways: 'both' | 'out'): Promise<void> {
    await this.#filter(`add rule bridge cuts forward iifname ${place} drop`)
    if (ways === 'both') await this.#filter(`add rule bridge cuts forward oifname ${place} drop`)
  }

  /** Whoever is no member still reaches the host. */
  async split(place: string): Promise<void> {
    for (const other of ['n1', 'n2', 'n3'].filter((one) => one !== place)) await this.part(place, other)
  }

  /** Nothing passes between two hosts. */
  async part(one: string, other: string): Promise<void> {
    await this.#filter(`add rule bridge cuts forward iifname ${one} oifname ${other} drop`)
    await this.#filter(`add rule bridge cuts forward iifname ${other} oifname ${one} drop`)
  }

  /** From now on, clients reach no member at its own address, although their libraries learn these. `heal` leaves that. */
  async confine(): Promise<void> {
    const own = this.hosts.map(({ address }) => address).join(', ')
    await this.#filter('add chain bridge cuts firewall { type filter hook forward priority 1 ; }')
    await this.#filter(`add rule bridge cuts firewall iifname app ip daddr { ${own} } drop`)
  }

  async heal(): Promise<void> {
    await this.#filter('flush chain bridge cuts forward')
    for (const place of PLACES) await this.plug(place, true)
  }

  /** Somebody sets the address by hand at a host that is no member. */
  async squat(isThere: boolean): Promise<void> {
    const change = isThere ? 'add' : 'del'
    // IPv6 would find that the address is taken, and not use it. Whoever squats has switched that off.
    const blindly = isThere && this.#family === 6 ? ['nodad'] : []
    const place = [this.#withPrefix(this.address), 'dev', 'eth0', ...blindly]
    await this.#ip('-n', this.#space('stranger'), 'addr', change, ...place)
  }

  /** Resolves when the address that moves is no longer at this host. */
  async dropped(place: string, signal: AbortSignal): Promise<void> {
    await until(`${place} without the address`, async () => !(await this.has(place, this.address)), {
      signal,
    })
  }

  async has(place: string, address: string): Promise<boolean> {
    const show = ['addr', 'show', 'dev', 'eth0', 'to', address]
    return (await this.#ip('-n', this.#space(place), '-o', ...show)) !== ''
  }

  /**
   * Removes all addresses of a host's interface, as a tool does that applies them again. The host still reaches the other
   * members, from its loopback interface. So a leader certainly renews the virtual address before `applyOwn`.
   */
  async flush(place: string): Promise<void> {
    const own = this.addressOf(place)
    const commands = [
      `addr add ${own}/32 dev lo`,
      'addr flush dev eth0 scope global',
      `route add ${addressOf(this.#subnet, 0)}/24 dev eth0 src ${own} metric 1`,
    ]
    // One process runs all commands, so that the host is without a route for too short a time to cause an election.
    await this.#run('sh', [
      '-c',
      `printf '%s\\n' "$@" | ip -n ${this.#space(place)} -batch -`,
      'sh',
      ...commands,
    ])
  }

  /** Gives a host its own addresses, and undoes `flush`. */
  async applyOwn(place: string): Promise<void> {
    const [space, own] = [this.#space(place), this.addressOf(place)]
    await this.#ip('-n', space, 'addr', 'replace', `${own}/24`, 'dev', 'eth0')
    if (this.#family === 6)
      await this.#ip(
        '-n',
        space,
        'addr',
        'replace',
        this.#withPrefix(this.ownOf(place)),
        'dev',
        'eth0',
        'nodad',
      )
    await this.#ip('-n', space, 'addr', 'flush', 'dev', 'lo', 'to', own)
    await this.#ip('-n', space, 'route', 'flush', 'proto', 'boot')
  }

  async remove(): Promise<void> {
    await this.#ip('link', 'del', this.#prefix).catch(() => undefined)
    for (const place of ['hub', ...PLACES]) {
      await this.#ip('netns', 'del', this.#space(place)).catch(() => undefined)
    }
  }

  async #make(): Promise<void> {
    const hub = this.#space('hub')
    await this.#ip('netns', 'add', hub)
    await this.#ip('-n', hub, 'link', 'add', 'switch', 'type', 'bridge')
    await this.#ip('-n', hub, 'link', 'set', 'switch', 'up')
    await this.#filter('add table bridge cuts')
    await this.#filter('add chain bridge cuts forward { type filter hook forward priority 0 ; }')
    await this.#ip('link', 'add', this.#prefix, 'type', 'veth', 'peer', 'name', 'outside', 'netns', hub)
    await this.#ip('-n', hub, 'link', 'set', 'outside', 'master', 'switch', 'up')
    await this.#ip('addr', 'add', `${addressOf(this.#subnet, LAST)}/24`, 'dev', this.#prefix)
    await this.#ip('link', 'set', this.#prefix, 'up')
    for (const place of PLACES) {
      const space = this.#space(place)
      await this.#ip('netns', 'add', space)
      const peer = ['peer', 'name', place, 'netns', hub]
      await this.#ip('link', 'add', 'eth0', 'netns', space, 'type', 'veth', ...peer)
      await this.#ip('-n', hub, 'link', 'set', place, 'master', 'switch', 'up')
      await this.#ip('-n', space, 'link', 'set', 'lo', 'up')
      await this.#ip('-n', space, 'link', 'set', 'eth0', 'up')
      // A new network namespace inherits `promote_secondaries` from this machine. The hosts get the kernel's default.
      const stock = 'for name in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$name/promote_secondaries; done'
      await this.#ip('netns', 'exec', space, 'sh', '-c', stock)
      await this.applyOwn(place)
    }
  }

  #withPrefix(address: string): string {
    return `${address}/${this.#family === 6 ? 64 : 24}`
  }

  async #filter(rule: string): Promise<void> {
    await this.#run('ip', ['netns', 'exec', this.#space('hub'), 'nft', rule])
  }

  #ip(...args: string[]): Promise<string> {
    return this.#run('ip', args)
  }

  #space(place: string): string {
    return `${this.#prefix}-${place}`
  }
}
