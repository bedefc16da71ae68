// One web server of the example shop. README.md in this folder shows how to start and call it.
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Connector, isTrancaError } from '@tranca/client'
import pg from 'pg'
import { Notes } from './notes.ts'
import { Refusal, Shop } from './shop.ts'

const pool = new pg.Pool()
pool.on('error', (error) => console.warn(error.message))
const { TRANCA_CA: caFile, TRANCA_CERT: certFile, TRANCA_KEY: keyFile } = process.env
const tranca = new Connector({
  addresses: process.env.TRANCA_ADDRESSES ?? '127.0.0.1:5555,127.0.0.1:5556,127.0.0.1:5557',
  namespace: 'production',
  ...(caFile && { tls: { caFile, certFile, keyFile } }),
})
tranca.on('lost', (error) => console.warn(error.message))
const shop = new Shop(tranca, pool, await tranca.numbers(pool))
const notes = new Notes(tranca, pool)

/** Runs the action that a request names, and returns the text of the response. */
async function route(request: IncomingMessage): Promise<string> {
  const { pathname, searchParams } = new URL(request.url!, 'http://localhost')
  const token = request.headers.authorization?.replace(/^Bearer /, '') ?? ''
  const parameter = (name: string, pattern: RegExp): string => {
    const value = searchParams.get(name) ?? ''
    if (!pattern.test(value)) throw new Refusal(400, `${name}: ${JSON.stringify(value)}, expected ${pattern}`)
    return value
  }
  const id = (name: string) => Number(parameter(name, /^\d{1,9}$/))

  switch (`${request.method} ${pathname}`) {
    case 'POST /sign-in':
      return shop.signIn(parameter('user', /^[a-z0-9]{1,40}$/))
    case 'POST /order':
      return String(await shop.order(await shop.authenticate(token), id('product')))
    case 'POST /invoice':
      return shop.invoice(await shop.authenticate(token), id('order'))
    case 'POST /edit':
      return notes.open(await shop.authenticate(token), id('order'))
    case 'POST /take-over':
      return notes.takeOver(await shop.authenticate(token), id('order'))
    case 'POST /save': {
      const user = await shop.authenticate(token)
      await notes.save(user, id('order'), parameter('token', /^\d{1,15}$/), parameter('note', /^.{1,200}$/))
      return 'Saved.'
    }
    case 'POST /close':
      await notes.close(await shop.authenticate(token), id('order'))
      return 'Closed.'
    case 'POST /sign-out':
      await shop.signOut(token)
      return 'Goodbye.'
    default:
      throw new Refusal(
        404,
        'Expected a POST to /sign-in, /order, /invoice, /edit, /take-over, /save, /close or /sign-out.',
      )
  }
}

/** Returns the response for a request that failed, and logs an unexpected error. */
function refusalOf(error: unknown): Refusal {
  if (error instanceof Refusal) return error
  if (isTrancaError(error, 'unreachable', 'sessionLost')) return new Refusal(503, 'Please try again later.')
  console.error(error)
  return new Refusal(500, isTrancaError(error) ? `Internal error: ${error.code}.` : 'Internal error.')
}

const server = createServer((request, response) => {
  const send = (status: number, text: string) =>
    response.writeHead(status, { 'content-type': 'text/plain' }).end(`${text}\n`)
  route(request).then(
    (text) => send(200, text),
    (error) => {
      const { status, message } = refusalOf(error)
      send(status, message)
    },
  )
})
const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')])
await once(server.listen(Number(process.env.PORT ?? 3000), '127.0.0.1'), 'listening')
console.log(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)

await stopped
// Running requests must finish before the connector closes, because closing it releases their locks.
await once(server.close(), 'close')
await tranca.close()
await pool.end()
