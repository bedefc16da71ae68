import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json, text } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { freePorts } from '@tranca/tool/free-ports'
import { SMTPServer } from 'smtp-server'
import type { Test } from 'tap'

// The real programs of the vendor and of a customer, started as their guides say, on loopback addresses.

const home = join(import.meta.dirname, '../../../../..')
const programs: Readonly<Record<string, string>> = {
  tranca: 'packages/cli/bin/tranca.js',
  'tranca-portal': 'packages/portal/bin/tranca-portal.js',
  'tranca-vendor': 'packages/vendor/bin/tranca-vendor.js',
}

/** A folder with a shell that knows the programs. At the end of the test its processes end, and it is deleted. */
class Machine {
  readonly folder = mkdtempSync(join(tmpdir(), 'tranca-walk-'))
  readonly #children: ChildProcess[] = []

  constructor(t: Test) {
    // If root runs the tests, PostgreSQL runs as another user.
    chmodSync(this.folder, 0o711)
    t.teardown(() => this.#end())
  }

  /** @returns what the command has printed */
  async run(command: string): Promise<string> {
    const env = {
      ...process.env,
      TRANCA_LANG: 'en',
      TRANCA_CONNECTION: join(this.folder, 'etc/connection.json'),
    }
    return (await promisify(execFile)('sh', ['-c', lineOf(command)], { cwd: this.folder, env })).stdout.trim()
  }

  /** Starts a service, and waits for its first line. */
  async start(command: string): Promise<void> {
    const child = spawn('sh', ['-c', `exec ${lineOf(command)}`], {
      cwd: this.folder,
      stdio: ['ignore', 'pipe', 'pipe'],
    })
    this.#children.push(child)
    const errors = text(child.stderr)
    await new Promise((resolve, reject) => {
      child.stdout.once('data', resolve)
      child.once('exit', async (code) => reject(new Error(`${command} ended with ${code}: ${await errors}`)))
    })
  }

  /** `tranca init --start` leaves its member in the background. */
  killMember(): void {
    const pidFile = join(this.folder, 'etc', 'node.pid')
    if (!existsSync(pidFile)) return
    process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGKILL')
    rmSync(pidFile)
  }

  async #end(): Promise<void> {
    for (const child of this.#children.toReversed()) {
      if (child.kill('SIGTERM')) await once(child, 'exit')
    }
    this.killMember()
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 })
  }
}

function lineOf(command: string): string {
  return command.replace(/^tranca[\w-]*/, (name) => `'${process.execPath}' '${join(home, programs[name]!)}'`)
}

export interface VendorSide {
  readonly url: string
  /** The first supervisor of the guide, and the link that the command has printed. */
  readonly supervisor: { readonly email: string; readonly link: string }
  /** The smallest example of a product catalog that the guide shows. */
  readonly catalog: string
  /** The link in the first e-mail to this address. */
  linkFor(email: string): Promise<string>
}

/** Runs the section "Start it" of the vendor's guide. Only addresses, the mail server and the root of paths are the test's. */
export async function startVendor(t: Test): Promise<VendorSide> {
  const machine = new Machine(t)
  const guide = readFileSync(join(home, 'docs/vendor-service.md'), 'utf8')
  const section = /^## Start it\n.*?(?=^##)/ms
    .exec(guide)![0]
    .replace(/(?<= )\/(?=etc|run|var)/g, `${machine.folder}/`)
  const mailbox = await openMailbox(t)
  const listen = `127.0.0.1:${(await freePorts(1))[0]!}`
  const url = `http://${listen}`
  const own = {
    listen,
    url,
    mail: `{ server: 'smtp://127.0.0.1:${mailbox.port}', from: licenses@vendor.example }`,
  }
  const settings = /^```yaml\n(.*?)^```/ms.exec(section)![1]!
  writeFileSync(
    join(machine.folder, 'portal.yml'),
    settings.replace(/^(listen|url|mail): .*$/gm, (_, name: keyof typeof own) => `${name}: ${own[name]}`),
  )
  let supervisor: VendorSide['supervisor'] | undefined
  for (const [command] of section.matchAll(/(?<=^\$ ).*?(?= &$| #|$)/gm)) {
    if (/ (sign-agent|serve)\b/.test(command)) await machine.start(command)
    else {
      const link = await machine.run(command)
      const email = / supervisor (\S+)/.exec(command)?.[1]
      if (email !== undefined) supervisor = { email, link }
    }
  }
  if (supervisor === undefined) throw new Error('the guide makes no supervisor')
  const catalog = /^## Publish your catalog\n.*?^```json\n(.*?)^```/ms.exec(guide)![1]!
  return { url, supervisor, catalog, linkFor: mailbox.linkFor }
}

async function openMailbox(t: Test): Promise<{ port: number; linkFor: VendorSide['linkFor'] }> {
  const letters = new Map<string, string>()
  const arrivals = new EventTarget()
  const smtp = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS'],
    async onData(stream, { envelope }, done) {
      const letter = await text(stream)
      const { address } = envelope.rcptTo[0]!
      if (!letters.has(address)) letters.set(address, letter)
      arrivals.dispatchEvent(new Event(address))
      done()
    },
  })
  await new Promise<void>((resolve) => smtp.listen(0, '127.0.0.1', resolve))
  t.teardown(() => new Promise<void>((resolve) => smtp.close(resolve)))
  return {
    port: (smtp.server.address() as AddressInfo).port,
    async linkFor(email) {
      if (!letters.has(email)) await once(arrivals, email, { signal: AbortSignal.timeout(120_000) })
      // Quoted-printable, as far as a link needs it.
      const plain = letters.get(email)!.replaceAll('=\r\n', '').replaceAll('=3D', '=')
      return /http:\S+token=\S+/.exec(plain)![0]
    },
  }
}

export interface CustomerSide {
  /** Of the gateway and its monitor. */
  readonly url: string
  readonly user: string
  /** The process and the configuration of the member. */
  member(): { readonly pid: string; readonly configuration: string }
  /** What an ERP server sends, with the certificate that `init` has written for it. */
  post(
    path: string,
    body: object,
    headers?: Readonly<Record<string, string>>,
  ): Promise<Record<string, unknown>>
  /** Adds lines to the configuration and files beside it, and restarts the member. @returns what `tranca key show` says then */
  restartWith(lines: string, files: Readonly<Record<string, string>>): Promise<string>
}

/** A new cluster of one member, with TLS, that knows nothing of a vendor. */
export async function startCustomer(t: Test, password: string): Promise<CustomerSide> {
  const machine = new Machine(t)
  const read = (name: string) => readFileSync(join(machine.folder, name), 'utf8')
  // `init` takes the usual ports, and Linux answers at all addresses of 127.0.0.0/8.
  const host = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.1`
  const url = `https://${host}:8443`
  mkdirSync(join(machine.folder, 'secrets'))
  writeFileSync(join(machine.folder, 'secrets/password'), password, { mode: 0o600 })
  const people = '--user ti --password-file secrets/password --client erp-1'
  await machine.run(
    `tranca init --start --cluster erp --members n1=${host} --id 1 ${people} --dir etc --data lib`,
  )
  const tls = { ca: read('erp-1/ca.crt'), cert: read('erp-1/erp-1.crt'), key: read('erp-1/erp-1.key') }
  return {
    url,
    user: 'ti',
    member: () => ({ pid: read('etc/node.pid'), configuration: read('etc/node.yml') }),
    async post(path, body, headers = {}) {
      const options = {
        ...tls,
        agent: false,
        method: 'POST',
        headers: { ...headers, 'content-type': 'application/json' },
      }
      const sent = request(`${url}/v1/${path}`, options).end(JSON.stringify(body))
      const [response] = (await once(sent, 'response')) as [IncomingMessage]
      return (await json(response)) as Record<string, unknown>
    },
    async restartWith(lines, files) {
      const all = { ...files, 'node.yml': `${read('etc/node.yml')}\n${lines}\n` }
      for (const [name, content] of Object.entries(all))
        writeFileSync(join(machine.folder, 'etc', name), content)
      // The connection ends with the process.
      const watching = connect(5555, host)
        .on('error', () => {})
        .resume()
      await once(watching, 'connect')
      const closed = new Promise((resolve) => watching.once('close', resolve))
      machine.killMember()
      await closed
      await machine.start('tranca node start --config etc/node.yml 2>&1')
      return machine.run('tranca key show --timeout 60s')
    },
  }
}
