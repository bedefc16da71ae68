import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { basename } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { memberFiles } from '@tranca/certificates'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { probeHttp } from '../src/environment/http-probe.ts'
import { alarmSetup, containerJobs, disabledUnits, idleTimers } from '../src/environment/systemd-units.ts'

t.test('a member finds out whether its gateway answers', async (t) => {
  let type = 'application/json; charset=utf-8'
  const server = createServer((_, response) => response.writeHead(404, { 'content-type': type }).end('{}'))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const address = `0.0.0.0:${(server.address() as AddressInfo).port}`
  const probe = (at: string | undefined) => probeHttp(at, { isSecure: false })
  t.strictSame(await probe(address), { address })
  type = 'text/html'
  t.strictSame(await probe(address), { address, trouble: 'otherProgram' })
  await once(server.close(), 'close')
  t.strictSame(await probe(address), { address, trouble: 'ECONNREFUSED' })
  t.strictSame([await probe(undefined), await probe('127.0.0.1:0')], [undefined, undefined])
})

t.test('a gateway that is still starting does not count as silent', async (t) => {
  const server = createServer((_, response) =>
    response.writeHead(404, { 'content-type': 'application/json' }).end('{}'),
  )
  t.teardown(() => void server.close())
  const [port] = await freePorts(1)
  const address = `127.0.0.1:${port}`
  const probe = (gatewayStarted: Promise<void>) => probeHttp(address, { isSecure: false, gatewayStarted })

  t.strictSame(await probe(Promise.resolve()), { address, trouble: 'ECONNREFUSED' }, 'its start has failed')

  async function startLater(): Promise<void> {
    await nextTurn()
    await once(server.listen(port, '127.0.0.1'), 'listening')
  }
  t.strictSame(await probe(startLater()), { address }, 'it listens after the check has begun')
  t.strictSame(await probe(new Promise(() => {})), { address, trouble: 'timeout' }, 'its start never ends')
})

t.test('a member finds its units that do not start with the machine', async (t) => {
  const machine = (group: string, wants: Record<string, string>, tranca = {}) => ({
    proc: { self: { cgroup: `0::${group}\n` } },
    etc: { systemd: { system: { 'multi-user.target.wants': wants } }, tranca },
  })
  const unit = '/system.slice/tranca.service'
  const root = t.testdir({
    started: machine(unit, { 'ssh.service': '' }),
    enabled: machine(unit, { 'tranca.service': '' }),
    alarms: machine(unit, { 'tranca.service': '' }, { 'alarm.yml': '' }),
    byHand: machine('/system.slice/ssh.service', {}),
    windows: {},
  })
  const found = await Promise.all(
    ['started', 'enabled', 'alarms', 'byHand', 'windows'].map((name) => disabledUnits(`${root}/${name}`)),
  )
  t.strictSame(found, [['tranca.service'], [], ['tranca-alarm.timer'], [], []])
})

t.test('a member that renews its certificate finds a timer that is off, or that does not run', async (t) => {
  const machine = (tranca: Record<string, string>, run = {}) => ({
    proc: { self: { cgroup: '0::/system.slice/tranca.service\n' } },
    etc: { systemd: { system: { 'multi-user.target.wants': { 'tranca.service': '' } } }, tranca },
    run,
  })
  const renews = { [basename(memberFiles('/').notice)]: '' }
  const root = t.testdir({
    never: machine({ ...renews }),
    ran: machine({ ...renews }, { 'tranca-renew.ran': '' }),
    byHand: machine({}),
  })
  const idle = async (name: string, uptimeMs: number, laterMs = 0) =>
    (await idleTimers({ nowMs: Date.now() + laterMs, uptimeMs }, `${root}/${name}`)).length
  const hourMs = 3_600_000
  t.strictSame(await disabledUnits(`${root}/never`), ['tranca-renew.timer'])
  t.strictSame([await idle('never', 1_000), await idle('never', hourMs)], [0, 1])
  t.strictSame([await idle('ran', hourMs), await idle('ran', hourMs, hourMs)], [0, 1])
  t.equal(await idle('byHand', hourMs), 0)
})

t.test('in the container image, a member finds out whether its jobs run', async (t) => {
  const etc = () => ({ tranca: { certs: { 'authority.json': '' } } })
  const root = t.testdir({
    alone: { etc: etc(), run: {} },
    failing: { etc: etc(), run: { supervisor: '' } },
    renewed: { etc: etc(), run: { supervisor: '', renewed: '' } },
    byHand: { run: { supervisor: '' } },
  })
  const hourMs = 3_600_000
  const envOf = (name: string) => ({ TRANCA_CONTAINER: `${root}/${name}/run` })
  const jobs = (name: string, uptimeMs: number, laterMs = 0) =>
    containerJobs({ nowMs: Date.now() + laterMs, uptimeMs }, `${root}/${name}`, envOf(name))
  const [well, idle] = [false, true].map((isRenewalIdle) => ({ isSupervised: true, isRenewalIdle }))
  t.strictSame(await jobs('alone', 1_000), { isSupervised: false, isRenewalIdle: false })
  t.strictSame([await jobs('failing', 1_000), await jobs('failing', hourMs)], [well, idle])
  t.strictSame([await jobs('renewed', hourMs), await jobs('renewed', hourMs, hourMs)], [well, idle])
  t.strictSame(await jobs('byHand', hourMs), well)
  t.equal(await containerJobs({ nowMs: 0, uptimeMs: 0 }, root, {}), undefined)
  t.equal(await alarmSetup(`${root}/alone`, envOf('alone')), false)
})
