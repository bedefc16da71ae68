import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import t from 'tap'
import { probeHttp } from '../src/environment/http-probe.ts'
import { disabledUnits } from '../src/environment/systemd-units.ts'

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
