// Needs: cluster
// All members are gone, and the ERP works on with the vendor's emergency key: its licenses are settled afterwards.
import { readdirSync, writeFileSync } from 'node:fs'
import { Connector } from '@tranca/client'
import { formatKeyFile, generateKeyPair, signKey } from '@tranca/license-key'
import { dateIn, exampleLicense, fullProduct } from '@tranca/license-key/example'
import t from 'tap'
import { gapless, TestCluster, until } from './cluster-kit.ts'

const vendor = generateKeyPair()
const folder = t.testdir({ 'vendor.pem': vendor.publicKeyPem })
const emergencyFile = `${folder}/emergency.json`
const license = { vendorPublicKey: `${folder}/vendor.pem` }
const NF = { name: 'nf', company: '01', branch: '0101' }

function sign(day: string): string {
  const body = { format: 1, kind: 'emergency', serial: 2, installationId: 'example-1', number: 1 } as const
  return formatKeyFile(signKey({ ...body, day, utcOffsetMinutes: 0 }, vendor.privateKeyPem))
}

await t.test('an outage of all members', async (t) => {
  const cluster = await TestCluster.start(t, 3, { license })
  const text = formatKeyFile(
    signKey(exampleLicense({ serial: 1, products: [fullProduct(2)] }), vendor.privateKeyPem),
  )
  await cluster.admin.request({ op: 'key.install', file: text })
  const withEmergency = (client: string): Connector =>
    new Connector({
      addresses: cluster.addresses,
      namespace: 'production',
      client,
      ttlMs: 6_000,
      emergency: {
        vendorPublicKey: vendor.publicKeyPem,
        file: emergencyFile,
        afterMs: 6_000,
        lookMs: 50,
      },
    })
  const programs = [withEmergency('erp-1'), withEmergency('erp-2')]
  t.teardown(() => Promise.all(programs.map((program) => program.close({ deadlineMs: 100 }))))
  const scope = { company: NF.company, branch: NF.branch }
  await programs[1]!.owner('u2').sequence('nf', scope).define(gapless)
  const grant = await programs[0]!.owner('u1').license(4_000, { user: 'ana' })
  t.equal(grant.status, 'inUse')

  await Promise.all([1, 2, 3].map((id) => cluster.crashNode(id)))
  const problems: string[] = []
  programs[0]!.on('noEmergency', (problem) => problems.push(problem))
  await until('it is said what is missing', () => problems.length > 0)
  t.match(problems[0], /emergency\.json: ENOENT/)
  writeFileSync(emergencyFile, sign(dateIn(-1)))
  await until(
    'a key of yesterday does not help',
    () => problems.at(-1)?.includes(`is only for ${dateIn(-1)}`) === true,
  )
  writeFileSync(emergencyFile, sign(dateIn(0)))

  const more = await Promise.all(
    ['bia', 'caio', 'duda'].map((user) => programs[0]!.owner(user).license(4_000, { user })),
  )
  t.same(
    more.map(({ isEmergency }) => isEmergency),
    [true, true, true],
    'also beyond the contract',
  )
  await until('both programs have an emergency', () => programs.every(({ isEmergency }) => isEmergency))
  await more[2]!.release()

  const refused: string[] = []
  const ended = programs.map(
    (program) => new Promise((resolve) => program.once('emergencyEnded', (reason) => resolve(reason))),
  )
  programs[0]!.on('notRegranted', (_, { message }) => refused.push(message))
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id)))
  t.same(await Promise.all(ended), ['cluster', 'cluster'])

  t.equal(refused.length, 1, 'three users, and two units in the contract')
  const held = [grant, ...more].filter(({ isHeld }) => isHeld)
  t.equal(held.length, 2)
  // Ana's unit may still belong to her session of before, and is shared then.
  for (const { status } of held) t.match(status, /^(inUse|waived)$/)
  t.same(
    readdirSync(folder).filter((name) => name.endsWith('.emergency')),
    [],
    'all journals are settled',
  )

  const { rows } = await cluster.admin.request({
    op: 'license.usage',
    fromMs: 0,
    toMs: Number.MAX_SAFE_INTEGER,
    by: 'user',
  })
  t.match(
    rows.filter(({ key }) => key.startsWith('emergency ')),
    [{ checkouts: 3, peak: 3 }],
    'the vendor gets them as usage',
  )

  // A process that was killed in its emergency left this, and the power cut the last line off.
  const number = { ...NF, value: '000900' }
  const line = JSON.stringify({ at: '', owner: 'u1', what: 'number', number })
  writeFileSync(`${folder}/killed.emergency`, `${line}\n${line.slice(0, 40)}`)
  const next = withEmergency('erp-3')
  t.teardown(() => next.close({ deadlineMs: 100 }))
  await until('the journal is settled', () => !readdirSync(folder).includes('killed.emergency'))
  t.equal((await next.owner('u1').sequence('nf', scope).reserve()).value, '000901')
})

await t.test('the emergency ends at midnight, and gives no numbers by itself', async (t) => {
  const [member] = await TestCluster.addresses(1)
  let wallMs = Date.parse('2026-03-01T23:59:00.000Z')
  writeFileSync(`${folder}/march.json`, sign('2026-03-01'))
  const program = new Connector({
    addresses: member!.client,
    namespace: 'production',
    ttlMs: 2_000,
    emergency: {
      vendorPublicKey: vendor.publicKeyPem,
      file: `${folder}/march.json`,
      journal: `${folder}/march`,
      afterMs: 2_000,
      lookMs: 20,
      wallMs: () => wallMs,
    },
  })
  t.teardown(() => program.close({ deadlineMs: 0 }))
  const grant = await program.owner('u1').license('fiscal', { user: 'ana' })
  t.ok(grant.isEmergency)
  await t.rejects(program.owner('u1').sequence('nf').reserve(), { code: 'emergencyOnly' })
  await t.rejects(
    program.owner('u1').withLock('a', () => 1),
    { code: 'emergencyOnly' },
  )
  const ended = new Promise((resolve) => program.once('emergencyEnded', (reason) => resolve(reason)))
  wallMs += 60_000
  t.equal(await ended, 'midnight')
  t.equal(grant.signal.aborted, true)
  await t.rejects(program.owner('u1').license('fiscal', { deadlineMs: 50 }), { code: 'deadline' })
})
