// Needs: time
// Single outages with the application's own fallback, against the real ledger in virtual time.
import { readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type EmergencyAwareSession,
  type EmergencyNumber,
  type Fallback,
  openAdmin,
  type SequenceOptions,
} from '@tranca/client'
import { featureLevel } from '@tranca/protocol'
import t, { type Test } from 'tap'
import { keyFile } from '../src/workload/vendor.ts'
import { Outage, padded, SPEC } from './scene/outage.ts'

/** One member, one program, and a fallback that counts on from the last document, as an integer column does. */
async function start(t: Test, level: number = featureLevel) {
  const folder = t.testdir()
  let scene = new Outage(1, folder, { size: 1, level })
  // Each start of a member may bring today's version.
  for (let seed = 2; scene.cluster.members[0]!.level !== level; seed++)
    scene = new Outage(seed, folder, { size: 1, level })
  const member = scene.cluster.members[0]!.host
  await scene.ready()
  const host = scene.world.addHost('erp')
  const table: { last: number; counter?: Omit<EmergencyNumber, 'value'> } = { last: 0 }
  const fallback: Fallback = {
    lock: async () => undefined,
    unlock: async () => undefined,
    number: async (counter) => {
      table.counter = counter
      return String(++table.last)
    },
    end: async () => (table.counter ? [{ ...table.counter, value: String(table.last) }] : []),
  }
  const open = (namespace?: string) => scene.awaits('connect', scene.program(host, { fallback }, namespace))
  const erp = await open()
  const until = async (status: EmergencyAwareSession['status']) => {
    t.ok(await scene.reach(60_000, () => erp.status === status), `status ${status}`)
  }
  const take = async (
    options: SequenceOptions = { spec: SPEC },
    end: 'confirm' | 'rollback' = 'confirm',
    program = erp,
  ) => {
    const work = async () => {
      const number = await program.owner('ana').number('nf', options)
      await number[end]()
      table.last = Math.max(table.last, Number(number.value))
      return number.text
    }
    return scene.awaits('a number', work())
  }
  return {
    ...{ scene, host, table, erp, open, take, until },
    away: async () => {
      scene.world.network.shut(host, member)
      scene.giveKey(host)
      await until('emergency')
    },
    back: async () => {
      scene.world.network.heal()
      await until('cluster')
    },
    gaps: () =>
      scene
        .gapsOf('nf')
        .map(({ from, to, filing }) =>
          `${from}..${to} ${filing?.state ?? 'open'} ${filing?.code ?? ''}`.trim(),
        ),
    warnings: async () => {
      const { addresses, ...options } = scene.optionsOf(host)
      const admin = openAdmin(addresses, options)
      const { health } = await scene.awaits('health', admin.ask(addresses[0]!, 'health'))
      return health.warnings.filter((warning) => warning.includes('emergency'))
    },
    journal: (name: string, lines: readonly object[]) => {
      writeFileSync(
        join(scene.folderOf(host), `${name}.emergency`),
        lines.map((line) => `${JSON.stringify(line)}\n`).join(''),
      )
    },
    journals: () => readdirSync(scene.folderOf(host)).filter((name) => name.endsWith('.emergency')),
  }
}

const NF = { name: 'nf', company: '', branch: '' }
const oldLine = (value: string, at = '') => ({ at, owner: 'u', what: 'number', number: { ...NF, value } })

for (const level of [3, 4]) {
  await t.test(`any amount of numbers is settled, at level ${level}`, async (t) => {
    const { take, away, back, table, gaps } = await start(t, level)
    await take()
    await away()
    t.equal(await take(), '000002', 'with the width of the sequence')
    // Other machines have issued these.
    table.last = 2_500
    await back()
    t.equal(await take(), '002501')
    const jumps = ['000002..001001 open', '001002..002001 open', '002002..002500 open']
    t.strictSame(gaps(), level === 4 ? ['000002..002500 used'] : jumps)
  })
}

await t.test('only a number that was rolled back is a gap', async (t) => {
  const { take, away, back, gaps, journals } = await start(t)
  await take()
  await away()
  for (const end of ['confirm', 'rollback', 'confirm', 'rollback'] as const) await take(undefined, end)
  await back()
  t.strictSame(gaps(), [
    '000002..000002 used',
    '000003..000003 open',
    '000004..000004 used',
    '000005..000005 open',
  ])
  t.strictSame(journals(), [])
})

await t.test('a number keeps its period and its prefix', async (t) => {
  const { take, away, back, table } = await start(t)
  await take({ period: '2025', spec: { ...SPEC, reset: 'year', prefix: 'FT' } })
  await away()
  t.equal(await take({ period: '2025' }), 'FT000002')
  t.strictSame(table.counter, { ...NF, period: '2025' })
  await t.rejects(take({ period: '2025-01' }), { code: 'invalid' })
  await back()
  t.strictSame([await take({ period: '2025' }), await take({})], ['FT000003', 'FT000001'])
})

await t.test('a process that starts in the outage has the prefix of the authorized range', async (t) => {
  const { scene, erp, take, away, open } = await start(t)
  const ranges = [
    { prefix: 'B', from: '000201', to: '000300', validFrom: '2026-01-01', validUntil: '2026-12-31' },
  ]
  const authorize = { owner: 'admin', name: 'nf', scope: NF, spec: SPEC, ranges, reason: 'a new range' }
  await scene.awaits('authorize', erp.session!.request({ op: 'sequence.authorize', ...authorize }))
  t.equal(await take({}), 'B000201')
  await away()
  t.equal(await take({}, 'confirm', await open()), 'B000202')
})

await t.test('a sequence that began in the emergency goes on', async (t) => {
  const { take, away, back } = await start(t)
  await away()
  await take()
  await back()
  t.equal(await take({}), '000002')
})

await t.test('a counter that is not settled gives no number until an administrator sets it', async (t) => {
  const { scene, erp, take, away, back, table, warnings } = await start(t)
  const unsettled: string[] = []
  erp.on('unsettled', ({ value }) => unsettled.push(value))
  await take()
  await away()
  table.last = 999_999
  await t.rejects(take(), {
    code: 'invalid',
    message: 'fallback.number: "1000000": expected up to 6 decimal digits',
  })
  await back()
  t.strictSame(unsettled, ['1000000'])
  await t.rejects(take(), { code: 'unsettled', detail: { name: 'nf', value: '1000000' } })
  t.equal(await take({ branch: '02' }), '000001', 'other branches go on')
  t.strictSame(await warnings(), [
    'counters that are not settled since an emergency: 1, such as nf in erp, which has no number "1000000": find the largest number in the ERP (tranca sequence set)',
  ])
  await scene.awaits('set', erp.session!.owner('admin').sequence('nf').set('000007', 'the last document'))
  t.equal(await take(), '000008')
  t.strictSame(await warnings(), [])
})

await t.test('a double reaches the ledger and health', async (t) => {
  const { scene, erp, take, away, back, table, gaps, warnings } = await start(t)
  const twice: EmergencyNumber[] = []
  erp.on('numberTwice', (number) => twice.push(number))
  await take()
  await take()
  await away()
  table.last = 1
  await take()
  await back()
  t.strictSame(twice, [{ ...NF, value: '000002' }])
  t.strictSame(gaps(), ['000002..000002 used twice'])
  const { id } = scene.gapsOf('nf')[0]!
  t.strictSame(await warnings(), [
    `numbers issued twice in an emergency: 1, such as 000002 of nf in erp: correct the documents, then file gap record ${id} (tranca sequence file --state used)`,
  ])
  await scene.awaits(
    'file',
    erp.session!.request({ op: 'sequence.file', owner: 'admin', name: 'nf', gaps: [id!], state: 'used' }),
  )
  t.strictSame(await warnings(), [])
})

await t.test('a settled key begins no second emergency by itself', async (t) => {
  const { scene, host, erp, away, back, until } = await start(t)
  await away()
  await back()
  const problems: string[] = []
  erp.on('noEmergency', (problem) => problems.push(problem))
  scene.stop()
  await scene.reach(30_000)
  t.equal(erp.status, 'searching')
  t.match(problems[0], /is of an outage that is settled/)
  scene.giveKey(host)
  await until('emergency')
})

await t.test('the key of another customer begins no emergency', async (t) => {
  const { scene, host, erp, until } = await start(t)
  const { addresses, ...options } = scene.optionsOf(host)
  await scene.awaits(
    'install',
    openAdmin(addresses, options).request({ op: 'key.install', file: keyFile(1) }),
  )
  await scene.reach(2_000)
  scene.stop()
  scene.giveKey(host, 'another-customer')
  const later = scene.program(host)
  const problems: string[] = []
  erp.on('noEmergency', (problem) => problems.push(problem))
  await t.rejects(scene.awaits('a process that starts now', later, 30_000), /not within 30000 ms/)
  t.match(problems[0], /is for installation another-customer, and not for /)
  scene.giveKey(host)
  await until('emergency')
})

await t.test('an old journal is settled in the period of its lines', async (t) => {
  const { take, open, journal, journals } = await start(t)
  await take({ spec: { ...SPEC, reset: 'year' } })
  journal('erp-7', [oldLine('9', '2025-12-31T12:00:00.000Z'), oldLine('000004')])
  await open()
  t.strictSame([await take({ period: '2025' }), await take({})], ['000010', '000005'])
  t.strictSame(journals(), [])
})

await t.test('the journal of another namespace waits for a program of that namespace', async (t) => {
  const { take, open, journal, journals } = await start(t)
  await take()
  journal('other-7', [{ ...oldLine('000050'), namespace: 'other', spec: SPEC }])
  await open()
  t.equal(await take(), '000002')
  t.strictSame(journals(), ['other-7.emergency'])
  t.equal(await take({}, 'confirm', await open('other')), '000051')
  t.strictSame(journals(), [])
})

await t.test('a journal with more numbers than one report has is settled', async (t) => {
  const { take, open, journal, gaps } = await start(t)
  await take()
  journal(
    'erp-7',
    Array.from({ length: 2_500 }, (_, at) => oldLine(padded(at + 2))),
  )
  await open()
  t.strictSame(gaps(), ['000002..002501 used'])
})

await t.test('a report of usage that fails holds up no work', async (t) => {
  const { scene, erp, take, away, back, journal, journals } = await start(t)
  const errors: unknown[] = []
  erp.on('backgroundError', (error) => errors.push((error as { code: string }).code))
  await away()
  journal('erp-7', [
    { at: '2026-11-23T10:00:00.000Z', owner: 'u', what: 'license', wanted: 'x'.repeat(5_000) },
  ])
  await back()
  t.equal(await take(), '000001')
  t.equal(errors[0], 'invalid')
  t.strictSame(journals(), ['erp-7.emergency'])
  journal('erp-7', [])
  t.ok(await scene.reach(2_000, () => journals().length === 0), 'it is tried again')
})
