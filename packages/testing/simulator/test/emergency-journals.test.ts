// Needs: time
// Journals that other processes have left on a machine are settled, against the real ledger in virtual time.
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type EmergencyOptions, openAdmin, type SequenceOptions } from '@tranca/client'
import t, { type Test } from 'tap'
import { keyFile, product } from '../src/workload/vendor.ts'
import { Database } from './scene/database.ts'
import { Outage, padded, SPEC } from './scene/outage.ts'

const NF = { name: 'nf', company: '', branch: '' }

/** One member, and one program with emergency mode. */
async function start(t: Test) {
  const scene = new Outage(1, t.testdir(), { size: 1 })
  await scene.ready()
  const host = scene.world.addHost('erp')
  const events: string[] = []
  /** Starts one more process on the machine, which settles the journals that it finds. */
  const open = async (namespace?: string, more: Partial<EmergencyOptions> = {}) => {
    const program = scene.program(host, more, namespace)
    program.on('numberTwice', ({ value }) => events.push(`twice ${value}`))
    program.on('unsettled', ({ value }) => events.push(`unsettled ${value}`))
    await scene.awaits('a session', program.session())
    await scene.reach(2_000)
    return program
  }
  const erp = await open()
  const take = (options: SequenceOptions = { spec: SPEC }, program = erp) => {
    const work = async () => {
      const number = await program.owner('ana').sequence('nf', options).reserve()
      await number.confirm()
      return number.text
    }
    return scene.awaits('a number', work())
  }
  const { addresses, ...options } = scene.optionsOf(host)
  const admin = openAdmin(addresses, options)
  return {
    ...{ scene, host, erp, admin, events, open, take },
    gaps: () =>
      scene
        .gapsOf('nf')
        .map(({ from, to, filing }) =>
          `${from}..${to} ${filing?.state ?? 'open'} ${filing?.code ?? ''}`.trim(),
        ),
    warnings: async () => {
      const { health } = await scene.awaits('health', admin.ask(addresses[0]!, 'health'))
      return health.warnings.filter((warning) => warning.includes('emergency'))
    },
    journal: (lines: readonly object[]) => {
      const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('')
      writeFileSync(join(scene.folderOf(host), 'erp-7.emergency'), text)
    },
    journals: () => readdirSync(scene.folderOf(host)).filter((name) => name.endsWith('.emergency')),
  }
}

const issued = (value: string, at = '') => ({ at, owner: 'u', what: 'number', number: { ...NF, value } })
const rolledBack = (value: string) => ({ ...issued(value), what: 'rolledBack' })

await t.test('the numbers up to the last one count as used, also those of other machines', async (t) => {
  const { take, open, journal, gaps } = await start(t)
  await take()
  journal([issued('000002'), issued('002500')])
  await open()
  t.equal(await take(), '002501')
  t.strictSame(gaps(), ['000002..002500 used'])
})

await t.test('only a number that was rolled back is a gap', async (t) => {
  const { take, open, journal, gaps, journals } = await start(t)
  await take()
  journal([...[2, 3, 4, 5].map(padded).map((value) => issued(value)), ...[3, 5].map(padded).map(rolledBack)])
  await open()
  t.strictSame(gaps(), [
    '000002..000002 used',
    '000003..000003 open',
    '000004..000004 used',
    '000005..000005 open',
  ])
  t.strictSame(journals(), [])
})

await t.test('a number is settled in its period, or else in the period of its line', async (t) => {
  const { take, open, journal, journals } = await start(t)
  await take({ spec: { ...SPEC, reset: 'year', utcOffsetMinutes: -180, prefix: 'FT' } })
  const of2024 = { ...issued(''), number: { ...NF, period: '2024', value: '000020' } }
  journal([of2024, issued('9', '2025-12-31T12:00:00.000Z'), issued('000004')])
  await open()
  t.strictSame(
    [await take({ period: '2024' }), await take({ period: '2025' }), await take({})],
    ['FT000021', 'FT000010', 'FT000005'],
  )
  t.strictSame(journals(), [])
})

await t.test('a counter that is not settled gives no number until an administrator sets it', async (t) => {
  const { scene, erp, take, open, journal, events, warnings } = await start(t)
  await take()
  journal([issued('1000000')])
  await open()
  t.strictSame(events, ['unsettled 1000000'])
  await t.rejects(take(), { code: 'unsettled', detail: { name: 'nf', value: '1000000' } })
  t.equal(await take({ branch: '02' }), '000001', 'other branches go on')
  t.strictSame(await warnings(), [
    'counters that are not settled since an emergency: 1, such as nf in erp, which has no number "1000000": find the largest number in the ERP (tranca sequence set)',
  ])
  await scene.awaits('set', erp.owner('admin').sequence('nf').set('000007', 'the last document'))
  t.equal(await take(), '000008')
  t.strictSame(await warnings(), [])
})

await t.test(
  'while the cluster refuses the numbers of a counter, no transaction draws from it',
  async (t) => {
    const { scene, host, take, open, journal, journals, events } = await start(t)
    await take()
    journal([{ ...issued(''), number: { ...NF, period: 'no period', value: '000002' } }])
    const database = new Database(scene.world.schedule, scene.random.fork())
    const program = await open(undefined, { database: { query: database.connect(host), sequences: ['nf'] } })
    const numbers = await scene.awaits('numbers', program.numbers({ query: database.connect(host) }))
    const draw = (branch: string) =>
      scene.awaits(
        'a draw',
        numbers.transaction(database.connect(host), async (draw) => (await draw('nf', { branch })).text),
      )
    t.strictSame([events, journals()], [['unsettled 000002'], ['erp-7.emergency']])
    await t.rejects(draw(''), { code: 'unsettled' })
    t.equal(await draw('02'), '000001', 'other branches go on')
    journal([issued('000002')])
    await scene.reach(2_000)
    t.equal(await draw(''), '000003')
  },
)

await t.test('a double reaches the ledger and health', async (t) => {
  const { scene, erp, take, open, journal, events, gaps, warnings } = await start(t)
  await take()
  await take()
  journal([issued('000002')])
  await open()
  t.strictSame(events, ['twice 000002'])
  t.strictSame(gaps(), ['000002..000002 used twice'])
  const { id } = scene.gapsOf('nf')[0]!
  t.strictSame(await warnings(), [
    `numbers issued twice in an emergency: 1, such as 000002 of nf in erp: correct the documents, then file gap record ${id} (tranca sequence file --state used)`,
  ])
  await scene.awaits(
    'file',
    erp.request({ op: 'sequence.file', owner: 'admin', name: 'nf', gaps: [id!], state: 'used' }),
  )
  t.strictSame(await warnings(), [])
})

await t.test('the key of another customer begins no emergency', async (t) => {
  const { scene, host, erp, admin } = await start(t)
  await scene.awaits('install', admin.request({ op: 'key.install', file: keyFile(1) }))
  await scene.reach(2_000)
  scene.stop()
  scene.giveKey(host, 'another-customer')
  const programs = [erp, scene.program(host)]
  const problems: string[] = []
  erp.on('noEmergency', (problem) => problems.push(problem))
  t.notOk(await scene.reach(30_000, () => programs.some(({ isEmergency }) => isEmergency)))
  t.match(problems[0], /is for installation another-customer, and not for /)
  scene.giveKey(host)
  t.ok(await scene.reach(30_000, () => programs.every(({ isEmergency }) => isEmergency)))
})

await t.test('the journal of another namespace waits for a program of that namespace', async (t) => {
  const { take, open, journal, journals } = await start(t)
  await take()
  journal([{ ...issued('000050'), namespace: 'other', spec: SPEC }])
  await open()
  t.equal(await take(), '000002')
  t.strictSame(journals(), ['erp-7.emergency'])
  t.equal(await take({}, await open('other')), '000051', 'the journal has the definition of the sequence')
  t.strictSame(journals(), [])
})

await t.test('a journal with more numbers than one report has is settled', async (t) => {
  const { take, open, journal, gaps } = await start(t)
  await take()
  journal(Array.from({ length: 2_500 }, (_, at) => issued(padded(at + 2))))
  await open()
  t.strictSame(gaps(), ['000002..002501 used'])
})

await t.test('a report of usage that fails holds up no work', async (t) => {
  const { scene, host, admin, journal, journals } = await start(t)
  await scene.awaits('install', admin.request({ op: 'key.install', file: keyFile(1) }))
  journal([{ at: '2026-11-23T10:00:00.000Z', owner: 'u', what: 'license', wanted: 'x'.repeat(5_000) }])
  const errors: unknown[] = []
  const program = scene.program(host)
  program.on('backgroundError', (error) => errors.push((error as { code: string }).code))
  const grant = await scene.awaits('a license', program.owner('ana').license(product.full, { user: 'ana' }))
  t.strictSame([grant.isEmergency, errors[0], journals()], [false, 'invalid', ['erp-7.emergency']])
  journal([])
  t.ok(await scene.reach(2_000, () => journals().length === 0), 'it is tried again')
})
