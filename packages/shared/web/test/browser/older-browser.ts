import { readFileSync } from 'node:fs'
import { createContext, runInContext } from 'node:vm'
import type { Test } from 'tap'

/** Built-ins of Node.js that Safari 16.4 lacks, one of each family. */
const newer = [
  'Map.groupBy',
  'Map.prototype.getOrInsert',
  'WeakMap.prototype.getOrInsertComputed',
  'Object.groupBy',
  'Promise.withResolvers',
  'Promise.try',
  'RegExp.escape',
  'Set.prototype.difference',
  'Object.getPrototypeOf(Object.getPrototypeOf([].values())).toArray',
  'Error.isError',
  'Math.sumPrecise',
  'Uint8Array.fromBase64',
  'globalThis.Iterator',
]

/** Checks that a page's script supplies the newer built-ins before its own code runs. */
export function checkPolyfills(t: Test, script: URL): void {
  const browser = createContext()
  for (const name of newer) runInContext(`delete ${name}`, browser)
  // The page's own code stops at its first use of the browser.
  t.throws(() => runInContext(readFileSync(script, 'utf8'), browser), /is not defined/)
  const missing = newer.filter((name) => runInContext(`typeof ${name}`, browser) !== 'function')
  t.strictSame(missing, [], script.pathname)
}
