// Single functions of Node.js that a member uses, for browsers.

const table = Uint32Array.from({ length: 256 }, (_, byte) => {
  let sum = byte
  for (let bit = 0; bit < 8; bit++) sum = sum & 1 ? (sum >>> 1) ^ 0xedb8_8320 : sum >>> 1
  return sum
})

/** node:zlib */
export function crc32(data: Uint8Array | string, before = 0): number {
  const bytes = typeof data === 'string' ? new TextEncoder().encode(data) : data
  let sum = ~before
  for (const byte of bytes) sum = (sum >>> 8) ^ table[(sum ^ byte) & 0xff]!
  return ~sum >>> 0
}

/** node:net */
export function isIPv4(text: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(text) && text.split('.').every((part) => Number(part) < 256)
}

export function isIPv6(text: string): boolean {
  return /^[\da-f:]*:[\da-f:.]*$/i.test(text)
}

export function isIP(text: string): 0 | 4 | 6 {
  if (isIPv4(text)) return 4
  return isIPv6(text) ? 6 : 0
}

/** node:os */
export const hostname = () => 'browser'
export const tmpdir = () => '/tmp'
export const uptime = (): number => performance.now() / 1_000

/** node:events. A browser never warns of many listeners. */
export const setMaxListeners = (): void => undefined

/** node:url */
export const fileURLToPath = (url: URL) => url.pathname

/** node:buffer */
export function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}

/** node:util */
export function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b)
}

/** node:worker_threads. The metrics library opens a channel when it loads, but a page has no workers to ask. */
export class BroadcastChannel {
  unref(): this {
    return this
  }
}

/** node:assert */
function mustBe(isTrue: unknown, message: string | Error = 'something that must be true is not'): void {
  if (!isTrue) throw typeof message === 'string' ? new Error(message) : message
}

export const strict = Object.assign(mustBe, {
  equal: (a: unknown, b: unknown, message?: string) => mustBe(Object.is(a, b), message ?? `${a} is not ${b}`),
  deepEqual: (a: unknown, b: unknown, message?: string) => mustBe(isDeepStrictEqual(a, b), message),
  fail: (message: string) => mustBe(false, message),
})

/** node:timers/promises */
export const setTimeout = (ms: number) => new Promise((resolve) => globalThis.setTimeout(resolve, ms))

/** node:async_hooks. A module may make a store when it loads, but a browser cannot follow a task. */
export class AsyncLocalStorage {
  getStore(): undefined {
    return undefined
  }

  run(): never {
    throw new Error('a browser has no AsyncLocalStorage.run of node:async_hooks')
  }
}

/** node:util. The metrics library makes its debug logger when it loads. */
export const debuglog = () => () => undefined
