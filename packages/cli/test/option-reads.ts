// Runs command lines, and prints which options each of them has read. `options.test.ts` starts it without the right to write
// outside its folder or to start programs. It reaches only the test's cluster.
import dns from 'node:dns'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Server, Socket } from 'node:net'
import { Command } from 'commander'
import { pathOf } from '../src/misuse.ts'
import { createProgram } from '../src/program.ts'
import { memoryIo } from './kit.ts'

export interface Trace {
  readonly line: string
  readonly command: string
  /** Undefined: the command has done its work. */
  readonly failure: string | undefined
  /** Names of options, as Commander forms them. */
  readonly read: readonly string[]
}

const lines = JSON.parse(process.argv[2]!) as string[]
const cluster = process.env.TRANCA_ADDRESSES!
const NAMESPACE = 'namespace-of-the-test'
let sent = ''
let onNamespaceSent: (() => void) | undefined

const refuse = (): never => {
  throw new Error('not in this test')
}
const { connect, write } = Socket.prototype
Socket.prototype.connect = function (this: Socket, ...given: unknown[]) {
  const { host, port } = given.flat()[0] as { host?: string; port?: number }
  if (`${host}:${port}` !== cluster) return this.destroy(new Error('not in this test'))
  return Reflect.apply(connect, this, given)
}
Socket.prototype.write = function (this: Socket, ...given: unknown[]) {
  sent += Buffer.from(given[0] as Uint8Array).toString('latin1')
  if (onNamespaceSent !== undefined && sent.includes(NAMESPACE)) setImmediate(onNamespaceSent)
  return Reflect.apply(write, this, given)
}
Server.prototype.listen = refuse
Object.assign(dns, { lookup: refuse })
Object.assign(dns.promises, { lookup: refuse })
const exit = process.exit.bind(process)
Object.assign(process, {
  exit: () => undefined,
  kill: refuse,
  setuid: refuse,
  setgid: refuse,
  execve: refuse,
})
// Native modules would not heed the permissions: they load, and do nothing.
process.dlopen = (module) => Object.assign(module, { exports: new Proxy({}, { get: () => refuse }) })
Object.assign(fs, { fsyncSync: () => undefined, fchmodSync: () => undefined })
syncBuiltinESMExports()

const read = new Set<string>()
let last: Command | undefined

/** A copy of all options uses none of them: what is read from the copy cannot be seen. */
function traced(options: object): object {
  let copied: string | symbol | undefined
  return new Proxy(options, {
    getOwnPropertyDescriptor(target, name) {
      copied = name
      return Reflect.getOwnPropertyDescriptor(target, name)
    },
    has(target, name) {
      read.add(String(name))
      return Reflect.has(target, name)
    },
    get(target, name) {
      if (name !== copied) read.add(String(name))
      copied = undefined
      return Reflect.get(target, name)
    },
  })
}

const io = {
  ...memoryIo({ ...(process.env as Record<string, string>), TRANCA_NAMESPACE: NAMESPACE }, Date.now),
  // Ends the commands that run until they are stopped.
  onSignal(_signals: unknown, listener: (signal: NodeJS.Signals) => void) {
    const endsByItself = ['run', 'reconcile'].includes(last?.name() ?? '')
    // A watch that is stopped before its request would seem to ignore its namespace.
    const isWatch = last?.name() === 'watch'
    if (isWatch) onNamespaceSent = () => listener('SIGINT')
    const timer = setTimeout(listener, endsByItself || isWatch ? 60_000 : 50, 'SIGINT')
    return () => {
      clearTimeout(timer)
      onNamespaceSent = undefined
    }
  },
}
const program = createProgram(io, { afterDashes: ['true'] })
program.hook('preAction', (_, command) => {
  last = command
  command.opts = () => traced(Command.prototype.opts.call(command)) as never
})

const traces: Trace[] = []
for (const line of lines) {
  const words = [...line.matchAll(/(['"])(.*?)\1|(\S+)/g)].map(([, , quoted, plain]) => quoted ?? plain!)
  // If a command hangs, the test's error ends with its line.
  process.stderr.write(`${line}\n`)
  read.clear()
  sent = ''
  last = undefined as Command | undefined
  const failure = await program.parseAsync(words, { from: 'user' }).then(
    () => undefined,
    (error: Error) => error.message,
  )
  // Every command reads it at its start, so only the cluster can tell whether it is used.
  if (!sent.includes(last?.getOptionValue('namespace') ?? NAMESPACE)) read.delete('namespace')
  traces.push({ line, command: last === undefined ? '' : pathOf(last), failure, read: [...read] })
}
process.stdout.write(JSON.stringify(traces), () => exit(0))
