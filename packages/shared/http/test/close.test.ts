// Needs: openssl
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import t from 'tap'
import { listen } from '../src/server.ts'
import { makeCertificate } from './kit.ts'

await t.test('a stop also ends a connection that has not finished its TLS handshake', async (t) => {
  const files = makeCertificate(t)
  const current = { version: 1, options: { cert: readFileSync(files.cert), key: readFileSync(files.key) } }
  const listening = await listen('127.0.0.1:0', { ...current, refresh: () => current }, () => {})
  const target = { host: '127.0.0.1', port: listening.port, ca: current.options.cert }
  const socket = connect(target).on('error', () => {})
  t.teardown(() => socket.destroy())
  await once(socket, 'connect')
  // The server accepts connections in their order, so it has the first one after this.
  const second = connectTls(target).on('error', () => {})
  await once(second, 'secureConnect')
  second.destroy()
  const closed = listening.close()
  const late = connectTls({ ...target, socket })
  await t.rejects(once(late, 'secureConnect'), 'it would hold the server for as long as it stays silent')
  late.destroy()
  await closed
})
