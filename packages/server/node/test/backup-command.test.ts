import { setImmediate } from 'node:timers/promises'
import { MemoryDisk } from '@tranca/storage'
import type { CommandFailure } from '@tranca/tool/internal/user-command'
import { pino } from 'pino'
import t from 'tap'
import { backupCommandWords } from '../src/config/backup-command.ts'
import { parseConfig } from '../src/config/load.ts'
import { fieldsForRestart } from '../src/config/reload.ts'
import { limits } from '../src/limits.ts'
import type { BackupFile } from '../src/recovery/backup-schedule.ts'
import { BackupSender } from '../src/recovery/backup-sender.ts'
import { VirtualClock } from './virtual-clock.ts'

const minuteMs = 60_000
const settings = { command: 'copy --key SECRET %p', commandMinutes: 60 }

function configWith(backup: object) {
  const members = [{ id: 1, name: 'n1', peer: '127.0.0.1:5655', client: '127.0.0.1:5555' }]
  return parseConfig(JSON.stringify({ cluster: 'erp', id: 1, data: 'data', members, backup }), 'node.yml')
}

t.test('the path replaces whole words, and stays one word', async (t) => {
  const path = `/a b/'$(c)' %p $&.tranca`
  for (const [line, words] of [
    ['rclone copy %p store:erp', ['rclone', 'copy', path, 'store:erp']],
    [`"C:\\Program Files\\x.exe"  "%p" '\\\\host\\c$'`, ['C:\\Program Files\\x.exe', path, '\\\\host\\c$']],
    [`sh -c 'gpg < "$1" | put %p' sh %p`, ['sh', '-c', 'gpg < "$1" | put %p', 'sh', path]],
    [`put --to="a;b"c '' %p host:~/a%20b`, ['put', '--to=a;bc', '', path, 'host:~/a%20b']],
  ] as const)
    t.strictSame(backupCommandWords(configWith({ command: line }).backup.command!, path), words)
})

t.test('a command that would not do what it seems to say is refused, and not shown', async (t) => {
  for (const [command, expected] of [
    ['', /separate word %p/],
    ['put SECRET', /separate word %p/],
    ['%p SECRET', /separate word %p/],
    [`sh -c 'put %p SECRET'`, /separate word %p/],
    ['cp %p /SECRET/%f', /no %f/],
    ['put %p "SECRET', /closing quote/],
    ['put %p && echo SECRET', /No shell/],
    ['put %p "SECRET/$(date)"', /No shell/],
    ['put %p ~/SECRET', /No shell/],
    ['KEY=SECRET put %p', /No shell/],
    [['put', '%p', 'SECRET'], /text/],
  ] as const) {
    const { message } = t.throws(() => configWith({ command })) as Error
    t.match(message, /backup\.command/)
    t.match(message, expected)
    t.notMatch(message, /SECRET/)
  }
})

t.test('a reload is enough for the command, but not for the other settings of backups', async (t) => {
  t.strictSame(fieldsForRestart(configWith({}), configWith({ ...settings, commandMinutes: 5 })), [])
  t.strictSame(fieldsForRestart(configWith({}), configWith({ keep: 3 })), ['backup'])
})

/** A member's disk and clock, which outlast its senders, and a command whose runs the test ends. */
function machine() {
  const [disk, clock] = [new MemoryDisk(), new VirtualClock()]
  disk.plant('backups/other', Buffer.from(''))
  const files: BackupFile[] = []
  const runs: string[] = []
  const log: string[] = []
  let end: ((failure?: CommandFailure) => void) | undefined
  const settle = async () => {
    for (let turn = 0; turn < 20; turn++) await setImmediate()
  }
  return {
    clock,
    disk,
    files,
    log,
    /** Returns the backups with which the command was started since the last call. */
    async started(afterMs = 0) {
      await settle()
      clock.advance(afterMs)
      await settle()
      return runs.splice(0)
    },
    write: (name: string, writtenMs = clock.wallMs()) => files.unshift({ name, path: name, writtenMs }),
    succeed: () => end!(),
    fail: () => end!({ cause: 'exit', code: '3', errors: 'SECRET' }),
    start(command = settings.command) {
      const sender = new BackupSender({
        settings: { ...settings, command },
        recordFile: 'backups/sent.json',
        backups: { files: async () => [...files], isReadable: async (name) => name !== 'damaged' },
        run: (words, { signal }) =>
          new Promise((resolve) => {
            runs.push(words.at(-1)!)
            end = resolve
            signal.addEventListener('abort', () => resolve({ cause: 'aborted', code: '', errors: '' }))
          }),
        disk,
        clock,
        logger: pino({}, { write: (line) => void log.push(line) }),
      })
      sender.wake()
      return sender
    },
  }
}

t.test('each readable backup is sent once, one at a time, and the newest first', async (t) => {
  const { clock, start, started, succeed, write } = machine()
  for (const [at, name] of ['a', 'damaged', 'b'].entries()) write(name, at)
  const sender = start()
  t.strictSame(await started(), ['b'])
  t.strictSame(sender.report, { minutes: 60 })
  write('c')
  const last = { writtenMs: clock.wallMs(), sentMs: clock.wallMs() }
  sender.wake()
  t.strictSame(await started(), [])
  succeed()
  t.strictSame(await started(), ['c'])
  succeed()
  t.strictSame(await started(minuteMs), ['a'])
  succeed()
  t.strictSame(await started(600 * minuteMs), [])
  t.strictSame(sender.report, { minutes: 60, last }, 'an old backup that is sent late is not the last one')
  sender.stop()
  const next = start()
  t.strictSame(await started(), [], 'a restart sends nothing again')
  t.strictSame(next.report, { minutes: 60, last })
})

t.test('a failure is repeated at growing intervals, and at once after a restart or a reload', async (t) => {
  const { fail, log, start, started, succeed, write } = machine()
  write('a')
  const sender = start()
  t.strictSame(await started(), ['a'])
  for (const minutes of [1, 2, 4, 8, 10, 10]) {
    fail()
    t.strictSame([await started(minutes * minuteMs - 1), await started(1)], [[], ['a']])
  }
  t.strictSame(sender.report, { minutes: 60, failure: { cause: 'exit', code: '3' } })
  sender.stop()
  t.strictSame(await started(limits.backupRetryMs), [])
  const next = start()
  t.strictSame(await started(), ['a'])
  fail()
  await started()
  next.configure(settings)
  t.strictSame(await started(), ['a'])
  succeed()
  t.strictSame(await started(limits.backupRetryMs), [])
  t.strictSame(Object.keys(next.report!), ['minutes', 'last'])
  t.match(log.join(), /backup\.command has failed/)
  t.notMatch(log.join(), /SECRET/)
})

t.test('a command that hangs is ended at its time limit, and repeated', async (t) => {
  const { start, started, write } = machine()
  write('a')
  const sender = start()
  await started(60 * minuteMs - 1)
  t.equal(sender.report?.failure, undefined)
  await started(1)
  t.equal(sender.report?.failure?.cause, 'time')
  t.strictSame(await started(minuteMs), ['a'])
})

t.test('another command inherits neither the successes nor the failures of the last one', async (t) => {
  const { disk, start, started, succeed, write } = machine()
  write('a')
  const sender = start()
  await started()
  succeed()
  await started()
  sender.configure({ ...settings, command: 'second %p' })
  t.strictSame(await started(), ['a'])
  sender.configure({ ...settings, command: 'third %p' })
  t.strictSame([await started(), sender.report], [['a'], { minutes: 60 }])
  sender.configure({ commandMinutes: 60 })
  t.strictSame([await started(limits.backupRetryMs), sender.report], [[], undefined])
  start('fourth %p').stop()
  start('fourth %p')
  t.strictSame(await started(), ['a'], 'after a restart')
  disk.plant('backups/sent.json', Buffer.from('{"comm'))
  start()
  t.strictSame(await started(), ['a'], 'a damaged record')
})

t.test('the last sent backup is known after its deletion, and a wrong date does not count', async (t) => {
  const { clock, fail, files, start, started, succeed, write } = machine()
  write('a', 5)
  write('future', clock.wallMs() + 1_000 * minuteMs)
  const sender = start()
  for (const name of ['future', 'a']) {
    t.strictSame(await started(), [name])
    succeed()
  }
  await started()
  sender.stop()
  files.length = 0
  write('b')
  const next = start()
  await started()
  fail()
  await started()
  t.equal(next.report?.last?.writtenMs, 5)
})
