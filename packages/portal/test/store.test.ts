// Needs: vendor, time
import { spawn, spawnSync } from 'node:child_process'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { open } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sql } from 'kysely'
import t from 'tap'
import { openStore } from '../src/index.ts'
import { findPrograms, runProgram } from '../src/store/programs.ts'
import { restoreStore } from '../src/store/store.ts'
import { customerCases } from './kit/customer-cases.ts'
import { copyFreshStore, openFreshStore } from './kit/fresh-store.ts'
import { openHands } from './kit/service.ts'

t.test('customers and desk', async (t) => {
  const hands = await openHands()
  t.teardown(() => hands.close())
  await customerCases(t, hands)
})

t.test('the server of a folder', async (t) => {
  const store = await openFreshStore()
  t.teardown(() => store.close())
  const folderOf = async (one: typeof store) => {
    const { rows } = await sql<{ data: string }>`select current_setting('data_directory') as data`.execute(
      one.db,
    )
    return join(rows[0]!.data, '..')
  }
  const place = await folderOf(store)
  const processOf = () => Number(readFileSync(join(place, 'data', 'postmaster.pid'), 'utf8').split('\n')[0])

  await t.test('listens only on its socket, for its own user, and waits for the disk', async (t) => {
    const setting = async (name: string) => {
      const { rows } = await sql<{ value: string }>`select current_setting(${name}) as value`.execute(
        store.db,
      )
      return rows[0]!.value
    }
    t.equal(await setting('listen_addresses'), '')
    t.equal(await setting('unix_socket_permissions'), '0700')
    t.equal(await setting('synchronous_commit'), 'on')
    t.equal(await setting('full_page_writes'), 'on')
  })

  await t.test('can be given as an address, too', async (t) => {
    const given = await openStore({
      place: `postgres://tranca@localhost/postgres?host=${encodeURIComponent(place)}`,
    })
    t.equal(await folderOf(given), place)
    t.equal(given.dump, undefined, 'a given server has backups of its own')
    await given.close()
  })

  await t.test('is started again when somebody kills it, also in the middle of a change', async (t) => {
    const change = store.change(async (tx) => {
      const broken = new Promise((resolve) => gone.once('close', resolve))
      const gone = connect(join(place, '.s.PGSQL.5432'))
      gone.on('error', () => undefined).once('connect', () => process.kill(processOf(), 'SIGKILL'))
      await broken
      await tx.selectFrom('audit').selectAll().execute()
    })
    await t.rejects(change)
    const works = async (): Promise<void> => {
      await store.db
        .selectFrom('audit')
        .selectAll()
        .execute()
        .catch(() => new Promise((resolve) => setTimeout(resolve, 50)).then(works))
    }
    await works()
    t.pass()
  })
})

t.test('what a kill leaves is no trouble for the next start', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-killed-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  await copyFreshStore(folder)
  const data = join(folder, 'data')
  const { uid, gid } = statSync(data)
  const who = process.getuid?.() === 0 ? { uid, gid } : {}
  const opened = async () => (await openStore({ place: folder })).close()

  const other = spawn('sleep', ['600'], { ...who, cwd: '/' })
  t.teardown(() => other.kill())
  const lines = [other.pid, data, 1, 5432, folder, '', '', 'ready']
  writeFileSync(join(data, 'postmaster.pid'), `${lines.join('\n')}\n`, { mode: 0o600 })
  await opened()
  t.equal(other.exitCode, null, 'another process that has the number now is left alone')

  const options = `-k "${folder}" -h ""`
  const start = ['start', '-D', data, '-w', '-l', '/dev/null', '-o', options]
  await runProgram(join(findPrograms()!, 'pg_ctl'), start, who)
  await opened()
  t.notOk(existsSync(join(data, 'postmaster.pid')), 'a server without its service is stopped')
})

t.test('a restore that was stopped in the middle leaves no empty store', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-half-'))
  // If root runs the tests, PostgreSQL runs as another user.
  chmodSync(folder, 0o711)
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  const [backup, place] = [join(folder, 'slow.dump'), join(folder, 'store')]
  spawnSync('mkfifo', [backup])
  const restored = restoreStore(place, backup)
  restored.catch(() => undefined)
  // Opens when the restore reads.
  const writer = await open(backup, 'w')
  await t.rejects(openStore({ place }), { message: /this one has other files/ })
  await writer.close()
  await t.rejects(restored, { code: 'STORE' })
  t.notOk(existsSync(place))
})

t.test('folders that are no place for a store', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'tranca-place-'))
  t.teardown(() => rmSync(folder, { recursive: true, force: true }))
  await t.rejects(openStore({ place: join(folder, 'x'.repeat(100)) }), {
    message: /a path of at most 93 bytes/,
  })
  writeFileSync(join(folder, 'photo.jpg'), '')
  await t.rejects(openStore({ place: folder }), { message: /this one has other files/ })
  renameSync(join(folder, 'photo.jpg'), join(folder, 'service.pid.draft'))
  mkdirSync(join(folder, 'data'))
  writeFileSync(join(folder, 'data', 'PG_VERSION'), '9\n')
  await t.rejects(openStore({ place: folder }), {
    message: /PostgreSQL 9, which made this store .*apt install/,
  })
})

t.test('without PostgreSQL, the service says what to install', async (t) => {
  t.match(findPrograms(), /./)
  t.equal(findPrograms('9'), undefined)
})
