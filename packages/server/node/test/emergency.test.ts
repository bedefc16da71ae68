// Needs: cluster
// All members are gone, and the ERP works on with the vendor's emergency key: nothing is doubled afterwards.
import { readdirSync, writeFileSync } from 'node:fs'
import { connect, type EmergencyAwareSession, type EmergencyNumber, type Fallback } from '@tranca/client'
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

/** The ERP's database: documents by number, and a row for emergencies that all processes share. */
class Database implements Fallback {
  readonly documents = new Map<string, string>()
  readonly #locks = new Set<string>()
  #last: string | undefined

  store(number: string, by: string): void {
    const other = this.documents.get(number)
    if (other !== undefined) t.fail(`number ${number} twice: ${other} and ${by}`)
    this.documents.set(number, by)
  }

  async lock(name: string): Promise<void> {
    await until('the row is free', () => {
      if (this.#locks.has(name)) return false
      this.#locks.add(name)
      return true
    })
  }

  async unlock(name: string): Promise<void> {
    this.#locks.delete(name)
  }

  async number(): Promise<string> {
    const largest = [...this.documents.keys(), this.#last ?? ''].sort().at(-1) ?? ''
    this.#last = String(Number(largest) + 1).padStart(6, '0')
    return this.#last
  }

  async end(): Promise<readonly EmergencyNumber[]> {
    return this.#last === undefined ? [] : [{ ...NF, value: this.#last }]
  }
}

await t.test('an outage of all members', async (t) => {
  const cluster = await TestCluster.start(t, 3, { license })
  const text = formatKeyFile(
    signKey(exampleLicense({ serial: 1, products: [fullProduct(2)] }), vendor.privateKeyPem),
  )
  await cluster.admin.request({ op: 'key.install', file: text })
  const database = new Database()
  const withEmergency = (client: string): Promise<EmergencyAwareSession> =>
    connect({
      addresses: cluster.addresses,
      namespace: 'production',
      client,
      ttlMs: 6_000,
      emergency: {
        vendorPublicKey: vendor.publicKeyPem,
        file: emergencyFile,
        afterMs: 6_000,
        lookMs: 50,
        fallback: database,
      },
    })
  const programs = await Promise.all([withEmergency('erp-1'), withEmergency('erp-2')])
  t.teardown(() => Promise.all(programs.map((program) => program.close({ deadlineMs: 100 }))))
  const document = async (program: EmergencyAwareSession, by: string): Promise<boolean> => {
    const { company, branch } = NF
    const number = await program.owner(by).number('nf', { company, branch, spec: gapless })
    database.store(number.value, by)
    await number.confirm()
    return number.isEmergency
  }
  const both = (by: string): Promise<boolean[]> =>
    Promise.all(programs.map((each, at) => document(each, `${by} ${at}`)))

  t.same(await both('before'), [false, false])
  const grant = await programs[0]!.owner('u1').license(4_000, { user: 'ana' })
  t.equal(grant.status, 'inUse')
  // This number is never stored: it comes back to the cluster later, and is used in the emergency before that.
  await programs[1]!.owner('u2').number('nf', { company: '01', branch: '0101' })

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
    more.map(({ status }) => status),
    ['emergency', 'emergency', 'emergency'],
    'also beyond the contract',
  )
  for (const round of [1, 2, 3]) t.same(await both(`emergency ${round}`), [true, true])
  let inside = 0
  await Promise.all(
    programs.map((program) =>
      program.owner('u1').withLock('closing', async () => {
        inside += 1
        t.equal(inside, 1, 'one at a time')
        await new Promise((resolve) => setImmediate(resolve))
        inside -= 1
      }),
    ),
  )
  await more[2]!.release()

  const refused: string[] = []
  const ended = programs.map(
    (program) => new Promise((resolve) => program.once('emergencyEnded', (reason) => resolve(reason))),
  )
  for (const program of programs)
    program.on('numberTwice', ({ value }) => t.fail(`${value} was issued twice`))
  programs[0]!.on('notRegranted', (_, { message }) => refused.push(message))
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id)))
  t.same(await Promise.all(ended), ['cluster', 'cluster'])
  for (const round of [1, 2, 3, 4]) t.same(await both(`after ${round}`), [false, false])

  t.equal(refused.length, 1, 'three users, and two units in the contract')
  const held = [grant, ...more].filter(({ signal }) => !signal.aborted)
  t.equal(held.length, 2)
  // Ana's unit may still belong to her session of before, and is shared then.
  for (const { status } of held) t.match(status, /^(inUse|waived)$/)
  t.equal(database.documents.size, 16)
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
  const next = await withEmergency('erp-3')
  t.teardown(() => next.close({ deadlineMs: 100 }))
  t.equal((await next.owner('u1').number('nf', { company: '01', branch: '0101' })).value, '000901')
})

await t.test('the emergency ends at midnight, and gives no numbers by itself', async (t) => {
  const [member] = await TestCluster.addresses(1)
  let wallMs = Date.parse('2026-03-01T23:59:00.000Z')
  writeFileSync(`${folder}/march.json`, sign('2026-03-01'))
  const program = await connect({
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
  t.equal(grant.status, 'emergency')
  await t.rejects(program.owner('u1').number('nf'), { code: 'emergencyOnly' })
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
