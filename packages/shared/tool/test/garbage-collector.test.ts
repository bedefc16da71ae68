import { spawnSync } from 'node:child_process'
import { getPriority } from 'node:os'
import t from 'tap'
import { V8_POOL_OPTION } from '../src/garbage-collector.ts'

const script = `
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { tuneGarbageCollector } from ${JSON.stringify(new URL('../src/garbage-collector.js', import.meta.url).href)}
tuneGarbageCollector()
const threads = existsSync('/proc/self/task') ? readdirSync('/proc/self/task') : []
const isWorker = (id) => readFileSync('/proc/self/task/' + id + '/comm', 'utf8').includes('V8Worker')
console.log(JSON.stringify(threads.filter(isWorker).map((id) => getPriority(Number(id)))))
`

t.test('V8 knows the flags, and has one thread with the priority of the process', async (t) => {
  const args = [V8_POOL_OPTION, '--input-type=module', '-e', script]
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  t.equal(stderr, '')
  const hasNames = process.platform === 'linux' && Number.parseInt(process.versions.node, 10) >= 24
  if (hasNames) t.strictSame(JSON.parse(stdout), [getPriority()])
})
