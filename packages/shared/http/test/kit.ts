import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, type RequestOptions, request as sendPlain } from 'node:http'
import { request as sendSecure } from 'node:https'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { Test } from 'tap'

/** A folder beside that of `t.testdir`, which empties its own at each call. */
export function temporaryFolder(t: Test): string {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-http-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** The files of a self-signed certificate. */
export function makeCertificate(
  t: Test,
  names = 'DNS:localhost,IP:127.0.0.1',
): { cert: string; key: string } {
  const folder = temporaryFolder(t)
  const [cert, key] = [join(folder, 'cert.pem'), join(folder, 'key.pem')]
  const make = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test'.split(' ')
  execFileSync('openssl', [...make, '-addext', `subjectAltName=${names}`, '-keyout', key, '-out', cert], {
    stdio: 'ignore',
  })
  return { cert, key }
}

/** The nginx block that a page of the manual prints. */
export function nginxBlockOf(page: string): string {
  const manual = readFileSync(new URL(`../../../../../docs/${page}`, import.meta.url), 'utf8')
  return /```nginx\n(.*?)```/s.exec(manual)![1]!
}

/**
 * Runs nginx with this block until the test ends. Only port, certificate and the address of the service are replaced.
 *
 * @returns its address, and the file of its certificate
 */
export async function startNginx(
  t: Test,
  block: string,
  port: number,
  service: string,
): Promise<{ url: string; ca: string }> {
  let stop = async () => {}
  const { cert, key } = makeCertificate(t)
  const folder = temporaryFolder(t)
  t.teardown(() => stop())
  const server = block
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replace(/ssl_certificate \S+;/, `ssl_certificate ${cert};`)
    .replace(/ssl_certificate_key \S+;/, `ssl_certificate_key ${key};`)
    .replace(/proxy_pass \S+;/, `proxy_pass ${service};`)
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (kind) => `${kind}_temp_path ${kind};`,
  )
  const main = `daemon off; user ${userInfo().username}; pid nginx.pid; error_log stderr notice; events {}`
  writeFileSync(
    join(folder, 'nginx.conf'),
    `${main}\nhttp { access_log off; ${paths.join(' ')}\n${server}}\n`,
  )
  const env = { PATH: `${process.env.PATH}:/usr/sbin` }
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr'], { env })
  const ended = once(nginx, 'close')
  let log = ''
  await new Promise<void>((resolve, reject) => {
    nginx.stderr.on('data', (line) => {
      log += line
      if (log.includes('start worker process')) resolve()
    })
    ended.then(() => reject(new Error(`nginx has ended: ${log}`)), reject)
  })
  stop = async () => {
    nginx.kill()
    await ended
  }
  return { url: `https://localhost:${port}`, ca: cert }
}

type Question = RequestOptions & { readonly ca?: string; readonly body?: string }

/** Sends one request with exactly these headers, and resolves when the answer begins. `ca` is a file. */
export async function begin(url: string, { ca, body, ...options }: Question = {}): Promise<IncomingMessage> {
  const common = { agent: false, family: 4, ...options }
  const sent =
    ca === undefined ? sendPlain(url, common) : sendSecure(url, { ...common, ca: readFileSync(ca) })
  const [answer] = await once(sent.end(body), 'response')
  return answer as IncomingMessage
}

/** The same, with the whole answer. */
export async function ask(url: string, question?: Question) {
  const answer = await begin(url, question)
  return { status: answer.statusCode, headers: answer.headers, body: await text(answer) }
}
