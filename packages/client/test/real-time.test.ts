import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import t from 'tap'

/**
 * A script that installs fake timers and clocks as Jest and Vitest do. Time stands still in the fakes, and each fake
 * keeps the original global in its property `clock`.
 */
const INSTALL = `
const clock = {}
const fake = (target, name, replacement) => {
  clock['_' + name] = target[name]
  target[name] = Object.assign(replacement, { clock })
}
for (const name of ['setTimeout', 'clearTimeout', 'setImmediate', 'queueMicrotask']) fake(globalThis, name, () => {})
fake(process, 'nextTick', () => {})
fake(globalThis, 'performance', { now: () => 0 })
fake(globalThis, 'Date', { now: () => 0 })`
const IMPORT = `const { systemClock } = await import('${new URL('../src/runtime/clock.js', import.meta.url)}')`
const USE = `
const startMs = systemClock.now()
systemClock.clearTimer(systemClock.setTimer(() => process.exit(1), 0))
for (const wait of ['defer', 'endOfTurn', 'setTimer']) await new Promise((resolve) => systemClock[wait](resolve, 2))
process.nextTick = clock._nextTick
console.log(systemClock.now() > startMs, systemClock.wallNow() > 0)`

for (const [when, steps] of Object.entries({ after: [IMPORT, INSTALL], before: [INSTALL, IMPORT] })) {
  t.test(`the client's clock keeps real time under fake timers installed ${when} the import`, async (t) => {
    const program = [...steps, USE].join('\n')
    const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program])
    t.equal(stdout, 'true true\n')
  })
}
