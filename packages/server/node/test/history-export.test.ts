import { createServer, type Socket } from 'node:net'
import type { Note } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { deliver } from '../src/environment/deliver-history.ts'
import { faultOfTarget } from '../src/environment/history-target.ts'
import { HistoryNotes } from '../src/history/history-notes.ts'
import { HistorySender } from '../src/history/history-sender.ts'
import { RefusalThrottle } from '../src/history/refusal-throttle.ts'
import { TargetProbe } from '../src/history/target-probe.ts'
import { Access } from '../src/security/access.ts'
import { vouchedBy } from '../src/security/vouched.ts'
import { hi } from './hub-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

t.test('only a target that reads to the end has taken the lines', async (t) => {
  const targets: readonly [string, (socket: Socket) => void][] = [
    ['', (socket) => socket.resume()],
    ['CLOSED_EARLY', (socket) => socket.resume().end()],
    ['ECONNRESET', (socket) => socket.once('data', () => socket.resetAndDestroy()).resume()],
    ['UNEXPECTED_ANSWER', (socket) => socket.resume().write('HTTP/1.1 400\r\n')],
    ['NOT_READ', () => {}],
  ]
  const verdicts = targets.map(async ([expected, take]) => {
    const server = createServer({ pauseOnConnect: true }, (socket) => {
      t.teardown(() => void socket.destroy())
      take(socket.on('error', () => {}))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    t.teardown(() => void server.close())
    const endpoint = { host: '127.0.0.1', port: (server.address() as { port: number }).port, isTls: false }
    const timeoutMs = expected === 'NOT_READ' ? 1_000 : 60_000
    return new Promise<string>((resolve) =>
      deliver({ endpoint, tls: {}, text: 'line\n' }, resolve, timeoutMs),
    )
  })
  t.strictSame(
    await Promise.all(verdicts),
    targets.map(([expected]) => expected),
  )
})

t.test('a target is checked before it is stored', async (t) => {
  const cases = [
    ['tls://logs.example.com', {}, undefined],
    ['tcp://127.0.0.1:514', {}, undefined],
    ['tcp://[::1]', {}, undefined],
    ['tcp://[::1]?framing=octets', {}, undefined],
    ['tcp://logs.example.com?framing=octets', {}, 'target'],
    ['tls://logs.example.com?framing=words', {}, 'target'],
    ['tcp://logs.example.com', { insecure: true }, undefined],
    ['tcp://logs.example.com', {}, 'target'],
    ['udp://127.0.0.1:514', {}, 'target'],
    ['logs.example.com:6514', {}, 'target'],
    ['tls://logs.example.com:0', {}, 'target'],
    ['tls://ana:secret@logs.example.com', {}, 'target'],
    ['tls://logs.example.com', { ca: 'no certificate' }, 'ca'],
  ] as const
  for (const [target, more, field] of cases) {
    const fault = faultOfTarget({
      op: 'history.export',
      target,
      format: 'syslog',
      ca: '',
      insecure: false,
      ...more,
    })
    t.equal((fault as { field: string } | undefined)?.field, field, target)
    t.notMatch(JSON.stringify(fault ?? ''), 'secret')
  }
})

t.test(
  'an address is believed only from a member, or with the name of the administrator who says it',
  async (t) => {
    const access = new Access({
      cluster: 'erp',
      tls: {},
      access: { tokens: [], installations: {}, revoked: [], rights: [] },
    } as never)
    const said = (identity: object | undefined, from = '10.0.0.7') => {
      const stream = {
        identity: identity && { cluster: 'erp', serial: '1', ...identity },
        remote: '10.0.0.1:9',
      }
      return vouchedBy(access, stream as never, { ...hi, from })
    }
    t.strictSame(said({ kind: 'member', id: 1 }), { from: '10.0.0.7' })
    t.strictSame(said({ kind: 'member', id: 1 }, 'the moon'), { from: undefined })
    t.strictSame(said({ kind: 'client', role: 'admin', name: 'ana' }), {
      from: '10.0.0.7',
      via: 'ana at 10.0.0.1:9',
    })
    t.equal(said({ kind: 'client', role: 'keyUser', name: 'rui' }), undefined)
    t.equal(said({ kind: 'member', id: 1, cluster: 'other' }), undefined)
    t.equal(said(undefined), undefined)
  },
)

const refusal = (by: string): Note => ({
  kind: 'signIn.refused',
  name: '',
  by,
  value: '',
  reason: '',
  count: 1,
  firstMs: 0,
})
const sumOf = (notes: readonly Note[]) => notes.reduce((sum, { count }) => sum + count, 0)

t.test('an hour of refusals gives few lines, with all of them counted', async (t) => {
  for (const [addresses, linesMax] of [
    [1, 10],
    [1e9, 60 * 31],
  ] as const) {
    const passed: Note[] = []
    const throttle = new RefusalThrottle((note) => passed.push(note))
    for (let at = 0; at < 36_000; at++) {
      throttle.add(refusal(String(at % addresses)), at * 100)
      if (at % 10 === 0) throttle.tick(at * 100)
    }
    throttle.tick(1e9)
    t.equal(sumOf(passed), 36_000)
    t.ok(passed.length <= linesMax, `${passed.length} lines`)
  }
})

t.test('requests whose duties know of no administrator get their line from the member', async (t) => {
  const proposed: RequestOf<'history.noted'>[] = []
  const units: object[] = []
  const ledger = { query: () => ({ ok: true, value: { units } }) }
  const replica = {
    leadership: { leader: 1 },
    isServing: true,
    proposeDuty: (duty: never) => proposed.push(duty) > 0,
  }
  const context = {
    config: { id: 1 },
    environment: { clock: new VirtualClock(), random: () => 7 },
    ledger: () => ledger,
    replica: () => replica,
  }
  const notes = new HistoryNotes(context as never, { send: () => false })
  const cases = [
    [{ op: 'activation.request' }, 0, ['license.requested request']],
    [{ op: 'activation.emergency' }, 0, ['license.requested emergency']],
    [{ op: 'activation.refresh', dryRun: false }, 0, ['license.requested refresh']],
    [{ op: 'activation.refresh', dryRun: true }, 0, []],
    [{ op: 'site.lend' }, 2, ['site.lent 2']],
    [{ op: 'site.lend' }, 0, []],
  ] as const
  for (const [request, lent, expected] of cases) {
    await notes.around(request as never, 'ana', async () => {
      for (let unit = 0; unit < lent; unit++) units.push({ returned: false })
      return { ok: true, value: {} }
    })
    const batch = proposed.pop()
    t.strictSame(
      batch?.notes.map(({ kind, value, by }) => `${kind} ${value} ${by}`) ?? [],
      expected.map((line) => `${line} ana`),
    )
    if (batch) notes.applied(batch)
  }
})

t.test('a target may name its framing, once all members understand that', async (t) => {
  const line = { id: 1, atMs: 0, kind: 'backup.read', name: 'n1', by: '', value: '', reason: '' }
  const framingOf = (url: string, format = 'syslog') => {
    let sent = ''
    const history = { target: { setting: 1, url, format, ca: '', sent: 0 }, after: () => [line] }
    const deliver = ({ text }: { text: string }) => {
      sent = text
    }
    const context = {
      config: { cluster: 'erp' },
      environment: { clock: new VirtualClock(), deliver },
      ledger: () => ({ history }),
      replica: () => ({ isServing: true }),
    }
    const sender = new HistorySender(context as never, {})
    for (const _ of ['takes the target', 'sends']) sender.tick()
    const [, size, message = ''] = /^(\d+) (.*)$/.exec(sent) ?? []
    return Number(size) === message.length ? 'octets' : /^[<{].*}\n$/.test(sent) ? 'lines' : sent
  }
  t.strictSame(
    ['tls://logs', 'tcp://logs', 'tls://logs?framing=lines', 'tcp://logs:601?framing=octets'].map((url) =>
      framingOf(url),
    ),
    ['octets', 'lines', 'lines', 'octets'],
  )
  t.equal(framingOf('tls://logs', 'json'), 'lines')
})

t.test('equal refused requests become a sum, whatever their ports', async (t) => {
  let nowMs = 0
  const lines: string[] = []
  const proposed: RequestOf<'history.noted'>[] = []
  const proposeDuty = (duty: never) => proposed.push(duty) > 0
  const context = {
    config: { id: 1 },
    environment: { clock: { nowMs: () => nowMs }, random: () => 7 },
    replica: () => ({ leadership: { leader: 1 }, isServing: true, proposeDuty }),
  }
  const notes = new HistoryNotes(context as never, { send: () => false })
  for (let port = 40_000; port < 40_019; port++)
    notes.forbade(`qa, erp, 10.0.0.9:${port}`, 'session.open', { namespace: 'production' })
  for (nowMs of [0, 10_000]) {
    notes.tick()
    for (const batch of proposed.splice(0)) {
      lines.push(...batch.notes.map(({ by, count, reason, value }) => `${count} ${by}: ${reason} ${value}`))
      notes.applied(batch)
    }
  }
  t.strictSame(
    lines,
    [1, 18].map((count) => `${count} qa, erp, 10.0.0.9: namespace production`),
  )
})

t.test('a follower reports a target that it cannot use, until it can', async (t) => {
  let isBroken = true
  let bytes = 0
  const server = createServer((socket) => {
    socket.on('data', (data) => (bytes += data.length))
    if (isBroken) socket.end()
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const url = `tcp://127.0.0.1:${(server.address() as { port: number }).port}`
  let nowMs = 0
  const context = {
    config: { cluster: 'erp', id: 2 },
    environment: { clock: { nowMs: () => nowMs }, deliver },
    ledger: () => ({ history: { target: { setting: 1, url, format: 'syslog', ca: '' } }, members: () => [] }),
    replica: () => ({ isServing: false }),
  }
  const probe = new TargetProbe(context as never, {})
  probe.tick()
  await until('the failure is reported', () => probe.examine().historyUnreachable !== undefined)
  t.strictSame(probe.examine(), { historyUnreachable: { target: url, reason: 'CLOSED_EARLY' } })
  isBroken = false
  nowMs = 10_000
  probe.tick()
  await until('the failure is over', () => probe.examine().historyUnreachable === undefined)
  t.equal(bytes, 0)
})
