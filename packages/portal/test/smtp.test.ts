// Needs: vendor, exim
// The portal's e-mails go through Exim, Debian's default mail server. It keeps them in its queue, and delivers nothing.
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '@tranca/tool/free-ports'
import { until } from '@tranca/tool/until'
import t from 'tap'
import { postOf } from '../src/portal.ts'
import { sendMails } from '../src/rounds/mails.ts'
import { customer, openHands, password } from './kit/service.ts'

const exim = '/usr/sbin/exim4'
const folder = mkdtempSync(join(tmpdir(), 'tranca-exim-'))
// If root runs the tests, Exim writes its queue as another user.
chmodSync(folder, 0o1777)
const port = (await freePorts(1))[0]!
const config = join(folder, 'exim.conf')
writeFileSync(join(folder, 'password'), 'relay secret\n', { mode: 0o600 })
// Without a certificate of its own, Exim offers STARTTLS with a self-signed one, as it does after its installation.
writeFileSync(
  config,
  `primary_hostname = mail.vendor.example
local_interfaces = 127.0.0.1.${port}
spool_directory = ${folder}/spool
log_file_path = ${folder}/%slog
pid_file_path = ${folder}/exim.pid
keep_environment =
queue_only
acl_smtp_rcpt = recipient
begin acl
recipient:
  deny local_parts = nobody
       message = no such mailbox
  accept authenticated = *
begin authenticators
plain:
  driver = plaintext
  public_name = PLAIN
  server_prompts = :
  server_condition = \${if and {{eq{$auth2}{portal}}{eq{$auth3}{relay secret}}}}
`,
  { mode: 0o644 },
)
const server = spawn(exim, ['-C', config, '-bdf'], { stdio: 'ignore' })
const hands = await openHands()
t.teardown(async () => {
  if (server.kill('SIGTERM')) await once(server, 'exit')
  await hands.close()
  rmSync(folder, { recursive: true, force: true })
})
await until('Exim listens', async () => {
  const socket = connect(port, '127.0.0.1')
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy())
})

const ask = (...args: string[]) => execFileSync(exim, ['-C', config, ...args], { encoding: 'utf8' })
const queue = () => [...ask('-bp').matchAll(/ (\w+-\w+-\w+) </g)].map(([, id]) => ask('-Mvc', id!))
const mail = {
  server: `smtp://127.0.0.1:${port}`,
  from: 'Licenses <licenses@vendor.example>',
  user: 'portal',
}
const post = postOf({ ...mail, passwordFile: join(folder, 'password') })
const ana = await customer(hands, 'acme')
const stateOf = (recipient: string) =>
  hands.service.store.db
    .selectFrom('mails')
    .select(['state', 'error'])
    .where('recipient', '=', recipient)
    .executeTakeFirstOrThrow()

await t.test('an invitation arrives after a failed sign-in at the server, and its link works', async (t) => {
  const email = 'joao@acme.example'
  await ana.do('invite', { email, name: 'João', role: 'reader' })
  writeFileSync(join(folder, 'wrong'), 'wrong secret', { mode: 0o600 })
  await sendMails(hands.service, postOf({ ...mail, passwordFile: join(folder, 'wrong') }))
  t.match(await stateOf(email), { state: /^waiting$/, error: /535/ })
  hands.nowMs += 60_000
  await sendMails(hands.service, post)
  t.strictSame(await stateOf(email), { state: 'sent', error: '' })
  const [letter = '', ...others] = queue()
  t.equal(others.length, 0)
  t.match(letter, /with esmtpsa/, 'encrypted, and signed in')
  t.match(letter, /^To: joao@acme\.example$/m)
  const text = decodeURIComponent(
    letter.slice(letter.indexOf('\n\n')).replaceAll('=\n', '').replaceAll('=', '%'),
  )
  t.match(text, 'Olá, João.')
  t.strictSame(await ana.do('setPassword', { token: /token=(\S+)/.exec(text)![1]!, password }), { email })
})

await t.test('an address that the server refuses holds up no other e-mail', async (t) => {
  for (const name of ['nobody', 'bia'])
    await ana.do('invite', { email: `${name}@acme.example`, name, role: 'reader' })
  await sendMails(hands.service, post)
  t.match(await stateOf('nobody@acme.example'), { state: /^waiting$/, error: /550 no such mailbox/ })
  t.equal((await stateOf('bia@acme.example')).state, 'sent')
  t.equal(queue().length, 2)
})
