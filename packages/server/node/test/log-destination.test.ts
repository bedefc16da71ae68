// Needs: cluster
import { execFileSync, spawn } from 'node:child_process'
import { closeSync, constants, openSync, readFileSync, readSync, writeFileSync } from 'node:fs'
import t from 'tap'
import { LogDestination } from '../src/environment/log-destination.ts'
import { limits } from '../src/limits.ts'
import { until } from './cluster-kit.ts'

t.test('lines arrive in order, behind what is there', async (t) => {
  const file = t.testdir({ log: 'before\n' })
  const fd = openSync(`${file}/log`, 'r+')
  const log = new LogDestination(fd)
  for (let at = 0; at < 1_000; at++) log.write(`${at}\n`)
  const wanted = `before\n${Array.from({ length: 1_000 }, (_, at) => `${at}\n`).join('')}`
  await until('all is written', () => readFileSync(`${file}/log`, 'utf8').length === wanted.length)
  t.equal(readFileSync(`${file}/log`, 'utf8'), wanted)
  t.equal(log.lost + log.errors, 0)
  closeSync(fd)
})

t.test('a full disk is counted and tried again, and no line is thrown at the writer', async (t) => {
  const fd = openSync('/dev/full', 'w')
  const log = new LogDestination(fd)
  const line = `${'x'.repeat(1_023)}\n`
  for (let at = 0; at < limits.logBacklogSizeMax / 512; at++) log.write(line)
  t.ok(log.lost > 0, 'what waits is bounded')
  await until('it was tried again', () => log.errors >= 2)
  log.flushSync()
  closeSync(fd)
})

t.test(
  'a pipe that nobody reads blocks nobody; when it is read again, it says how many lines are lost',
  async (t) => {
    const pipe = `${t.testdir()}/pipe`
    execFileSync('mkfifo', [pipe])
    const end = openSync(pipe, constants.O_RDWR)
    const log = new LogDestination(end)
    const line = `${'y'.repeat(1_023)}\n`
    const count = (2 * limits.logBacklogSizeMax) / line.length
    for (let at = 0; at < count; at++) log.write(line)
    t.ok(log.lost > 0)
    t.equal(log.errors, 0)
    const reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK)
    const bytes = Buffer.alloc(1024 * 1024)
    let text = ''
    await until('the loss is reported', () => {
      try {
        text = text.slice(-4_096) + bytes.subarray(0, readSync(reader, bytes)).toString()
      } catch (error) {
        t.equal((error as NodeJS.ErrnoException).code, 'EAGAIN')
      }
      return text.endsWith('"msg":"log lines were lost"}\n')
    })
    t.match(JSON.parse(text.trimEnd().split('\n').at(-1)!), { lines: log.lost })
    closeSync(reader)
    closeSync(end)
  },
)

t.test('a process whose log cannot be written ends as it should', async (t) => {
  const folder = t.testdir()
  const module = new URL('../src/environment/log-destination.js', import.meta.url).href
  writeFileSync(
    `${folder}/one.mjs`,
    `import { LogDestination } from '${module}'
     const log = new LogDestination()
     for (let at = 0; at < 20_000; at++) log.write('z'.repeat(1_000) + '\\n')
     process.on('SIGTERM', () => { process.exitCode = 7; clearInterval(life) })
     const life = setInterval(() => {}, 1_000)
     process.stderr.write('ready')`,
  )
  for (const out of ['pipe', openSync('/dev/full', 'w')] as const) {
    // The reader of the pipe never reads.
    const child = spawn(process.execPath, [`${folder}/one.mjs`], { stdio: ['ignore', out, 'pipe'] })
    child.stdout?.pause()
    await new Promise((resolve) => child.stderr!.once('data', resolve))
    child.kill('SIGTERM')
    t.equal(await new Promise((resolve) => child.once('exit', resolve)), 7)
  }
})
