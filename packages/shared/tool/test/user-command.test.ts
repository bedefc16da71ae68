// May skip: the commands need a POSIX shell
import { once } from 'node:events'
import { createReadStream, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { runUserCommand } from '../src/user-command.ts'

const posix = { skip: process.platform === 'win32' && 'the commands need a POSIX shell' }
const signal = new AbortController().signal

t.test('arguments stay text, and the socket of systemd is not inherited', posix, async (t) => {
  const file = join(t.testdir(), `a b'; $(false) "c`)
  process.env.NOTIFY_SOCKET = join(t.testdirName, 'notify')
  const words = ['sh', '-c', '{ cat; echo "[$NOTIFY_SOCKET]"; } > "$1"', 'sh', file]
  t.equal(await runUserCommand(words, { signal, input: 'hello', isBackground: true }), undefined)
  t.equal(readFileSync(file, 'utf8'), 'hello[]\n')
})

t.test('a failure has its cause, and the output only on request', posix, async (t) => {
  const loud = ['sh', '-c', 'echo secret; echo secret >&2; exit 3']
  t.strictSame(await runUserCommand(loud, { signal }), { cause: 'exit', code: '3', errors: '' })
  t.equal((await runUserCommand(loud, { signal, keepsErrors: true }))?.errors, 'secret')
  t.equal((await runUserCommand(['sh', '-c', 'kill -9 $$'], { signal }))?.code, 'SIGKILL')
  t.strictSame(await runUserCommand(['/none/such'], { signal }), {
    cause: 'start',
    code: 'ENOENT',
    errors: '',
  })
  t.equal((await runUserCommand([t.testdir()], { signal }))?.code, 'EACCES')
  t.equal((await runUserCommand([''], { signal }))?.cause, 'start')
  t.equal((await runUserCommand(['true'], { signal: AbortSignal.abort() }))?.cause, 'aborted')
})

t.test("an abort also kills the command's children", posix, async (t) => {
  const pipe = join(t.testdir(), 'pipe')
  await runUserCommand(['mkfifo', pipe], { signal })
  const abort = new AbortController()
  // The child ignores SIGTERM, and holds the pipe open for as long as it lives.
  const script = `trap '' TERM; { echo ready; exec sleep 600; } > "$1" & wait`
  const running = runUserCommand(['sh', '-c', script, 'sh', pipe], { signal: abort.signal })
  const reader = createReadStream(pipe)
  const ended = once(reader, 'end')
  await once(reader, 'data')
  abort.abort()
  t.equal((await running)?.cause, 'aborted')
  await t.resolves(ended)
})
