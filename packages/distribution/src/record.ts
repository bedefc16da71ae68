import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'

/**
 * Freezes what a built checkout promises: its operations with their feature level, and its public surface. The tests
 * `protocol/released` and `tool/released-surface` compare every later version with these records.
 */
export function recordRelease(home: string, version: string): void {
  const node = (...args: string[]): string => output(process.execPath, args, home)
  const surface = node('scripts/releases/surface.mjs', home, '--record')
  node('packages/protocol/dist/test/kit/files.js', 'released')
  const folder = join(home, 'packages/tool/testdata/releases', version)
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'surface.txt'), surface)
}
