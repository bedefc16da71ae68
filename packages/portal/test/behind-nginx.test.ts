// Needs: vendor, nginx
import { ask, nginxBlockOf, startNginx } from '@tranca/http/testing'
import { freePorts } from '@tranca/tool/free-ports'
import t from 'tap'
import { termFileMax } from '../src/contracts/requests.ts'
import { codeAt, startServer, stepAt } from '../src/index.ts'
import { openHands, password, secret } from './kit/service.ts'

t.setTimeout(800_000)

const hands = await openHands()
t.teardown(() => hands.close())
const email = 'renata@vendor.example'
await hands.person(email, { desk: 'supervisor' })

const printed = nginxBlockOf('vendor-service.md')
t.equal(nginxBlockOf('pt-BR/servico-do-fornecedor.md'), printed, 'both languages print the same block')
const blocks = {
  'the block of the manual': printed,
  'a proxy that sends its own Host': printed.replaceAll(/proxy_set_header .*/g, ''),
}

for (const [name, block] of Object.entries(blocks)) {
  await t.test(`pages work behind ${name}`, async (t) => {
    const [port] = await freePorts(1)
    const settings = { ...hands.service.settings, url: `https://localhost:${port}` }
    const server = await startServer({ ...hands.service, settings }, { listen: '127.0.0.1:0' })
    t.teardown(() => server.close())
    const { url, ca } = await startNginx(t, block, port!, server.url)
    const post = (path: string, body: object, more: object = {}) => {
      const headers = { origin: url, 'content-type': 'application/json', ...more }
      return ask(`${url}/v1/portal/${path}`, { method: 'POST', ca, headers, body: JSON.stringify(body) })
    }
    t.equal((await ask(url, { ca })).headers.location, '/portal/')
    t.match((await ask(`${url}/portal/`, { ca })).body, /<script/)

    // A code works once.
    hands.nowMs += 60_000
    const question = { email, password, code: codeAt(secret, stepAt(hands.nowMs)) }
    t.equal((await post('signIn', question, { origin: 'https://localhost:1' })).status, 403)
    const { status, headers, body } = await post('signIn', question)
    t.equal(status, 200)
    t.match(headers['set-cookie']![0], /^__Host-.*; Secure/)
    const page = { cookie: headers['set-cookie']![0]!.split(';')[0], 'tranca-page': JSON.parse(body).page }
    const large = await post('sendTerm', { file: 'x'.repeat(termFileMax) }, page)
    t.equal(
      large.headers['content-type'],
      'application/problem+json',
      'the largest upload reaches the portal',
    )
    t.equal((await post('signOut', {}, page)).status, 200)
  })
}
