import { BlockList, isIPv6 } from 'node:net'
import { Announcer } from './linux/announcer.ts'
import { execute } from './linux/command.ts'
import { canonical, type InterfaceView, interfacesOf } from './linux/interface.ts'
import { Ip } from './linux/ip.ts'
import { type InterfaceAddress, LinuxMachine } from './linux/linux-machine.ts'

/** The results of a check of the address on this machine, by subject. `ok: false`: the address will not work. */
export type Finding =
  | {
      readonly about: 'interface'
      readonly ok: boolean
      readonly found: 'up' | 'down' | 'missing'
      readonly others: string
    }
  | {
      readonly about: 'network'
      readonly ok: boolean
      /** `other`: the interface is only in other networks; `prefix`: it is in this network, but with another prefix. */
      readonly found: 'fits' | 'other' | 'prefix'
      readonly own: string
    }
  | { readonly about: 'machine'; readonly ok: boolean; readonly reason: string }
  | {
      readonly about: 'neighbors'
      readonly ok: boolean
      /** The machine that answers at the address: none, a member, or another one. */
      readonly found: 'nobody' | 'member' | 'stranger'
      readonly hardware: string
      readonly member: string
    }

/**
 * Checks everything that a leader on this machine needs for the address. It changes nothing.
 *
 * @param members hosts by name: the machine that answers at the address may be one of them
 */
export async function checkAddress(
  place: InterfaceAddress,
  members: readonly { readonly name: string; readonly host: string }[],
): Promise<Finding[]> {
  const ip = new Ip()
  const machine = new LinuxMachine(place)
  try {
    const { tables } = await ip.ask('address show')
    const all = interfacesOf(tables[0])
    const view = all.find(({ name }) => name === place.interface)
    const others = all.map(({ name }) => name).filter((name) => name !== 'lo' && name !== place.interface)
    const found = view ? (view.isUp ? 'up' : 'down') : 'missing'
    const findings: Finding[] = [{ about: 'interface', ok: found === 'up', found, others: others.join(', ') }]
    if (!view || found !== 'up') return findings
    findings.push(networkOf(place, view))
    const probed = await machine.probe()
    if ('obstacle' in probed) return [...findings, { about: 'machine', ok: false, reason: probed.reason }]
    findings.push({ about: 'machine', ok: true, reason: '' })
    const hardware = 'hardware' in probed ? (probed.hardware ?? '') : ''
    const member = hardware && (await whoHas(ip, place.interface, hardware, members))
    const who = hardware === '' ? 'nobody' : member ? 'member' : 'stranger'
    return [
      ...findings,
      { about: 'neighbors', ok: who !== 'stranger', found: who, hardware, member: member ?? '' },
    ]
  } finally {
    ip.close()
    machine.release()
  }
}

/** The program that this machine lacks for the address, with the package that has it. It needs no rights. */
export async function missingProgram(place: InterfaceAddress): Promise<string | undefined> {
  if ((await execute('ip', ['-V'])).error !== null)
    return "ip is not installed: it is in Debian's package iproute2"
  return new Announcer(place.address, place.interface).missingProgram()
}

/** Other machines find the address only if it belongs to the network of the interface. */
function networkOf(place: InterfaceAddress, { addresses }: InterfaceView): Finding {
  const own = addresses.filter((one) => {
    // The leader has the address itself, wherever its machine is.
    if (canonical(one.address) === canonical(place.address)) return false
    return isIPv6(one.address) === isIPv6(place.address) && !canonical(one.address).startsWith('fe80:')
  })
  const written = own.map(({ address, prefix }) => `${address}/${prefix}`).join(', ')
  const family = isIPv6(place.address) ? 'ipv6' : 'ipv4'
  const around = own.find(({ address, prefix }) => {
    const network = new BlockList()
    network.addSubnet(address, prefix, family)
    return network.check(place.address, family)
  })
  const found = around ? (around.prefix === place.prefix ? 'fits' : 'prefix') : 'other'
  return { about: 'network', ok: found !== 'other', found, own: written }
}

async function whoHas(
  ip: Ip,
  device: string,
  hardware: string,
  members: readonly { readonly name: string; readonly host: string }[],
): Promise<string | undefined> {
  const { tables } = await ip.ask(`neighbor show dev ${device}`)
  const known = (tables[0] ?? []) as readonly { readonly dst: string; readonly lladdr?: string }[]
  return members.find(({ host }) => {
    return known.some(({ dst, lladdr }) => lladdr === hardware && canonical(dst) === canonical(host))
  })?.name
}
