// Needs: time
// Two whole clusters, a center and a site, and the link between them. Whatever fails, no unit counts at both.
// More seeds: TRANCA_SEEDS=1..500 node packages/testing/simulator/dist/test/sites.test.js

import { type Admin, connect, openAdmin, RefusedError, type Session, TrancaError } from '@tranca/client'
import { publicKeyOfPem } from '@tranca/license-key/activation'
import type { Random } from '@tranca/tool'
import { testSeeds } from '@tranca/tool/random'
import t from 'tap'
import { SiteAgent } from 'tranca/internal/site-agent'
import type { Checker } from '../src/check/checker.ts'
import { Panel } from '../src/check/panel.ts'
import { Cluster } from '../src/cluster/cluster.ts'
import type { Address } from '../src/cluster/member.ts'
import { borrowPublicKey } from '../src/workload/borrow-key.ts'
import { clientOptions } from '../src/workload/client-options.ts'
import { licenseOf, signedFile } from '../src/workload/vendor.ts'
import type { Host } from '../src/world/host.ts'
import { OnePlace } from './scene/one-place.ts'
import { Play, slowSettings } from './scene/play.ts'

const MINUTE_MS = 60_000
const TROUBLE_MS = 16 * MINUTE_MS
/** The site gives its units up five minutes before the center has them again. */
const LEASE_MS = 9 * MINUTE_MS
const LOOK_MS = 30_000
const UNITS = 6
const PRODUCT = 4_000
const SITE = 'curitiba'
const product = { id: PRODUCT, name: 'Full', nature: 'concurrent', consumerKey: ['user'] } as const

const keys = {
  center: signedFile({ ...licenseOf(1), features: [], products: [{ ...product, quantity: UNITS }] }),
  site: signedFile({
    ...licenseOf(1),
    installationId: 'simulated-2',
    features: [],
    products: [{ ...product, quantity: 0 }],
    delegation: { site: SITE, publicKey: publicKeyOfPem(borrowPublicKey) },
  }),
}

class Scene extends Play {
  readonly onePlace = new OnePlace((reason) => this.world.complain('one place', reason), {
    product: PRODUCT,
    units: UNITS,
  })
  readonly center = this.#cluster('c', 1, this.onePlace.atCenter)
  readonly site = this.#cluster('s', 2, this.onePlace.atSite)
  /** Where the program of the site runs that fetches units. */
  readonly agent = this.world.addHost('agent')
  looks = 0
  granted = { center: 0, site: 0 }
  readonly numbers = new Map<string, 'center' | 'site'>()

  #cluster(name: string, place: number, checker: Checker): Cluster {
    const addressOf = (id: number): Address => {
      const host = `10.${place}.0.${id}`
      return { id, name: `${name}${id}`, peer: `${host}:5556`, client: `${host}:5555` }
    }
    const panel = new Panel({
      complain: (which, reason) => this.world.complain(`${name}: ${which}`, reason),
      note: (number) => this.world.schedule.note(number),
      // Also what the site has got from the center.
      contract: () => new Map([[PRODUCT, UNITS]]),
      isLent: name === 's',
      more: [checker],
    })
    const settings = { ...slowSettings, founders: [1, 2, 3].map(addressOf) }
    const cluster = new Cluster(this.world, panel, settings, { latencyMs: [0.05, 0.3] })
    cluster.keepUp()
    return cluster
  }

  optionsOf(host: Host, { clientAddresses }: Cluster) {
    return { ...clientOptions(this.world, host, this.random), addresses: clientAddresses }
  }

  adminOf(host: Host, cluster: Cluster): Admin {
    const { addresses, ...options } = this.optionsOf(host, cluster)
    return openAdmin(addresses, { ...options, deadlineMs: 20_000 })
  }

  sessionOf(host: Host, cluster: Cluster, client: string): Promise<Session> {
    return connect({ ...this.optionsOf(host, cluster), namespace: 'erp', client, deadlineMs: 20_000 })
  }

  /** As the manual says it. */
  async setUp(): Promise<void> {
    const workstation = this.world.addHost('desk')
    for (const [cluster, file] of [
      [this.center, keys.center],
      [this.site, keys.site],
    ] as const) {
      const admin = this.adminOf(workstation, cluster)
      await admin.request({ op: 'key.install', file })
      await admin.close()
    }
    const session = await this.sessionOf(workstation, this.center, 'desk')
    await session.request({ op: 'site.add', site: SITE, replace: false })
    await session.request({ op: 'site.delegate', site: SITE, product: PRODUCT, min: 2, max: 5 })
    const days = { validFrom: '0000-01-01', validUntil: '9999-12-31' }
    await session.request({
      op: 'sequence.authorize',
      owner: 'desk',
      name: 'nf',
      scope: { company: '01', branch: '' },
      spec: { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' },
      ranges: [{ from: '000011', to: '900000', site: SITE, ...days }],
      reason: 'new branch',
    })
    await session.close()
  }

  /** `tranca site run`, until its process ends. */
  async fetchUnits(): Promise<void> {
    const host = this.agent
    for (;;) {
      const site = this.adminOf(host, this.site)
      try {
        const local = () => this.sessionOf(host, this.site, 'agent')
        const center = () => this.sessionOf(host, this.center, 'agent')
        const nowMs = () => host.nowMs()
        const inNamespace = () => this.sessionOf(host, this.site, 'agent')
        const agent = new SiteAgent({ site, local, inNamespace, center, leaseMs: LEASE_MS, nowMs })
        for (;;) {
          await agent.look()
          this.looks += 1
          await this.pause(host, LOOK_MS)
        }
      } catch (error) {
        if (!(error instanceof TrancaError)) throw error
        this.world.trace.say(host.name, error.message)
        await site.close()
        await this.pause(host, LOOK_MS)
      }
    }
  }

  /** People who want more units than there are. */
  async use(place: 'center' | 'site', user: string, random: Random): Promise<void> {
    const host = this.world.addHost(user)
    for (;;) {
      try {
        const session = await this.sessionOf(host, this[place], user)
        for (;;) {
          await this.pause(host, random.exponential(MINUTE_MS))
          const waitMs = random.pick([0, 30_000])
          const grant = await session.owner(user).license(PRODUCT, { user, waitMs, deadlineMs: 60_000 })
          this.granted[place] += 1
          await this.number(place, session, user)
          await this.pause(host, random.exponential(2 * MINUTE_MS))
          await grant.release()
        }
      } catch (error) {
        if (!(error instanceof TrancaError)) throw error
        await this.pause(host, 5_000)
      }
    }
  }

  /** Both places issue invoices of one series: the site has no numbers until the center has given it some. */
  async number(place: 'center' | 'site', session: Session, user: string): Promise<void> {
    let value: string
    try {
      const number = await session.owner(user).sequence('nf', { company: '01' }).reserve()
      await number.confirm()
      value = number.value
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error
      return
    }
    const before = this.numbers.get(value)
    if (before !== undefined)
      this.world.complain('numbers', `${value} is on two invoices: ${before} and ${place}`)
    this.numbers.set(value, place)
  }

  begin(work: Promise<void>): void {
    work.catch((error: Error) => this.world.complain('scene', error.stack ?? error.message))
  }

  /** One thing that goes wrong, at one of the two places or between them. */
  trouble(): void {
    const { random } = this
    const cluster = random.pick([this.center, this.site])
    const hosts = cluster.members.map(({ host }) => host)
    const leader = cluster.leader ?? random.pick(cluster.members)
    const shortMs = random.between(1_000, 5 * MINUTE_MS)
    const longMs = random.between(MINUTE_MS, 12 * MINUTE_MS)
    const faults = [
      () =>
        this.cut(
          [this.agent],
          this.center.members.map(({ host }) => host),
          longMs,
        ),
      () =>
        this.cut(
          [this.agent],
          this.site.members.map(({ host }) => host),
          shortMs,
        ),
      () =>
        this.cut(
          [leader.host],
          hosts.filter((host) => host !== leader.host),
          shortMs,
        ),
      () => leader.crash({ machine: random.chance(0.5) }),
      () => leader.host.freeze(random.between(1_000, MINUTE_MS)),
      // The whole cluster is away.
      () => {
        for (const member of cluster.members) {
          member.crash({ machine: true })
          member.restartMs = this.world.schedule.nowMs + longMs
        }
      },
      // In the middle of its work.
      () => {
        const { life } = this.agent
        this.agent.kill()
        this.world.network.processDied(this.agent, life)
        this.begin(this.fetchUnits())
      },
    ]
    random.pick(faults)()
  }
}

async function play(seed: number): Promise<Scene> {
  const scene = new Scene(seed)
  const { world, random, site, center } = scene
  // Clocks of two places may differ by an hour.
  const offMs = random.between(-55, 55) * MINUTE_MS
  for (const { host } of site.members) host.jump(offMs)
  await scene.awaits('the site is set up', scene.setUp())
  scene.begin(scene.fetchUnits())
  for (const [place, count] of [
    ['center', 6],
    ['site', 6],
  ] as const) {
    for (let at = 1; at <= count; at += 1) scene.begin(scene.use(place, `${place}-${at}`, random.fork()))
  }
  const endMs = world.schedule.nowMs + TROUBLE_MS
  while (world.violation === undefined && world.schedule.nowMs < endMs) {
    await scene.reach(random.exponential(3 * MINUTE_MS))
    if (world.violation === undefined) scene.trouble()
  }
  world.network.heal()
  for (const member of [...center.members, ...site.members]) member.restartMs = 0
  const { looks, granted } = scene
  const before = granted.site
  // Who waits for an answer of the old time hears that there is none.
  const isWell = await scene.reach(30 * MINUTE_MS, () => scene.looks > looks + 2 && granted.site > before)
  if (!isWell) world.complain('rest', 'the site gets no units after everything is healed')
  return scene
}

for (const seed of testSeeds(1)) {
  await t.test(`no unit counts at two places, seed ${seed}`, async (t) => {
    const { world, onePlace, granted, looks, numbers } = await play(seed)
    t.equal(world.violation, undefined)
    t.ok(onePlace.most >= 2, `the site had up to ${onePlace.most} of ${UNITS} units`)
    t.ok([...numbers.values()].includes('site'), 'the site issued numbers of the center')
    t.comment(
      `${looks} looks, ${granted.center} grants at the center, ${granted.site} at the site, ${world.schedule.count} events`,
    )
  })
}
