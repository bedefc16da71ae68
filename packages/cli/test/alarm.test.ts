// Needs: cluster, time
import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { type AddressInfo, createServer as createPlainServer, type Server, type Socket } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createServer as createTlsServer } from 'node:tls'
import { Authority, makeAuthority } from '@tranca/certificates/authority'
import t from 'tap'
import { lacksTls } from '../src/alarm/deliver.ts'
import { letterOf } from '../src/alarm/letter.ts'
import { hasLasted, merged, newsFor, type Receipt, receiptsOf, type Trouble } from '../src/alarm/memory.ts'
import { parseMemory } from '../src/alarm/saved-memory.ts'
import type { Target } from '../src/alarm/settings.ts'
import { type Look, lookOf, lookOfSilence, needsWitness } from '../src/alarm/troubles.ts'
import { webhookBody } from '../src/alarm/webhook-body.ts'
import { run } from '../src/run.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo, start } from './kit.ts'

const down: Trouble = { key: 'memberSilent n2', severity: 'bad', text: 'n2 does not answer' }
const drained: Trouble = { key: 'drained n1', severity: 'warn', text: 'n1 is drained' }

interface Minute extends Pick<Look, 'troubles'>, Partial<Pick<Look, 'isUndecided'>> {
  readonly isAccepted?: boolean
}

/** Minute after minute: what is sent to a target. `first` 0 is midnight. */
function sent(
  target: Partial<Target>,
  minutes: readonly Minute[],
  { afterMinutes = 2, first = 12 * 60, receipts = [] as readonly Receipt[] },
): string[][] {
  return minutes.map(({ isAccepted = true, isUndecided = () => false, troubles }, at) => {
    const news = newsFor({ from: 'warn', ...target } as Target, receipts, {
      minute: (first + at) % 1_440,
      troubles,
      mayRemain: isUndecided,
      hasLasted(trouble) {
        const absent = minutes
          .slice(0, at)
          .findLastIndex((each) => !each.troubles.some(({ key }) => key === trouble.key))
        return hasLasted((at - absent - 1) * 60_000, afterMinutes)
      },
    })
    const attempt = { target: receipts[0]?.target ?? 'ti', member: 1, nowMs: at * 60_000, isAccepted }
    receipts = merged([...receipts, ...receiptsOf(news, receipts, attempt)])
    const signs = { '+': news.begun, '-': news.over, '~': news.missed }
    return Object.entries(signs).flatMap(([sign, each]) => each.map(({ key }) => sign + key))
  })
}

function days(target: Partial<Target>, all: readonly (readonly Trouble[])[], first?: number) {
  return sent(
    target,
    all.map((troubles) => ({ troubles })),
    { first },
  ).map((lines) => lines.join(' '))
}

t.test('each trouble is told once when it lasts, and once when it is over', async (t) => {
  const long = [[down], [down], [down], [down], [], []]
  t.strictSame(days({}, long), ['', '', '+memberSilent n2', '', '-memberSilent n2', ''])
  t.strictSame(days({}, [[down], [down], [], [down], [down], []]), ['', '', '', '', '', ''], 'a restart')
  t.strictSame(days({ from: 'bad' }, [[drained], [drained], [drained]]), ['', '', ''])
})

t.test('what has ended before it was accepted is not solved, but missed', async (t) => {
  const refused = [[down], [down], []].map((troubles) => ({ troubles, isAccepted: false }))
  t.strictSame(sent({}, [...refused, { troubles: [] }, { troubles: [] }], { afterMinutes: 0 }).map(String), [
    '+memberSilent n2',
    '+memberSilent n2',
    '~memberSilent n2',
    '~memberSilent n2',
    '',
  ])
})

t.test(
  'of the receipts of several members the last delivery counts, whatever their clocks say',
  async (t) => {
    const none = { begun: [], over: [], missed: [] }
    const attempt = { target: 'ti', member: 1, nowMs: 86_400_000, isAccepted: true }
    const accepted = receiptsOf({ ...none, begun: [down] }, [], attempt)
    const failed = receiptsOf({ ...none, begun: [down] }, [], { ...attempt, nowMs: 1e12, isAccepted: false })
    const closed = receiptsOf({ ...none, over: [down] }, accepted, { ...attempt, nowMs: 0 })
    t.strictSame(merged([...accepted, ...failed]), accepted)
    t.strictSame(merged([...closed, ...failed, ...accepted]), closed)
  },
)

t.test('in quiet hours only what is bad is told; the rest waits', async (t) => {
  const both = [
    [down, drained],
    [down, drained],
    [down, drained],
    [down, drained],
    [down, drained],
  ]
  const quiet = { quiet: '22:00-07:00' }
  t.strictSame(days(quiet, both, 6 * 60 + 56), ['', '', '+memberSilent n2', '', '+drained n1'])
  t.strictSame(days(quiet, both, 21 * 60 + 57), ['', '', '+memberSilent n2 +drained n1', '', ''])
})

/** Three members; those named in `silent` do not answer, for that reason. n3 has `freeBytes` on its disk. */
function looking({ silent = {}, freeBytes = 1e11 }: { silent?: Record<string, string>; freeBytes?: number }) {
  const members = [1, 2, 3].map((id) => ({
    id,
    name: `n${id}`,
    client: `n${id}`,
    role: 'voter',
    alive: !silent[`n${id}`],
  }))
  const patients = members
    .filter(({ alive }) => alive)
    .map(({ id, name }) => ({
      status: { node: id, name, members },
      examination: {
        ...{ configured: members, settings: {}, peers: [], foreignFiles: [], certificates: [] },
        disks: [{ path: '/d', freeBytes: id === 3 ? freeBytes : 1e11 }],
        backup: { everyHours: 24, lastMs: 1 },
      },
    }))
  if (patients.length === 0) return lookOfSilence('nobody')
  const reasons = Object.entries(silent).map(([address, reason]) => ({ address, reason }))
  const facts = { patients, silent: reasons, best: patients[0]!.status, isLed: patients.length > 1, nowMs: 1 }
  return lookOf(facts as never, new Texts('en'))
}

function newsOf(looks: readonly Parameters<typeof looking>[0][], receipts: readonly Receipt[] = []) {
  return sent({}, looks.map(looking), { afterMinutes: 0, receipts }).map((lines) => lines.join(', '))
}

t.test('a member that does not answer is one trouble, whatever the reason', async (t) => {
  const looks = [{ n2: 'no answer in time' }, { n2: 'no node runs there' }, {}].map((silent) => ({ silent }))
  t.strictSame(newsOf(looks as never), ['+votesNone, +memberSilent n2', '', '-votesNone, -memberSilent n2'])
})

t.test('a trouble that cannot be seen, or has become worse, is not solved', async (t) => {
  const low = { freeBytes: 1e9 }
  t.strictSame(
    newsOf([
      low,
      { silent: { n3: 'x' } },
      { silent: { n2: 'x', n3: 'x' } },
      { silent: { n1: 'x', n2: 'x', n3: 'x' } },
      low,
    ]),
    [
      '+diskLow n3',
      '+votesNone, +memberSilent n3',
      '+othersMayServe, +noLeader, +noMajority, +memberSilent n2',
      '+silence',
      '-silence, -othersMayServe, -noLeader, -noMajority, -memberSilent n2, -votesNone, -memberSilent n3',
    ],
  )
  t.strictSame(newsOf([low, { freeBytes: 1 }, {}]), [
    '+diskLow n3',
    '+diskFull n3',
    '-diskFull n3, -diskLow n3',
  ])
  const worse = { ...drained, severity: 'bad' } as const
  t.strictSame(days({}, [[drained], [drained], [drained], [worse], [worse]]), [
    '',
    '',
    '+drained n1',
    '+drained n1',
    '',
  ])
})

const noLeader: Trouble = { key: 'noLeader', severity: 'bad', text: 'Nobody leads.', nature: 'outage' }
const noHardlock: Trouble = { ...noLeader, key: 'noHardlock', text: 'No hardlock works. Plug one in.' }

t.test('no outage is solved while another one lasts, also if that one was not sent yet', async (t) => {
  const before = [noLeader, down]
  t.strictSame(days({}, [before, before, before, [noHardlock], [noHardlock], [noHardlock], []]).slice(2), [
    '+noLeader +memberSilent n2',
    '+noHardlock -memberSilent n2',
    '',
    '',
    '-noHardlock -noLeader',
  ])
})

const held: Trouble = { ...noLeader, key: 'held', text: 'Held.', topic: 'numbers', stopped: ['numbers'] }
const missing: Trouble = {
  ...held,
  key: 'missing',
  text: 'Missing.',
  partOf: { key: 'held', isImplied: false },
}
const implied: Trouble = { ...drained, key: 'implied', partOf: { key: 'held', isImplied: true } }

t.test('a restore is one alarm, also if a new leader forgets a part of it for a while', async (t) => {
  const all = [drained, held, missing, implied]
  const looks = [[drained], [drained], all, [drained, held, implied], all, all, all, [drained]]
  t.strictSame(days({}, looks).filter(Boolean), [
    '+drained n1 +held +missing +implied',
    '-held -missing -implied',
  ])
  const later = (part: Trouble) =>
    days({}, [[held], [held], [held], ...Array(3).fill([held, part])]).filter(Boolean)
  t.strictSame(later(implied), ['+held'])
  t.strictSame(later(missing), ['+held', '+missing'], 'a new fact is sent')
})

t.test('the subject names what is solved', async (t) => {
  const news = { begun: [], remaining: [], over: [down], missed: [] }
  const { subject } = letterOf(news, new Texts('en'), { cluster: 'erp', id: 1, members: [] })
  t.equal(subject, '[Tranca erp] Solved: n2 does not answer (0 new, 1 solved)')
})

t.test('the end of a stop is the subject, and hides nothing bad', async (t) => {
  const works = { state: 'works', reasons: [] } as const
  const verdict = { numbers: works, locks: works, licenses: works }
  const letter = (begun: Trouble[], remaining: Trouble[]) =>
    letterOf(
      { begun, remaining, over: [held, missing, implied], missed: [] },
      new Texts('en'),
      { cluster: 'erp', id: 1, members: [] },
      {
        verdict,
        worstFinding: { code: 'any', severity: 'bad', needsPerson: [...begun, ...remaining].includes(down) },
      },
    )
  t.match(letter([], [drained]), {
    subject: '[Tranca erp] Numbers work again (0 new, 1 solved)',
    text: /^Numbers, locks and licenses work\.\n.*Solved:\n- Held\.\n {2}- Missing\.\n\n/s,
  })
  t.match(letter([], [down]), {
    subject: 'Numbers work again. But something needs a person now (',
    text: /^Numbers, locks and licenses work\. But something needs a person now\.\n/,
  })
  t.match(letter([down], []).subject, 'n2 does not answer')
  t.equal(needsWitness(missing, verdict), false)
  t.equal(needsWitness({ ...missing, topic: 'cluster' }, verdict), true)
  t.equal(needsWitness(missing, { ...verdict, numbers: { ...works, state: 'unknown' } }), true)
})

t.test('a stuck lock is solved only when the leader no longer names it', async (t) => {
  const best = { node: 1, name: 'n1', members: [{ id: 1, name: 'n1', role: 'voter', alive: true }] }
  const machine = { configured: [], settings: {}, peers: [], foreignFiles: [], certificates: [], disks: [] }
  const lookAt = (locks?: object[]) => {
    const examination = { ...machine, stuckLocks: locks && { count: locks.length, locks } }
    const facts = { patients: [{ status: best, examination }], silent: [], best, isLed: true, nowMs: 1 }
    return lookOf({ ...facts, license: { state: 'valid' } } as never, new Texts('en'))
  }
  const lock = { namespace: 'erp', name: 'nightly', holder: { client: 'batch', owner: 'cron' }, waiters: [] }
  const trouble = lookAt([{ ...lock, waitedMs: 600_000 }]).troubles.find(({ topic }) => topic === 'locks')!
  t.has(trouble, { key: 'lockStuck erp/nightly', severity: 'warn' })
  t.ok(lookAt(undefined).isUndecided(trouble), 'the leader has not reported its locks')
  t.ok(lookAt([lock]).isUndecided(trouble), 'the waiters have left, and it still refuses')
  t.ok(lookAt([{ ...lock, more: { count: 1, names: ['stock'] } }]).isUndecided(trouble), 'one more is stuck')
  t.notOk(lookAt([]).isUndecided(trouble))
})

t.test('a member that is invited again has not come back', async (t) => {
  const members = [
    { id: 1, name: 'n1', role: 'voter', alive: true },
    { id: 2, name: 'n2', role: 'learner', match: 0 },
  ]
  const best = { node: 1, name: 'n1', members }
  const facts = { patients: [{ status: best }], silent: [], best, isLed: true, nowMs: 1 }
  const look = lookOf(facts as never, new Texts('en'))
  t.ok(look.troubles.some(({ key }) => key === 'memberNotJoined n2'))
  t.ok(look.isUndecided(down))
  t.ok(look.isUndecided({ key: 'votesNone' }), 'one voter is worse than two of three')
})

t.test('a warning is still wrong only after its alarm; what is bad, at once', async (t) => {
  const now = {
    minute: 0,
    troubles: [drained, down, noLeader],
    hasLasted: () => false,
    mayRemain: () => false,
  }
  const remaining = (...receipts: Receipt[]) => newsFor({ from: 'warn' } as Target, receipts, now).remaining
  t.strictSame(remaining(), [down, noLeader])
  t.strictSame(remaining({ ...drained, target: 'ti', state: 'accepted', stamp: 1, witness: 1 }), now.troubles)
})

t.test('the subject names a cut line before the clients behind it, but after another outage', async (t) => {
  const cut = { ...down, key: 'lineCut n1 n2', text: 'The line is cut.' }
  const clients = { ...noLeader, key: 'clientsCutOff n1', text: 'Sessions fell silent.' }
  const subjectOf = (...begun: Trouble[]) =>
    letterOf({ begun, over: [], missed: [], remaining: [] }, new Texts('en'), {
      cluster: 'erp',
      id: 1,
      members: [],
    }).subject
  t.match(subjectOf(clients, cut), 'The line is cut')
  t.match(subjectOf(down, clients), 'Sessions fell silent')
  t.match(subjectOf(clients, cut, noHardlock), 'No hardlock works')
})

t.test('a letter begins with what is still wrong, and its subject names the worst', async (t) => {
  const news = { begun: [drained], over: [down], missed: [], remaining: [noHardlock] }
  const { data, subject, text } = letterOf(news, new Texts('en'), { cluster: 'erp', id: 1, members: [] })
  t.equal(subject, '[Tranca erp] No hardlock works (1 new, 1 solved)')
  t.strictSame(text.match(/^.*:$/gm)?.slice(), ['Still wrong:', 'New:', 'Solved:'])
  t.strictSame(Object.keys(data), ['cluster', 'begun', 'over', 'remaining'])
})

t.test('a warning that one more member gives stands once in the letter', async (t) => {
  const news = { begun: [drained], over: [], missed: [], remaining: [{ ...drained, key: 'another' }] }
  const { text } = letterOf(news, new Texts('en'), { cluster: 'erp', id: 1, members: [] })
  t.strictSame(text.match(/^.*:$/gm)?.slice(), ['New:'])
})

t.test('what is over already is sent at once, until it is accepted, and is never solved', async (t) => {
  const past: Trouble = { key: 'outageOver 7', severity: 'warn', text: 'Nobody led.', nature: 'past' }
  const minutes = [
    { troubles: [past], isAccepted: false },
    ...[[past], [past], [], [past]].map((troubles) => ({ troubles })),
  ]
  t.strictSame(sent({}, minutes, {}).map(String), ['+outageOver 7', '+outageOver 7', '', '', ''])
})

t.test('a state file of version 1 goes on', async (t) => {
  const keys = [
    'votesNone',
    'memberSilent n2 no node runs there',
    'warning n1 counters held since a restore: 0. Compare',
  ]
  const memory = keys.map((key) => ({ ...down, key, sinceMs: 0, isTold: true, isOver: false }))
  t.strictSame(
    newsOf(
      [{ silent: { n2: 'no answer in time' } }, {}],
      parseMemory(JSON.stringify({ ti: memory }))!.receipts,
    ),
    ['', '-votesNone, -memberSilent n2'],
  )
})

t.test('a name that a user chose calls nobody in a chat', async (t) => {
  const letter = { subject: 'erp', text: '<!channel> @all @everyone @sales ana@erp.example', data: {} }
  const target = { webhook: 'https://chat.example.com/hooks/abc', from: 'warn' } as const
  for (const each of [target, { ...target, format: 'text' } as const])
    t.strictSame(webhookBody(each, letter), {
      text: 'erp\n‹!channel> @\u200ball @\u200beveryone @\u200bsales ana@erp.example',
    })
})

t.test('without a format a webhook gets the body of 9e11c363, unless its service refuses that', async (t) => {
  const letter = letterOf({ begun: [down], over: [drained], missed: [], remaining: [] }, new Texts('en'), {
    cluster: 'erp',
    id: 1,
    members: [{ id: 1, name: 'first' }],
  })
  const bodyFor = (webhook: string) => webhookBody({ webhook, from: 'warn' }, letter)
  const text = `[Tranca erp] n2 does not answer (1 new, 1 solved)
New:
- n2 does not answer

Solved:
- n1 is drained

Reported by first (${hostname()}). All about the cluster: tranca doctor`
  t.strictSame(bodyFor('https://erp.example.com/alarms'), {
    text,
    cluster: 'erp',
    begun: [{ key: 'memberSilent n2', severity: 'bad', text: 'n2 does not answer' }],
    over: [{ key: 'drained n1', severity: 'warn', text: 'n1 is drained' }],
  })
  t.strictSame(bodyFor('https://chat.googleapis.com/v1/spaces/A/messages?key=k'), { text })
})

const nobody = ['--addresses', '127.0.0.1:1']

const config = `cluster: erp
id: 1
data: data
members: [{ id: 1, name: n1, peer: '127.0.0.1:2', client: '127.0.0.1:1' }]
`

t.test('by mail and webhook, and again while it does not arrive', async (t) => {
  const bodies: string[] = []
  let status = 500
  const server = createServer((request, response) => {
    let body = ''
    request.on('data', (chunk) => {
      body += chunk
    })
    request.on('end', () => {
      bodies.push(body)
      response.writeHead(status).end()
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const dir = t.testdir({ 'n1.yml': config })
  const mailbox = join(dir, 'mailbox')
  writeFileSync(join(dir, 'sendmail'), `#!/bin/sh\ncat >> ${mailbox}\n`)
  chmodSync(join(dir, 'sendmail'), 0o755)
  const settings = `language: pt-BR
afterMinutes: 0
sendmail: ${dir}/sendmail
targets: [{ mail: ti@example.com }, { webhook: 'http://127.0.0.1:${port}/geheim', format: json }]
`
  writeFileSync(join(dir, 'alarm.yml'), settings)
  const state = join(dir, 'state.json')
  const files = ['--config', join(dir, 'alarm.yml'), '--node', join(dir, 'n1.yml'), '--state', state]
  const raise = async (...more: string[]) => {
    const io = memoryIo({}, () => 0)
    const code = await run(['alarm', ...files, '--addresses', '127.0.0.1:1', '--timeout', '1s', ...more], io)
    return { code, err: io.err() }
  }

  const failed = await raise()
  t.equal(failed.code, 1)
  t.match(failed.err, /127\.0\.0\.1:\d+: status 500/)
  t.notMatch(failed.err, /geheim/, 'the address of a webhook is a secret')
  status = 200
  t.equal((await raise()).code, 0)
  t.equal((await raise()).code, 0)
  t.equal(bodies.length, 2, 'again until it has arrived, and then no more')
  t.match(JSON.parse(bodies[1]!), {
    cluster: 'erp',
    begun: [{ key: 'silence', severity: 'bad' }],
    over: { length: 0 },
  })
  const mails = readFileSync(mailbox, 'utf8')
  t.equal(mails.match(/^To: ti@example\.com$/gm)?.length, 1)
  t.match(mails, /^- Nenhum membro responde: .*127\.0\.0\.1:1/m)
  t.match(mails, /^Subject: .*Tranca.erp.*Nenhum.membro/m)
  t.notMatch(mails, /^From:/m, 'the mail program knows the sender')
  t.equal(statSync(state).mode & 0o777, 0o600)

  t.equal((await raise('--test')).code, 0)
  t.equal(bodies.length, 3)
  t.notMatch(readFileSync(state, 'utf8'), /geheim/)

  // A disk that takes nothing delays nothing, and repeats nothing. Neither does a clock that was a day ahead.
  writeFileSync(join(dir, 'alarm.yml'), settings.replace('afterMinutes: 0', ''))
  const broken = [...files.slice(0, -1), join(dir, 'n1.yml', 'state.json')]
  const raiseAt = async (minute: number, spare: string) => {
    const io = memoryIo({ RUNTIME_DIRECTORY: join(dir, spare) }, () => minute * 60_000)
    t.equal(await run(['alarm', ...broken, '--addresses', '127.0.0.1:1', '--timeout', '100ms'], io), 2)
    t.match(io.err(), /n1\.yml/)
    return bodies.length - 3
  }
  const counts = []
  for (const minute of [1_440, 17, 18, 19, 60]) counts.push(await raiseAt(minute, 'run'))
  t.strictSame(counts, [0, 0, 0, 1, 1])
  t.equal(await raiseAt(30, 'n1.yml/run'), 2, 'without any memory it is sent at once')
})

t.test('by https with an authority of your own, and by a command', async (t) => {
  const validity = { nowMs: Date.now(), days: 2 }
  const pair = await makeAuthority('erp', validity)
  const authority = await Authority.open(pair)
  const subject = { kind: 'member', name: 'chat', id: 1, hosts: ['127.0.0.1'] } as const
  const { cert, key } = await authority.issue(subject, validity)
  const bodies: string[] = []
  const server = createSecureServer({ cert, key }, async (request, response) => {
    bodies.push((await request.toArray()).join(''))
    response.end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = server.address() as AddressInfo
  const dir = t.testdir({ 'n1.yml': config, 'ca.crt': pair.cert })
  const heard = join(dir, 'heard')
  const test = async (settings: string) => {
    writeFileSync(join(dir, 'alarm.yml'), settings)
    const io = memoryIo({}, () => 0)
    const files = ['--config', join(dir, 'alarm.yml'), '--node', join(dir, 'n1.yml'), ...nobody]
    return { code: await run(['alarm', '--test', ...files], io), err: io.err() }
  }
  const webhook = `targets: [{ webhook: 'https://127.0.0.1:${port}/geheim' }]`
  const stranger = await test(webhook)
  t.equal(stranger.code, 1)
  t.match(stranger.err, /127\.0\.0\.1:\d+: .*certificate/, 'nobody knows its authority')
  t.notMatch(stranger.err, /geheim/)
  t.match(await test(`ca: ca.crt\n${webhook}`), { code: 0 })
  t.match(JSON.parse(bodies[0]!), { text: /erp.*\nNew:\n- This is a test/ })
  const fields = async (format: string) => {
    await test(`ca: ca.crt\n${webhook.replace(' }', `, format: ${format} }`)}`)
    return Object.keys(JSON.parse(bodies.at(-1)!))
  }
  t.strictSame(Object.keys(JSON.parse(bodies[0]!)), ['text', 'cluster', 'begun', 'over'])
  t.strictSame(await fields('text'), ['text'])
  t.strictSame(
    await fields('json'),
    ['text', 'cluster', 'begun', 'over'],
    'the test has the form of a real alarm',
  )
  t.strictSame(await fields('teams'), ['type', 'attachments'])
  const proxy = createServer().on('connect', ({ headers }, socket) => {
    if (headers['proxy-authorization'] !== `Basic ${btoa('ana:geheim')}`)
      return socket.end('HTTP/1.1 407 No\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    server.emit('connection', socket)
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  t.teardown(() => proxy.close())
  const proxied = `ca: ca.crt\nproxy: http://127.0.0.1:${(proxy.address() as AddressInfo).port}\n${webhook}`
  t.match(await test(proxied), { code: 1, err: /the proxy refuses with status 407/ })
  t.match(await test(`${proxied}\nproxyLogin: ana:geheim`), { code: 0 })
  t.match(await test(`ca: none.crt\n${webhook}`), { code: 2, err: /none\.crt/ })
  t.match(await test(`targets: [{ command: [sh, -c, 'cat > "$0"', '${heard}'] }]`), { code: 0 })
  t.match(readFileSync(heard, 'utf8'), /erp/)
  t.match(await test("targets: [{ command: [sh, -c, 'echo no money >&2; exit 3'] }]"), {
    code: 1,
    err: /no money/,
  })
  t.match(await test('targets: [{ command: [/none/such] }]'), { code: 1, err: /none\/such/ })
})

/** A mail server that knows one login, and no STARTTLS. It quotes a wrong login, as a careless server might. */
function speakSmtp(socket: Socket, heard: string[]): void {
  let isData = false
  const answerTo = (line: string): string | undefined => {
    if (isData) {
      isData = line !== '.'
      return isData ? undefined : '250 taken'
    }
    if (line.startsWith('EHLO')) return '250-test\r\n250 AUTH PLAIN'
    if (line.startsWith('AUTH'))
      return line.endsWith(btoa('\0ana@example.com\0right')) ? '235 ok' : `535 ${atob(line.slice(11))}`
    isData = line === 'DATA'
    return isData ? '354 go on' : line === 'STARTTLS' ? '502 unknown' : '250 ok'
  }
  socket.write('220 test\r\n')
  createInterface({ input: socket })
    .on('error', () => {})
    .on('line', (line) => {
      heard.push(line)
      const answer = answerTo(line)
      if (answer !== undefined) socket.write(`${answer}\r\n`)
    })
}

t.test('by SMTP, with TLS unless the settings say otherwise', async (t) => {
  const validity = { nowMs: Date.now(), days: 2 }
  const pair = await makeAuthority('erp', validity)
  const authority = await Authority.open(pair)
  const own = await authority.issue({ kind: 'member', name: 'mail', id: 1, hosts: ['127.0.0.1'] }, validity)
  const other = await makeAuthority('other', validity)
  const heard: string[] = []
  const listen = async (server: Server) => {
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    t.teardown(() => server.close())
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  const plain = await listen(createPlainServer((socket) => speakSmtp(socket, heard)))
  const secure = await listen(createTlsServer(own, (socket) => speakSmtp(socket, heard)))
  const dir = t.testdir({ 'n1.yml': config, 'ca.crt': pair.cert, 'other.crt': other.cert })
  const files = ['--config', join(dir, 'alarm.yml'), '--node', join(dir, 'n1.yml'), ...nobody]
  const test = async (smtp: string, more = '') => {
    heard.length = 0
    writeFileSync(join(dir, 'alarm.yml'), `smtp: { ${smtp} }\ntargets: [{ mail: ti@example.com }]\n${more}`)
    const io = memoryIo({}, () => 0)
    return { code: await run(['alarm', '--test', ...files], io), err: io.err(), heard: heard.join('\n') }
  }
  const lacks = (url: string) => lacksTls({ url, tls: true })
  t.strictSame([await lacks(`smtp://${plain}`), await lacks('smtp://127.0.0.1:1')], [true, false])
  t.match(await test(`url: 'smtp://${plain}'`), { code: 1, err: /smtp\.tls: false/ })
  t.match(await test(`url: 'smtp://${plain}', tls: false, from: erp@example.com`), {
    code: 0,
    heard: /MAIL FROM:<erp@example.com>\nRCPT TO:<ti@example.com>.*Subject: \[Tranca erp\] Test/s,
  })
  const login = (url: string, password: string) =>
    `url: '${url}', user: ana@example.com, password: ${password}`
  const unencrypted = await test(login(`smtp://${plain}`, 'right'))
  t.equal(unencrypted.code, 1)
  t.notMatch(unencrypted.heard, /AUTH/, 'no password without TLS')
  t.match(await test(login(`smtps://${secure}`, 'right')), { code: 1, err: /certificate/ })
  t.match(await test(login(`smtps://${secure}`, 'right'), 'ca: ca.crt'), {
    code: 0,
    heard: /MAIL FROM:<ana@example.com>/,
  })
  const refused = await test(login(`smtps://${secure}`, 'hidden'), 'ca: ca.crt')
  t.match(refused, { code: 1, err: /refuses smtp\.user or smtp\.password \(535\)/ })
  t.notMatch(refused.err, /hidden/)

  t.match(await test(login(`smtps://${secure}`, 'right'), 'ca: other.crt'), { code: 1, err: /certificate/ })
  const env = { NODE_EXTRA_CA_CERTS: join(dir, 'ca.crt') }
  const trusting = await start(['alarm', '--test', ...files], { state: dir, env }).ended
  t.equal(trusting.code, 0, `\`ca\` adds to the authorities of NODE_EXTRA_CA_CERTS: ${trusting.stderr}`)
})

t.test('a slip in the settings is named', async (t) => {
  const cases: [string, RegExp][] = [
    ['targets: []', /targets: /],
    ['targets: [{ mail: "a@b.c\\nBcc: x@y.z" }]', /targets\.0\.mail/],
    ['targets: [{}]', /targets\.0: expected one of mail, webhook and command/],
    ['targets: [{ mail: a@example.com, quiet: 22-7 }]', /quiet: expected two times/],
    ['targets: [{ webhook: "file:///etc/passwd" }]', /webhook/],
    ['watcher: "ftp://hidden"', /watcher: /],
    ['targetz: 1', /targetz/],
    ['targets: [{ mail: a@example.com, format: teams }]', /targets\.0\.format: expected only beside webhook/],
    ['smtp: { url: "smtp://ana:hidden@mail.test" }', /smtp\.url: expected smtp:/],
    ['smtp: { url: "smtp://mail.test", user: ana }', /smtp: expected both user and password/],
    ['smtp: { url: "smtp://mail.test", user: a, password: hidden, tls: false }', /smtp\.tls: expected true/],
    ['proxy: "http://ana:hidden@proxy.test"', /proxy: expected http:.*proxyLogin/],
    ['smtp:\n  password: @hidden', /alarm\.yml:2: /],
    ['smtp:\n  password: *hidden', /alarm\.yml:2: /],
    ['smtp:\n  password: |hidden', /alarm\.yml:2: /],
    ['proxyLogin: hidden', /proxyLogin: expected user:password/],
  ]
  const dir = t.testdir()
  for (const [text, complaint] of cases) {
    writeFileSync(join(dir, 'alarm.yml'), text)
    const io = memoryIo({}, () => 0)
    t.equal(await run(['alarm', '--config', join(dir, 'alarm.yml'), '--node', join(dir, 'none.yml')], io), 2)
    t.match(io.err(), complaint)
    t.notMatch(io.err(), /hidden/)
  }
  t.notOk(existsSync(join(dir, 'state.json')))
})
