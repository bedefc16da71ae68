import { spawnSync } from 'node:child_process'
import { getPriority } from 'node:os'
import t from 'tap'
import { V8_POOL_OPTION } from '../src/garbage-collector.ts'

const MODULE = JSON.stringify(new URL('../src/garbage-collector.js', import.meta.url).href)

const script = `
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { tuneGarbageCollector } from ${MODULE}
tuneGarbageCollector()
const threads = existsSync('/proc/self/task') ? readdirSync('/proc/self/task') : []
const isWorker = (id) => readFileSync('/proc/self/task/' + id + '/comm', 'utf8').includes('V8Worker')
console.log(JSON.stringify(threads.filter(isWorker).map((id) => getPriority(Number(id)))))
`

t.test('V8 knows the flags, and has one thread with the priority of the process', async (t) => {
  const args = [V8_POOL_OPTION, '--input-type=module', '-e', script]
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  t.equal(stderr, '')
  const hasNames = process.platform === 'linux'
  if (hasNames) t.strictSame(JSON.parse(stdout), [getPriority()])
})

const growingHeap = `
import { PerformanceObserver } from 'node:perf_hooks'
import { setImmediate } from 'node:timers/promises'
import { cachedDataVersionTag, setFlagsFromString } from 'node:v8'
import { tuneGarbageCollector } from ${MODULE}
tuneGarbageCollector()
// V8 does not show the value of a flag. The test records cachedDataVersionTag instead, which is a hash of all flags.
const tags = []
async function collectAndNote() {
  let isObserved = false
  new PerformanceObserver(() => { isObserved = true }).observe({ type: 'gc' })
  gc()
  while (!isObserved) await setImmediate()
  tags.push(cachedDataVersionTag())
}
await collectAndNote()
globalThis.kept = Array.from({ length: 2_000 }, () => new Array(10_000).fill(0))
await collectAndNote()
globalThis.kept = undefined
await collectAndNote()
setFlagsFromString('--page-promotion')
console.log(JSON.stringify(tags.map((tag) => tag === cachedDataVersionTag())))
`

t.test('V8 promotes whole pages only while the heap is large', async (t) => {
  const args = ['--expose-gc', '--input-type=module', '-e', growingHeap]
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  t.equal(stderr, '')
  t.strictSame(JSON.parse(stdout), [false, true, false])
})
