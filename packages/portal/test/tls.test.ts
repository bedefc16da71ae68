// Needs: vendor, openssl
import { execFileSync } from 'node:child_process'
import { copyFileSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { certificateFiles } from '@tranca/http'
import t from 'tap'
import { startServer } from '../src/index.ts'
import type { Service } from '../src/service.ts'

t.test(
  'the portal speaks TLS, asks nobody for a certificate, and takes a new one without a restart',
  async (t) => {
    const folder = t.testdir({})
    const [cert, key] = [join(folder, 'cert.pem'), join(folder, 'key.pem')]
    const make = (name: string) => {
      const asked = [
        '-newkey',
        'ec',
        '-pkeyopt',
        'ec_paramgen_curve:P-256',
        '-nodes',
        '-days',
        '2',
        '-subj',
        `/CN=${name}`,
      ]
      execFileSync('openssl', ['req', '-x509', ...asked, '-keyout', key, '-out', cert], { stdio: 'ignore' })
    }
    make('first')
    const service = { settings: { url: 'https://localhost' }, now: Date.now, log: () => undefined }
    const said: string[] = []
    const credentials = certificateFiles({ cert, key }, (line) => said.push(line))
    const server = await startServer(service as unknown as Service, { listen: '127.0.0.1:0', credentials })
    t.teardown(() => server.close())
    const greet = () =>
      new Promise<{ name: string; version: string | null; answer: string }>((resolve, reject) => {
        const socket = connect({
          port: Number(new URL(server.url).port),
          host: '127.0.0.1',
          rejectUnauthorized: false,
        })
        let answer = ''
        socket.on('error', reject)
        socket.on('data', (text) => (answer += text))
        socket.on('secureConnect', () =>
          socket.write('GET /livez HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n'),
        )
        const name = () => String(socket.getPeerCertificate().subject?.CN)
        let seen = ''
        socket.on('secureConnect', () => (seen = name()))
        socket.on('end', () => resolve({ name: seen, version: socket.getProtocol(), answer }))
      })
    const first = await greet()
    t.match(first, { name: 'first', version: 'TLSv1.3', answer: /strict-transport-security/ })
    make('second')
    const touch = (seconds: number) => {
      const later = new Date(Date.now() + seconds * 1_000)
      utimesSync(cert, later, later)
    }
    touch(10)
    // The connection that notices the new file may still get the old one.
    await greet()
    t.equal((await greet()).name, 'second')

    // Whoever renews them copies the certificate first, or moves it away before the new one is there.
    copyFileSync(key, `${key}.old`)
    make('third')
    copyFileSync(`${key}.old`, key)
    touch(20)
    await greet()
    t.equal((await greet()).name, 'second', 'a certificate without its key is not taken')
    rmSync(cert)
    await greet()
    t.equal((await greet()).name, 'second', 'nor is one that is gone')
    t.match(said, [/stays in use/, /stays in use/])
    make('fourth')
    touch(30)
    await greet()
    t.equal((await greet()).name, 'fourth')
  },
)
