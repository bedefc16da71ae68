import { cpSync } from 'node:fs'
import { compileShim } from '@tranca/testbed/disks/shim'
import { command } from '@tranca/testbed/network/command'
import { put } from '../../src/image.ts'
import { Administrator, CLIENT } from '../production/administrator.ts'
import type { Erp } from '../production/erps.ts'
import { OUTSIDE } from '../production/outside.ts'
import { members, membersWithTpm, type Site } from '../production/site.ts'
import { gateways, Network, type NetworkPlace, WITNESS_SWITCH } from './network.ts'

export const PAGE = 'two-rooms.md'
export const memberIn = { 'room-a': 'n1', 'room-b': 'n2', cloud: 'n3' } as const

export const erps: readonly (Erp & { readonly place: NetworkPlace })[] = [
  { name: 'a-typescript', program: 'typescript', machine: 'erp101', place: 'room-a' },
  { name: 'a-curl', program: 'curl', machine: 'erp101', place: 'room-a' },
  { name: 'b-typescript', program: 'typescript', machine: 'erp102', place: 'room-b' },
  { name: 'b-python', program: 'python', machine: 'erp102', place: 'room-b' },
]

/** No sync of a member ends while its machine has this file. */
const HANG_FILE = '/run/disk-hangs'
const faultyDisk = `[Service]
Environment=LD_PRELOAD=/opt/faulty-sync.so TRANCA_HANG_SYNC=${HANG_FILE} TRANCA_FAIL_SYNC=/run/disk-fails
`

export function erpsIn(...places: readonly NetworkPlace[]): string[] {
  return erps.filter(({ place }) => places.includes(place)).map(({ name }) => name)
}

function machinesIn(place: NetworkPlace): string[] {
  return [
    memberIn[place],
    ...new Set(erps.filter((erp) => erp.place === place).map(({ machine }) => machine)),
  ]
}

/** The machines of the page "Two rooms", with ERPs in each room and a mail relay that all places reach. */
export class Rooms {
  readonly site: Site
  readonly network: Network
  readonly administrator: Administrator

  constructor(site: Site, deb: string) {
    this.site = site
    this.network = new Network(site.machines)
    this.administrator = new Administrator(site, deb)
  }

  /** Connected machines that have the package's file. */
  async create(): Promise<void> {
    const { machines, outside, vendor } = this.site
    const files = [this.administrator.deb]
    await Promise.all([
      this.network.install(),
      ...membersWithTpm.map((name) =>
        machines.create(name, { files, hasTpm: true, gateway: gateways.rooms }),
      ),
      machines.create('n3', { files, address: '10.0.3.3', gateway: gateways.witness }),
      this.site.erps.install(this.administrator.deb),
      outside.install(),
    ])
    for (const place of Object.keys(memberIn) as NetworkPlace[])
      for (const machine of machinesIn(place)) await this.#plug(machine, place)
    await this.network.plug(OUTSIDE, 'cloud')
    await machines.succeed(OUTSIDE, `ip route add default via ${gateways.rooms}`)
    for (const name of members) {
      await compileShim(command, machines.path(name, '/opt'))
      put(machines.path(name, '/etc/systemd/system/tranca.service.d/disk.conf'), faultyDisk)
    }
    cpSync(vendor.path('vendor-public.pem'), machines.path('n1', 'vendor-public.pem'))
  }

  /** Follows the page, with the steps and options for which it refers to the first hour. */
  async install(): Promise<void> {
    const { administrator, site } = this
    const firstHour = (heading: string) => administrator.stepsOf('first-hour.md', heading)
    const [options] = / --vendor-key .*/.exec(firstHour('1. Start the cluster')[0]!.command)!
    const [init, ...rest] = administrator.stepsOf(PAGE, 'Set up')
    await Promise.all(firstHour('What you need').map((step) => administrator.run([step])))
    await administrator.run([
      { ...init!, command: init!.command + options },
      ...rest,
      ...firstHour('3. Install the license'),
    ])
    await site.erps.start('n1', CLIENT)
  }

  async powerOff(...places: readonly NetworkPlace[]): Promise<void> {
    await Promise.all(places.flatMap(machinesIn).map((name) => this.site.machines.powerOff(name)))
  }

  async powerOn(...places: readonly NetworkPlace[]): Promise<void> {
    const start = async (machine: string, place: NetworkPlace): Promise<void> => {
      await this.site.machines.powerOn(machine)
      if (machine !== memberIn[place]) await this.site.machines.succeed(machine, 'nft -f firewall.nft')
      await this.#plug(machine, place)
    }
    await Promise.all(places.flatMap((place) => machinesIn(place).map((machine) => start(machine, place))))
  }

  async hangDisk(member: string): Promise<void> {
    await this.site.machines.succeed(member, `touch ${HANG_FILE}`)
  }

  async repairDisk(member: string): Promise<void> {
    await this.site.machines.succeed(member, `rm ${HANG_FILE}`)
  }

  #plug(machine: string, place: NetworkPlace): Promise<void> {
    return this.network.plug(machine, place === 'cloud' ? WITNESS_SWITCH : place)
  }
}
