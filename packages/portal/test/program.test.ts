// Needs: vendor
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { chmodSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { SMTPServer } from 'smtp-server'
import t from 'tap'
import { codeAt, stepAt } from '../src/people/second-factor.ts'
import { Browser, password } from './kit/service.ts'

const bin = (path: string) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))
const portal = bin('portal/bin/tranca-portal.js')
const vendor = bin('vendor/bin/tranca-vendor.js')

t.test('the service, as the vendor starts it, also after a kill', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-service-'))
  // If root runs the tests, PostgreSQL runs as another user.
  chmodSync(folder, 0o711)
  const children = new Set<ChildProcess>()
  let received = (_text: string): void => undefined
  const letter = new Promise<string>((resolve) => {
    received = resolve
  })
  const smtp = new SMTPServer({
    authOptional: true,
    disabledCommands: ['STARTTLS'],
    onData(stream, _session, done) {
      let text = ''
      stream.on('data', (part: Buffer) => (text += part))
      stream.on('end', () => {
        received(text)
        done()
      })
    },
  })
  await new Promise<void>((resolve) => smtp.listen(0, '127.0.0.1', resolve))
  t.teardown(async () => {
    for (const child of children) child.kill('SIGKILL')
    await new Promise<void>((resolve) => smtp.close(resolve))
    rmSync(folder, { recursive: true, force: true })
  })
  /** Resolves with the first line of its output. */
  const start = async (args: readonly string[]): Promise<{ child: ChildProcess; line: string }> => {
    const child = spawn(process.execPath, args, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] })
    children.add(child)
    let errors = ''
    child.stderr.on('data', (text: Buffer) => (errors += text))
    const line = await new Promise<string>((resolve, reject) => {
      child.stdout.once('data', (text: Buffer) => resolve(String(text).trim()))
      child.once('exit', (code) => reject(new Error(`${args.join(' ')} ended with ${code}: ${errors}`)))
    })
    return { child, line }
  }
  const run = (args: readonly string[]) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' })
    return { status, stdout: stdout.trim(), stderr }
  }

  const mail = `{ server: "smtp://127.0.0.1:${(smtp.server.address() as AddressInfo).port}", from: licenses@vendor.example }`
  const lines = [
    'listen: 127.0.0.1:0',
    'url: http://localhost',
    'vendor: Example ERP',
    "phone: '4003-0000'",
    'store: var/lib/store',
    'signing: sign.sock',
    `mail: ${mail}`,
    'backup: { folder: backups }',
  ]
  writeFileSync(join(folder, 'portal.yml'), lines.join('\n'))
  t.equal(run([vendor, 'keypair', '--out', 'keys']).status, 0)
  const key = ['--private-key', 'keys/vendor-private.pem']
  await start([vendor, 'sign-agent', ...key, '--socket', 'sign.sock', '--marks', 'keys/signed.log'])

  const made = run([portal, 'supervisor', 'renata@vendor.example', 'Renata Prado'])
  t.equal(made.status, 0, made.stderr)
  const modes = ['var', 'var/lib', 'var/lib/store'].map((path) => statSync(join(folder, path)).mode & 0o777)
  t.strictSame(modes, [0o755, 0o755, 0o700], 'PostgreSQL can reach its folder')
  const token = new URL(made.stdout).searchParams.get('token')!

  let { child, line } = await start([portal, 'serve'])
  let browser = new Browser(line)
  const email = 'renata@vendor.example'
  await browser.do('setPassword', { token, password })
  await t.rejects(browser.do('setPassword', { token, password }), { code: 'unknown' }, 'a link works once')
  t.match(await browser.do('signIn', { email, password }), { desk: 'supervisor', secondFactor: 'needed' })
  await t.rejects(browser.ask('keys', {}), { code: 'secondFactorMissing' })
  const { secret, qr } = await browser.do('beginSecondFactor', {})
  t.match(qr, /^<svg/)
  await browser.do('confirmSecondFactor', { code: codeAt(secret, stepAt(Date.now())) })
  t.match(await browser.ask('keys', {}), { isUp: true, keys: [{ state: 'signs' }] })

  // The process is killed in the middle of its work: what was answered is there.
  for (let number = 0; number < 20; number++) {
    const companies = [{ taxId: `${number}`, name: `Company ${number}` }]
    await browser.do('createCustomer', { id: `C-${number}`, name: `Customer ${number}`, companies })
  }
  const companies = [{ taxId: 'last-1', name: 'Last' }]
  const last = browser.do('createCustomer', { id: 'C-last', name: 'Last', companies }).catch(() => undefined)
  child.kill('SIGKILL')
  await last
  ;({ child, line } = await start([portal, 'serve']))
  browser = browser.at(line)
  t.ok(((await browser.fetch('list/customers?size=100')) as { total: number }).total >= 20)
  t.match(await browser.ask('auditCheck', {}), { isWhole: true })

  t.match(run([portal, 'serve']), { status: 2, stderr: /process \d+ has it; stop the service first/ })
  // These commands work beside the service.
  t.equal(run([portal, 'backup', 'now.dump']).status, 0)
  t.equal(statSync(join(folder, 'now.dump')).mode & 0o777, 0o600)
  t.equal(run([portal, 'supervisor', email, 'Renata Prado', '--reset-second-factor']).status, 0)
  await t.rejects(browser.ask('me', {}), { code: 'unauthenticated' })
  t.equal((await browser.at(line).do('signIn', { email, password })).secondFactor, 'needed')
  const stopped = new Promise((resolve) => child.once('exit', resolve))
  // The letter of the invitation leaves within a second after the start.
  t.match(await letter, /To: renata@vendor\.example/)
  child.kill('SIGTERM')
  t.equal(await stopped, 0)

  t.match(readdirSync(join(folder, 'backups'))[0], /^store-.*\.dump$/)
  const restore = [portal, 'restore', 'now.dump']
  t.match(run(restore), { status: 2, stderr: /move the old one away first/ })
  renameSync(join(folder, 'var/lib/store'), join(folder, 'damaged'))
  t.match(run([portal, 'restore', 'portal.yml']), { status: 3, stderr: /not appear to be a valid archive/ })
  t.match(run(restore), {
    status: 0,
    stderr: /store is restored, with \d+ lines of audit\nStart the service/,
  })
  ;({ child, line } = await start([portal, 'serve']))
  await t.rejects(browser.at(line).ask('me', {}), { code: 'unauthenticated' }, 'the backup had this sign-in')
  const ended = new Promise((resolve) => child.once('exit', resolve))
  child.kill('SIGTERM')
  await ended
})
