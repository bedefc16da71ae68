import { existsSync, mkdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type Check, defineDrill } from '@tranca/testbed/runner'
import { UsageError } from '@tranca/tool'
import { freshRoot } from '../package/root.ts'
import { buildPackage } from '../production/packages.ts'
import { play } from '../production/play.ts'
import { withSite } from '../production/site.ts'
import { acts, install, settle } from './acts.ts'
import { erps, Rooms } from './rooms.ts'

const home = join(import.meta.dirname, '../../../../../..')
const work = join(home, '.tranca/machines')

export const drill = defineDrill({
  name: 'rooms',
  summary: 'the installed package in two rooms, with a witness 30 ms away',
  about: `Installs the package by docs/two-rooms.md. Then it loses each place, cuts each line and hangs each disk. The records
    of the ERPs in both rooms must agree with what tranca doctor has predicted. The first failure ends it.`,
  needs: ['root', 'production', 'drills'],
  names: {
    label: 'ACT',
    choices: Object.fromEntries(Object.entries(acts).map(([name, { about }]) => [name, about])),
  },
  options: { package: { about: 'a .deb that was built before', text: 'FILE' } },
  async run({ package: given }, context) {
    if (given !== undefined && !existsSync(given)) throw new UsageError(`--package: ${given}: no such file`)
    mkdirSync(work, { recursive: true })
    const [root, deb] = await Promise.all([
      freshRoot(work),
      given === undefined ? buildPackage(home, join(work, 'rooms-package')) : resolve(given),
    ])
    return withSite({ folder: work, root, checkout: home, erps }, async (site) => {
      const rooms = new Rooms(site, deb)
      context.defer(() => rooms.network.remove())
      const checks: Check[] = []
      for (const name of ['install', ...(context.names.length > 0 ? context.names : Object.keys(acts))]) {
        const part = async (): Promise<string> => {
          const result = await (name === 'install' ? install(rooms) : acts[name]!.run(rooms))
          await settle(rooms)
          return result
        }
        checks.push(await play(name, part, { ...context, report: () => site.report() }))
        if (checks.at(-1)!.violations.length > 0) break
      }
      return checks
    })
  },
})
