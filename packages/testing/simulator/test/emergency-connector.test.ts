import { Connector, type Grant, openAdmin } from '@tranca/client'
import t, { type Test } from 'tap'
import { keyFile, product, unitsInForce } from '../src/workload/vendor.ts'
import { Outage, SPEC } from './scene/outage.ts'

async function start(t: Test) {
  const scene = new Outage(1, t.testdir(), { size: 1 })
  await scene.ready()
  const host = scene.world.addHost('erp')
  const options = scene.optionsOf(host)
  const done = <T>(work: Promise<T>) => scene.awaits('a call', work)
  const { addresses, namespace: _, ttlMs: __, ...network } = options
  const admin = openAdmin(addresses, network)
  await done(admin.request({ op: 'key.install', file: keyFile(1) }))
  const tranca = new Connector({ ...options, emergency: scene.emergencyOf(host), failFast: false })
  await done(tranca.session())
  return {
    ...{ scene, host, tranca, done },
    signIn: (user: string) => done(tranca.owner(user).license(product.full, { user })),
    users: async () =>
      (await done(admin.request({ op: 'license.grants' }))).grants.map(({ user }) => user).sort(),
    cut: () => {
      scene.world.network.shut(host, scene.cluster.members[0]!.host)
      return scene.reach(15_000)
    },
    heal: () => {
      scene.world.network.heal()
      return done(new Promise((resolve) => tranca.once('emergencyEnded', resolve)))
    },
  }
}

await t.test('licenses go on, and what needs the cluster fails with a code', async (t) => {
  const { scene, host, tranca, done, signIn, users, cut, heal } = await start(t)
  const ana = tranca.owner('ana')
  const [before, left, lock] = [await signIn('ana'), await signIn('left'), await done(ana.lock('a'))]
  await cut()
  await t.rejects(signIn('bia'), { code: 'unreachable' }, 'without a key')
  const waiting = t.rejects(ana.lock('b'), { code: 'emergencyOnly', message: /draw\.lock/ })
  scene.giveKey(host)
  const during = await signIn('bia')
  await waiting
  t.strictSame(
    [tranca.isEmergency, during.isEmergency, before.isHeld, lock.isHeld],
    [true, true, true, false],
  )
  for (const call of [
    () => ana.tryLock('a'),
    () => ana.semaphore('s').acquire(),
    () => ana.reserveCode('c'),
    () => ana.sequence('nf', { spec: SPEC }).reserve(),
    () => tranca.session(),
  ])
    await t.rejects(done<unknown>(call()), { code: 'emergencyOnly' })
  await t.rejects(done(ana.sequence('nf').reserve()), { message: /emergency\.database/ })
  await t.rejects(ana.license(product.full, { units: -1 }), { code: 'invalid' })
  await during.renew()
  t.equal(await tranca.owner('web').besideLicense(product.full, () => 7), 7)
  t.equal(await tranca.owner('left').release(), 1)
  t.equal(left.lossReason, 'ownerReleased')

  await heal()
  t.strictSame(await users(), ['ana', 'bia'])
  t.ok(!during.isEmergency && during.token > 0)
  t.ok((await done(ana.withLock('a', ({ token }) => token))) > lock.token)
  await done(Promise.all([during.release(), ana.release()]))
  t.strictSame([await users(), during.signal.aborted, before.lossReason], [[], false, 'ownerReleased'])
  await t.rejects(during.renew(), { code: 'unknownGrant' })
  await done(tranca.close())
  await t.rejects(signIn('ana'), { code: 'closed' })
})

await t.test('a license beyond the contract is lost when the cluster is back', async (t) => {
  const { scene, host, tranca, signIn, cut, heal } = await start(t)
  scene.giveKey(host)
  await cut()
  const grants: Grant[] = []
  while (grants.length <= unitsInForce(1).get(product.full)!) grants.push(await signIn(`u${grants.length}`))
  const refused: Grant[] = []
  tranca.on('notRegranted', (grant) => refused.push(grant))
  await heal()
  t.equal(refused.at(-1), grants.at(-1))
  t.strictSame([grants[0]!.isHeld, grants.at(-1)!.signal.reason.code], [true, 'exhausted'])
})

await t.test(
  'the license of a bundle outlasts an outage, and one that is refused says unknownGrant',
  async (t) => {
    const { scene, host, tranca, done, signIn, users, cut, heal } = await start(t)
    const bundle = await done(
      tranca.owner('ana').bundle([
        { op: 'license.checkout', product: product.full, user: 'ana' },
        { op: 'lock.acquire', locks: [{ name: 'a' }] },
      ]),
    )
    const [license, lock] = bundle.held
    scene.giveKey(host)
    await cut()
    let last = license
    for (let user = 0; user < 20; user++) last = await signIn(`u${user}`)
    t.strictSame([license.isHeld, lock.isHeld], [true, false])
    await heal()
    t.strictSame([license.isHeld, last.isHeld, (await users()).includes('ana')], [true, false, true])
    await t.rejects(done(last.release()), { code: 'unknownGrant' })
    await done(license.release())
    t.notOk((await users()).includes('ana'))
    await done(tranca.close())
  },
)

await t.test('the license of a bundle that arrives while the connector closes is not held', async (t) => {
  const { tranca, done, users } = await start(t)
  const asked = tranca.owner('ana').bundle([{ op: 'license.checkout', product: product.full, user: 'ana' }])
  const [{ held }] = await done(Promise.all([asked, tranca.close()]))
  t.strictSame([held[0].isHeld, await users()], [false, []])
})
