import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect, RefusedError, type Session } from '@tranca/client'
import {
  addDays,
  dayOf,
  formatKeyFile,
  generateKeyPair,
  type KeyPair,
  type LicenseKey,
  publicKeyOfPem,
  signKey,
} from '@tranca/license-key'
import { DrillError } from '../errors.ts'
import { command } from '../network/command.ts'
import { HostNetwork } from '../network/hosts.ts'
import { plain, Rig } from '../rig.ts'
import { type Check, type DrillContext, defineDrill } from '../runner.ts'

const UNITS = 10
const PRODUCT = 4_000
const PLACES = ['center', 'site'] as const
type Place = (typeof PLACES)[number]
const program = fileURLToPath(new URL('../../bin/tranca.js', import.meta.resolve('tranca')))

export const sites = defineDrill({
  name: 'sites',
  summary: 'the wire between two clusters that share a contract is cut',
  about: `Two clusters at hosts of their own share the ten units of one contract. The drill cuts the wire between them while
    users at both places take all units that they can get, takes the units of the site back meanwhile, and heals the wire.
    It checks at each step that no unit counts twice, and at the end that all are free again.`,
  needs: ['network'],
  options: {},
  async run(_, context) {
    const network = await HostNetwork.make(command, PLACES)
    context.defer(() => network.remove())
    return cutAndHeal(network, await openWorld(network, context), context.say)
  },
})

interface World {
  /** One command at the host of the site; the exit code does not count. */
  readonly atSite: (...args: string[]) => Promise<string>
  readonly users: Readonly<Record<Place, Session>>
}

async function openWorld(network: HostNetwork, { directory, signal, defer }: DrillContext): Promise<World> {
  const [vendor, lender] = [generateKeyPair(), generateKeyPair()]
  writeFileSync(join(directory, 'borrow.pem'), lender.privateKeyPem, { mode: 0o600 })
  const open = async (place: Place) => {
    const cluster = await Rig.open(join(directory, place), signal, {
      ...plain,
      members: 1,
      hosts: [{ address: network.addressOf(place), command: network.commandFor(place) }],
      key: { publicKeyPem: vendor.publicKeyPem, keyFile: keyFor(place, vendor, lender) },
      borrowKey: join(directory, 'borrow.pem'),
    })
    defer(() => cluster.close())
    const users = await connect({ addresses: cluster.addresses, namespace: 'production', client: place })
    defer(() => users.close({ deadlineMs: 1_000 }))
    return { users, addresses: cluster.addresses.join() }
  }
  const [center, site] = [await open('center'), await open('site')]
  await center.users.request({ op: 'site.add', site: 'branch' })
  await center.users.request({ op: 'site.delegate', site: 'branch', product: PRODUCT, min: 4, max: 8 })
  const config = join(directory, 'site.json')
  const atSite = (...args: string[]) => {
    const shared = ['--config', config, '--addresses', site.addresses, '--timeout', '3s']
    return runAt(network.commandFor('site'), ['site', ...args, ...shared])
  }
  await atSite('join', '--center', center.addresses)
  return { atSite, users: { center: center.users, site: site.users } }
}

function keyFor(place: Place, vendor: KeyPair, lender: KeyPair): string {
  const today = dayOf(Date.now(), 0)
  const delegation = { site: 'branch', publicKey: publicKeyOfPem(lender.publicKeyPem) }
  const quantity = place === 'center' ? UNITS : 0
  const body: LicenseKey = {
    format: 1,
    kind: 'license',
    serial: 1,
    customer: { id: 'drill', name: 'Drill' },
    installationId: place,
    issuedAt: new Date().toISOString(),
    validFrom: today,
    validUntil: addDays(today, 30),
    utcOffsetMinutes: 0,
    products: [{ id: PRODUCT, name: 'Full', nature: 'concurrent', quantity, consumerKey: ['user'] }],
    features: [],
    ...(place === 'site' && { delegation }),
  }
  return formatKeyFile(signKey(body, vendor.privateKeyPem))
}

function runAt(host: readonly string[], args: readonly string[]): Promise<string> {
  const [file, ...before] = [...host, process.execPath, program, ...args] as [string, ...string[]]
  return new Promise((resolve) => {
    execFile(file, before, (_error, stdout, stderr) => resolve(`${stdout}${stderr}`.trim()))
  })
}

async function cutAndHeal(
  network: HostNetwork,
  { atSite, users }: World,
  say: (line: string) => void,
): Promise<Check[]> {
  const violations: string[] = []
  const held: Record<Place, number> = { center: 0, site: 0 }
  const check = async (step: string) => {
    const [center, site] = [await poolOf(users.center), await poolOf(users.site)]
    // What the center can still give, what its users have, and what the site can give or has given.
    const sum = center.available + held.center + Math.max(site.total, held.site)
    if (sum > UNITS) violations.push(`${step}: ${sum} units, expected at most ${UNITS}`)
    say(
      `${step}: center ${held.center} in use, ${center.available} free; site ${held.site} of ${site.total}; sum ${sum}`,
    )
  }
  const takeAll = async (place: Place) => {
    for (;;) {
      const user = `${place}-${held[place]}`
      if (!(await takes(users[place], user))) return
      held[place] += 1
    }
  }
  await check('joined')
  await network.cut('center', 'site')
  await network.cut('site', 'center')
  await Promise.all(PLACES.map(takeAll))
  if (held.site === 0 || held.center === 0) throw new DrillError('CANNOT', 'a place did not go on alone')
  await check('cut, and both go on')
  await users.center.request({ op: 'site.delegate', site: 'branch', product: PRODUCT, min: 0, max: 0 })
  say(`the site asks, and hears: ${await atSite('run', '--once')}`)
  await takeAll('center')
  await check('taken back, still cut')
  await network.heal()
  await atSite('run', '--once')
  await takeAll('center')
  await check('healed, users stay')
  for (let user = 0; user < held.site; user += 1) await users.site.owner(`site-${user}`).release()
  held.site = 0
  await atSite('run', '--once')
  await takeAll('center')
  await check('healed, users of the site have left')
  return [
    { promise: 'no unit counts twice', violations },
    {
      promise: 'the center has all units again',
      violations: held.center === UNITS ? [] : [`it has ${held.center} of ${UNITS}`],
    },
  ]
}

async function takes(session: Session, user: string): Promise<boolean> {
  try {
    await session.owner(user).license(PRODUCT, { user })
    return true
  } catch (error) {
    if (error instanceof RefusedError && error.code === 'exhausted') return false
    throw error
  }
}

async function poolOf(session: Session): Promise<{ readonly total: number; readonly available: number }> {
  const { products } = await session.request({ op: 'license.list', installation: 'production' })
  return products.find(({ product }) => product === PRODUCT) ?? { total: 0, available: 0 }
}
