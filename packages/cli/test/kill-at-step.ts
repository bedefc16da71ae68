// Loaded into `tranca` with --import. It kills the process after the first step that no earlier run was killed after.
import childProcess from 'node:child_process'
import { createHash } from 'node:crypto'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

/** The steps so far, one in each line; and of how many steps one is taken. */
const { KILLED_STEPS: file = '', KILL_ONE_OF: oneOf = '1' } = process.env
const killed = new Set(fs.readFileSync(file, 'utf8').split('\n'))
const { openSync, writeSync } = fs

function after(name: string, subject: unknown): void {
  const step = `${name} ${String(subject)}`
    // Temporary folders have random names.
    .replace(/\S*tranca-(machines|inspect)-\w+/, '')
    .replace(/[0-9a-f]{16,}|\d+/g, 'N')
    .replace(/^(say .{0,14}).*/s, '$1')
    .replace(/\n/g, ' ')
  if (killed.has(step) || createHash('sha256').update(step).digest()[0]! % Number(oneOf) !== 0) return
  writeSync(openSync(file, 'a'), `${step}\n`)
  process.kill(process.pid, 'SIGKILL')
}

function watch(owner: object, name: string, label = name): void {
  const methods = owner as Record<string, (...args: unknown[]) => unknown>
  const original = methods[name]!
  methods[name] = function (this: unknown, ...args: unknown[]) {
    const result = original.apply(this, args)
    const done = () => after(label, name === 'spawn' ? (args[1] as string[]).slice(1, 3) : args[0])
    if (result instanceof Promise) return result.finally(done)
    done()
    return result
  }
}

for (const name of ['mkdirSync', 'renameSync', 'writeFileSync']) watch(fs, name)
for (const name of ['mkdir', 'rename']) watch(fs.promises, name)
watch(childProcess, 'spawn')
for (const stream of [process.stdout, process.stderr]) watch(stream, 'write', 'say')
syncBuiltinESMExports()
