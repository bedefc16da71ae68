import { Buffer } from 'node:buffer'

// What Node.js has everywhere, and a browser has not. The bundler puts these names into every file that uses them.

// Bytes in base64url are read as base64: the package knows both alphabets, but not the name.
const from = Buffer.from.bind(Buffer) as (...args: unknown[]) => Buffer
Object.assign(Buffer, {
  from: (value: unknown, encoding?: unknown, length?: unknown) =>
    from(value, encoding === 'base64url' ? 'base64' : encoding, length),
})

const nothing = () => undefined

const process = {
  env: {},
  argv: [],
  pid: 1,
  platform: 'browser',
  version: 'v22.0.0',
  versions: { node: '22.0.0' },
  cwd: () => '/',
  uptime: () => performance.now() / 1_000,
  memoryUsage: () => ({ heapUsed: 0, rss: 0 }),
  cpuUsage: () => ({ user: 0, system: 0 }),
  hrtime: Object.assign(() => [0, 0], { bigint: () => 0n }),
  on: nothing,
  off: nothing,
  once: nothing,
  emitWarning: nothing,
  nextTick: (run: (...args: unknown[]) => void, ...args: unknown[]) => queueMicrotask(() => run(...args)),
}

// Each message of a channel is a task of its own, so all promise jobs are done between two of them. A timer would wait 4 ms.
const due: (() => void)[] = []
const channel = new MessageChannel()
channel.port1.onmessage = () => due.shift()?.()

function setImmediate(run: (...args: unknown[]) => void, ...args: unknown[]): void {
  due.push(() => run(...args))
  channel.port2.postMessage(0)
}

export { Buffer, process, setImmediate }
