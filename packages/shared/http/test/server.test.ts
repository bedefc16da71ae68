import type { ServerResponse } from 'node:http'
import t from 'tap'
import { listen } from '../src/server.ts'

await t.test('a gateway that stops answers what it was asked, and ends streams', async (t) => {
  const asked = new Map<string, ServerResponse>()
  let bothCame = () => {}
  const both = new Promise<void>((resolve) => {
    bothCame = resolve
  })
  const listening = await listen('127.0.0.1:0', undefined, ({ url = '' }, response) => {
    if (url === '/events') response.write('first')
    asked.set(url, response)
    if (asked.size === 2) bothCame()
  })
  const url = `http://127.0.0.1:${listening.port}`
  const number = fetch(`${url}/number`).then((answer) => answer.text())
  const events = fetch(`${url}/events`).then((answer) => answer.text())
  events.catch(() => {})
  await both
  const closed = listening.close()
  asked.get('/number')!.end('000042')
  t.equal(await number, '000042')
  await closed
  await t.rejects(events)
  await t.rejects(fetch(url), 'nothing new is taken')
})
