// Needs: cluster
import { randomUUID } from 'node:crypto'
import { cpSync, rmSync } from 'node:fs'
import { lastMarkOf, systemClock } from '@tranca/client/internal'
import t from 'tap'
import { openGateway } from '../src/index.ts'
import { startPlace } from './kit.ts'

await t.test('the mark of a program reveals that member and gateway were set back together', async (t) => {
  const place = await startPlace(t)
  const post = (url: string, body: object, headers: object = {}) =>
    fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': randomUUID(), ...headers },
      body: JSON.stringify(body),
    })
  const opened = await post(`${place.gateway.url}/v1/sessions`, { namespace: 'erp', client: 'app' })
  const { session } = (await opened.json()) as { session: string }
  const lock = (url: string, name: string, mark: string) =>
    post(`${url}/v1/locks`, { names: [name] }, { 'tranca-session': session, 'tranca-mark': mark })
  const [data, copy] = [`${t.testdirName}/n1`, `${t.testdirName}/copy`]
  await place.stop()
  cpSync(data, copy, { recursive: true })
  await place.start()
  const granted = await lock(place.gateway.url, 'a', 'not a mark')
  t.equal(granted.status, 200, 'a damaged mark changes nothing')

  await place.gateway.close()
  await place.stop()
  lastMarkOf(systemClock, [place.address]).bytes = undefined
  rmSync(data, { recursive: true })
  cpSync(copy, data, { recursive: true })
  await place.start()
  const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: [place.address] } })
  t.teardown(() => gateway.close())
  t.equal((await lock(gateway.url, 'b', granted.headers.get('tranca-mark')!)).status, 410)
})
