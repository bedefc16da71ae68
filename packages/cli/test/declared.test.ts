// The rules of `tranca init --config`, without processes.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import type { NetworkInterfaceInfo } from 'node:os'
import { join } from 'node:path'
import { Random, testSeeds } from '@tranca/tool/random'
import t from 'tap'
import { onlyOwn } from '../src/machine/host-names.ts'
import { placesOf } from '../src/machine/init/places.ts'
import { decide, mayTakePlace, type Report, type Silence } from '../src/machine/setup/decision.ts'
import { declaredOptions } from '../src/machine/setup/file.ts'
import { mayCreate, permissionEnd } from '../src/machine/setup/permission.ts'
import { keyOfSecret } from '../src/machine/setup/secret.ts'
import { createProgram } from '../src/program.ts'
import { run } from '../src/run.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

const texts = new Texts('en')
const HOUR_MS = 3_600_000

interface Machine {
  readonly name: string
  readonly machine: string
  state: Report['state']
  isUp: boolean
  /** Whose data it has. */
  cluster?: number | undefined
  /** What its process is doing. An interruption loses it. */
  work?: Generator | undefined
}

/** Machines start, stop between any two steps, lose messages and are replaced. Returns what has happened. */
function simulate(seed: number): string[] {
  const random = new Random(seed)
  const names = Array.from({ length: random.pick([1, 2, 3, 3, 5]) }, (_, at) => `n${at + 1}`)
  const endMs = 48 * HOUR_MS
  const events: string[] = []
  let [nowMs, count, loss] = [0, 0, 0.2]
  const fresh = (name: string): Machine => ({ name, machine: String(count++), state: 'empty', isUp: false })
  const machines = names.map(fresh)
  const at = (name: string) => machines[names.indexOf(name)]!
  const reportOf = ({ machine, name, state }: Machine): Report => ({
    name,
    machine,
    state,
    mayCreate: mayCreate(endMs, nowMs),
    options: {},
  })
  const ask = (name: string): Report | Silence =>
    at(name).isUp && !random.chance(loss) ? reportOf(at(name)) : { name, state: 'silent', why: '' }

  function* step(own: Machine): Generator {
    if (own.cluster === undefined) own.state = 'empty'
    const { action, ...decision } = decide(
      reportOf(own),
      names.filter((name) => name !== own.name).map(ask),
      'n1',
    )
    if (action === 'wait' || action === 'none') return
    if (action === 'create') {
      assert.ok(own.cluster !== undefined || nowMs < endMs, `seed ${seed}: created without permission`)
      yield
      own.state = 'creating'
      yield
      own.cluster ??= count++
    } else if ('names' in decision) {
      yield
      if (!mayTakePlace(own.machine, ask(own.name))) return
      own.state = 'joining'
      yield
      const member = at(decision.names[0]!)
      if (member.state !== 'member') return
      own.cluster = member.cluster
    }
    yield
    own.state = 'starting'
    yield
    own.state = 'member'
    events.push(own.name === 'n1' ? `first ${action}` : action)
  }
  function advance(own: Machine): void {
    own.work ??= step(own)
    if (own.work.next().done) own.work = undefined
    assert.ok(
      new Set(machines.flatMap(({ cluster }) => cluster ?? [])).size <= 1,
      `seed ${seed}: two clusters`,
    )
    assert.ok(!mayTakePlace('a twin', ask(own.name)), `seed ${seed}: a place was taken from elsewhere`)
  }

  for (let turn = random.below(600); turn > 0; turn--) {
    const own = random.pick(machines)
    nowMs += random.below(HOUR_MS / 4)
    if (random.chance(0.02)) machines[machines.indexOf(own)] = fresh(own.name)
    else if (random.chance(0.05)) Object.assign(own, { isUp: false, work: undefined })
    else if (own.isUp) advance(own)
    else own.isUp = random.chance(0.4)
  }
  loss = 0
  for (const own of machines) own.isUp = true
  for (let round = 0; round < 30; round++) machines.forEach(advance)
  if (machines.every(({ state }) => state === 'member')) return events
  // A cluster that is lost needs a person. A machine that had begun to join it still shows that it existed.
  assert.ok(
    machines.every(({ state }) => state === 'empty' || state === 'joining'),
    `seed ${seed}: stuck`,
  )
  assert.ok(nowMs >= endMs || machines.some(({ state }) => state === 'joining'), `seed ${seed}: not created`)
  return [...events, 'lost']
}

t.test('any order of starts, interruptions and replacements gives one cluster', async (t) => {
  const events = new Set(testSeeds(400).flatMap(simulate))
  t.strictSame([...events].sort(), ['finish', 'first create', 'first finish', 'first join', 'join', 'lost'])
})

t.test('a permission runs out, and cannot be given for long', async (t) => {
  const nowMs = Date.UTC(2027, 0, 2, 12)
  const end = (text: string) => permissionEnd({ io: memoryIo({}, () => nowMs), texts }, text)
  t.equal(end('2027-01-02'), nowMs + 12 * HOUR_MS)
  t.equal(end('2027-01-02T10:00:00-03:00'), nowMs + HOUR_MS)
  t.ok(mayCreate(end('2027-01-05'), nowMs))
  t.notOk(mayCreate(end('2027-01-01'), nowMs))
  t.notOk(mayCreate(end('2027-01-02'), Date.UTC(2026, 0)), 'a clock that fell back')
  for (const text of ['2027-01-06', '03/01/2027', '2026-02-30', '1h'])
    t.throws(() => end(text), /expected a date such as 2027-01-03/)
})

t.test('a machine finds itself by its addresses and its name', async (t) => {
  const places = placesOf('n1=10.0.0.1,n2=10.0.0.2')
  const own = async (name: string, ...addresses: string[]) => {
    const interfaces = { eth0: addresses.map((address) => ({ address }) as NetworkInterfaceInfo) }
    return (await onlyOwn({ texts }, places, { name, interfaces })).name
  }
  t.equal(await own('c81f', '10.0.0.2'), 'n2')
  t.equal(await own('N2.example.com'), 'n2')
  t.equal(await own('n2', '10.0.0.1', '10.0.0.2'), 'n2')
  await t.rejects(own('c81f', '10.0.0.1', '10.0.0.2'), /By its addresses: n1, n2/)
  await t.rejects(own('n1', '10.0.0.2'), /By its addresses: n2. By its host name n1: n1/)
  await t.rejects(own('10', '10.0.0.9'), /none of the members.*n1 \(10.0.0.1\)/)
})

t.test('the keys of the file are the options, and the command line wins', async (t) => {
  const folder = t.testdir({
    'c.yml':
      '\uFEFFcluster: erp\r\nmembers: {a: h1, b: h2}\r\nclient: [x, y]\r\nmail: []\r\nhttp-port: 8444\r\nsmtp-no-tls: false\r\nsecret-file: s\r\nlanguage: pt-BR\r\n',
  })
  const { options } = createProgram(memoryIo()).commands.find((command) => command.name() === 'init')!
  t.strictSame(declaredOptions(options, { config: join(folder, 'c.yml'), cluster: 'test' }), {
    cluster: 'test',
    members: 'a=h1,b=h2',
    client: 'x,y',
    httpPort: '8444',
    secretFile: join(folder, 's'),
    language: 'pt-BR',
  })
})

t.test('a wrong file or a weak secret is refused before anything is written', async (t) => {
  const folder = t.testdir()
  const [file, secretFile, dir] = [join(folder, 'c.yml'), join(folder, 's'), join(folder, 'etc')]
  const strong = randomBytes(32).toString('hex')
  const cases = [
    ['secret-file: s', strong.slice(0, 31), /too weak/],
    ['secret-file: s', 'Change-me-1234'.repeat(4), /too weak/],
    [`secret: ${strong}`, strong, /c\.yml:3: secret/],
    ['secret-file: s\nid: 1', strong, /c\.yml:4: id/],
    ['secret-file: s\nuser: ti', strong, /--password-file/],
    ['secret-file: s\nlanguage: pt', strong, /c\.yml:4: language.*pt-BR/],
    ['', strong, /--secret-file/],
  ] as const
  for (const [lines, secret, expected] of cases) {
    writeFileSync(file, `cluster: erp\nmembers: n1=127.0.0.1\n${lines}`)
    writeFileSync(secretFile, secret, { mode: 0o600 })
    const io = memoryIo()
    t.equal(await run(['init', '--config', file, '--dir', dir], io), 2)
    t.match(io.err(), expected)
    t.notMatch(io.err(), secret)
  }
  t.notOk(existsSync(dir))
  const key = keyOfSecret({ texts }, secretFile, 'erp')
  writeFileSync(secretFile, `\uFEFF${strong} \r\n`, 'utf16le')
  t.equal(keyOfSecret({ texts }, secretFile, 'erp'), key, 'as Windows saves it')
  t.not(keyOfSecret({ texts }, secretFile, 'test'), key)
})
