// One installation of the drill `idle`. Each has a process of its own, because a process has one network of machines.
// It sends the first process of each member's machine, and keeps the machines until the drill disconnects.
import { once } from 'node:events'
import { Administrator } from '../production/administrator.ts'
import { members, withSite } from '../production/site.ts'

export interface Installation {
  readonly folder: string
  readonly root: string
  readonly checkout: string
  readonly deb: string
  readonly aptSettings?: string
}

const installation = JSON.parse(process.argv[2]!) as Installation
const disconnected = once(process, 'disconnect')
await withSite(installation, async (site) => {
  const { deb, checkout, aptSettings } = installation
  await new Administrator(site, deb, checkout).install('first-hour.md', aptSettings)
  await site.machines.succeed('erp', "systemctl stop 'erp-*'")
  process.send!(members.map((name) => site.machines.pidOf(name)))
  await disconnected
})
