import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { DrillError } from '@tranca/testbed/errors'
import { type Check, defineDrill } from '@tranca/testbed/runner'
import { UsageError } from '@tranca/tool'
import { makeParts, missingTools } from '../../src/parts.ts'
import { downloadPackages, equippedRoot, freshRoot } from '../package/root.ts'
import { buildPackage } from '../production/packages.ts'
import { play } from '../production/play.ts'
import { type Site, withSite } from '../production/site.ts'
import type { Drill } from './act.ts'
import { balancerDrill } from './balancer.ts'
import { containerDrill } from './containers.ts'
import { engineFor } from './engine.ts'

const home = join(import.meta.dirname, '../../../../../..')
const work = join(home, '.tranca/machines')

interface Given {
  readonly package?: string | undefined
  readonly image?: string | undefined
}

/** Each builds what it needs, before there are machines. */
const drills: Record<string, (root: string, given: Given) => Promise<(site: Site) => Drill>> = {
  async balancer(root, given) {
    if (
      !readdirSync(join(equippedRoot(root), 'var/cache/apt/archives')).some((name) =>
        name.startsWith('haproxy_'),
      )
    )
      await downloadPackages(root, ['apt-get install haproxy'])
    const deb = given.package ? resolve(given.package) : await buildPackage(home, join(work, 'cloud-package'))
    return (site) => balancerDrill(site, deb, join(home, 'docs/balancer.md'))
  },
  async containers(_, given) {
    const folder = resolve(given.image ?? join(work, 'image'))
    if (given.image === undefined) await makeParts(home, folder, ['container'])
    const engine = await engineFor(folder)
    return (site) => containerDrill(site, engine, join(home, 'docs/containers.md'))
  },
}

export const drill = defineDrill({
  name: 'cloud',
  summary: 'three subnets behind HAProxy, and three containers',
  about: 'Follows two guides on machines with systemd, and plays faults there. The first failure ends it.',
  needs: ['root', 'cloud'],
  names: {
    label: 'GUIDE',
    choices: {
      balancer: 'docs/balancer.md: three subnets behind HAProxy, with ERPs',
      containers: 'docs/containers.md: three containers from the image',
    },
  },
  options: {
    short: { about: 'only the first acts' },
    package: { about: 'a .deb that was built before', text: 'FILE' },
    image: { about: 'an image that was built before (npm run release -- container)', text: 'FOLDER' },
  },
  async run({ short, ...given }, context) {
    for (const [flag, path] of Object.entries(given))
      if (path !== undefined && !existsSync(path)) throw new UsageError(`--${flag}: ${path}: does not exist`)
    const [reason] = missingTools(home, ['container'])
    if (reason !== undefined) throw new DrillError('CANNOT', reason)
    mkdirSync(work, { recursive: true })
    const root = await freshRoot(work)
    const checks: Check[] = []
    const hasFailed = () => checks.some(({ violations }) => violations.length > 0)
    for (const name of context.names.length > 0 ? context.names : Object.keys(drills)) {
      if (hasFailed()) break
      const drillAt = await drills[name]!(root, given)
      await withSite({ folder: work, root, checkout: home }, async (site) => {
        const { acts, report } = drillAt(site)
        for (const act of acts.filter(({ isShort }) => isShort || !short))
          if (!hasFailed())
            checks.push(await play(`${name}: ${act.name}`, () => act.run(), { ...context, report }))
      })
    }
    return checks
  },
})
