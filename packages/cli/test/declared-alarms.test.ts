// Tests how repeated runs of `tranca init --config` change alarm.yml. No process is started.
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { readSettings } from '../src/alarm/settings.ts'
import { Context } from '../src/context.ts'
import type { SetupOptions } from '../src/machine/options.ts'
import { planAlarms } from '../src/machine/setup/alarm-change.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'

const context = new Context(memoryIo(), new Texts('en'), {})
const first = { mail: 'a@example.com', smtp: 'smtp://relay', smtpNoTls: true, watcher: 'http://w/1' }

function member(t: Test, files: Record<string, string> = {}) {
  const folder = t.testdir(files)
  const file = join(folder, 'alarm.yml')
  return {
    folder,
    text: () => readFileSync(file, 'utf8'),
    settings: () => readSettings(file),
    edit: (before: string, after: string) =>
      writeFileSync(file, readFileSync(file, 'utf8').replace(before, after)),
    /** Applies the options to alarm.yml, and checks that a second run with the same options would write nothing. */
    async apply(options: SetupOptions) {
      const { applied, files } = await planAlarms(context, folder, options)
      for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
      t.strictSame((await planAlarms(context, folder, options)).files, {})
      return applied
    },
  }
}

t.test('an edit by hand stays until its option changes', async (t) => {
  const { apply, edit, settings, text } = member(t)
  t.strictSame(await apply(first), ['mail', 'watcher', 'smtp', 'smtpNoTls'])
  edit('http://w/1', 'http://w/hand # our watcher')
  edit('a@example.com', 'a@example.com\n    quiet: 22:00-07:00\n  - mail: hand@example.com')
  t.strictSame(await apply(first), [])
  t.strictSame(await apply({ ...first, mail: 'b@example.com', language: 'pt-BR' }), ['language', 'mail'])
  t.match(settings(), {
    language: 'pt-BR',
    watcher: 'http://w/hand',
    targets: {
      length: 2,
      0: { mail: 'b@example.com', quiet: '22:00-07:00' },
      1: { mail: 'hand@example.com' },
    },
  })
  t.match(text(), '# our watcher')
  await apply({ ...first, mail: 'c@example.com,d@example.com', watcher: 'http://w/2' })
  t.equal(settings().watcher, 'http://w/2')
  t.strictSame(
    settings().targets.map(({ mail }) => mail),
    ['hand@example.com', 'c@example.com', 'd@example.com'],
  )
})

t.test('an option that is left out stays, unless it belongs to a mail server that is replaced', async (t) => {
  const { apply, folder, settings } = member(t, { password: 'first password' })
  await apply({ ...first, webhook: 'https://chat/1', webhookFormat: 'teams' })
  t.strictSame(await apply({}), [])
  const login = { smtp: 'smtps://mail', smtpUser: 'ti', smtpPasswordFile: join(folder, 'password') }
  await apply({ mail: first.mail, ...login, webhook: 'https://chat/2' })
  t.strictSame(settings().smtp, { url: 'smtps://mail', user: 'ti', password: 'first password', tls: true })
  t.strictSame(settings().targets[1], { webhook: 'https://chat/2', format: 'teams', from: 'warn' })
  t.equal(settings().watcher, first.watcher)
  await apply(first)
  t.strictSame(settings().smtp, { url: first.smtp, tls: false })
  await t.rejects(apply({ ...first, mail: 'nobody' }), /mail/)
})

t.test('a login, an address, a format and a relay without TLS stay when they are left out', async (t) => {
  const { apply, folder, settings } = member(t, { password: 'first password', next: 'next password' })
  const less = { mail: 'a@example.com', smtp: 'smtp://relay', webhook: 'https://chat/1' }
  const login = { smtpUser: 'ti', smtpPasswordFile: join(folder, 'password') }
  await apply({ ...less, mail: 'a@example.com,b@example.com', smtpNoTls: true, webhookFormat: 'teams' })
  const plain = settings()
  t.strictSame([await apply(less), settings()], [[], plain])
  await apply({ ...less, smtpNoTls: false })
  t.equal(settings().smtp?.tls, true)
  await apply({ ...less, smtpNoTls: true })
  await apply({ ...less, ...login })
  const smtp = { url: less.smtp, user: 'ti', password: 'first password', tls: true }
  t.strictSame(settings().smtp, smtp, 'a new login turns TLS on')
  t.strictSame([await apply(less), settings()], [[], { ...plain, smtp }])
  await apply({ ...less, smtpPasswordFile: join(folder, 'next') })
  t.strictSame(settings().smtp, { ...smtp, password: 'next password' })
})

t.test('a login never goes to another mail server than the one it was given for', async (t) => {
  const { apply, edit, folder, settings } = member(t, { password: 'first password', next: 'next password' })
  const { mail } = first
  const login = { mail, smtpUser: 'ti', smtpPasswordFile: join(folder, 'password') }
  await apply({ ...login, smtp: 'smtps://one' })
  await t.rejects(apply({ mail, smtp: 'smtps://other', smtpUser: 'ti' }), /password/)
  edit('first password', 'password by hand')
  await apply({ ...login, smtp: 'smtps://two' })
  t.match(settings().smtp, { url: 'smtps://two', password: 'first password' })
  edit('smtps://two', 'smtps://hand')
  await apply({ ...login, smtp: 'smtps://two', smtpPasswordFile: join(folder, 'next') })
  t.match(settings().smtp, { url: 'smtps://hand', password: 'first password' })
  edit('user: ti', 'user: hand')
  await apply({ mail, smtp: 'smtps://three' })
  t.strictSame(settings().smtp, { url: 'smtps://three', tls: true })
})

t.test('in a file without a record, nothing is overwritten', async (t) => {
  const { apply, folder, settings } = member(t, { 'alarm.yml': 'watcher: http://w/old' })
  t.match(await planAlarms(context, folder, first), { undecided: ['watcher'] })
  t.strictSame(await apply({ ...first, watcher: 'http://w/old' }), ['mail', 'smtp', 'smtpNoTls'])
  t.strictSame(await apply(first), ['watcher'])
  t.match(settings(), { watcher: first.watcher, targets: [{ mail: first.mail }] })
})
