import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { output } from './command.ts'

const CONTRACT_PAGE = 'docs/internals/contract.md'
const NEXT_LEVEL = /Levels 1 to \d+ are released and frozen; new behavior takes level \d+\./

/** Freezes the operations of a built checkout with their feature level. The test `protocol/released` reads this record. */
export function recordRelease(home: string): void {
  output(process.execPath, ['packages/shared/protocol/dist/test/kit/files.js', 'released'], home)
  writeFileSync(join(home, CONTRACT_PAGE), contractPageOf(home))
}

/** Returns the contract page with the released and the next feature level, as the record of the last release has them. */
export function contractPageOf(home: string): string {
  const read = (path: string): string => readFileSync(join(home, path), 'utf8')
  const { level } = JSON.parse(read('packages/shared/protocol/testdata/released.json')) as { level: number }
  const page = read(CONTRACT_PAGE)
  if (!NEXT_LEVEL.test(page)) throw new Error(`${CONTRACT_PAGE}: expected a sentence like ${NEXT_LEVEL}`)
  return page.replace(
    NEXT_LEVEL,
    `Levels 1 to ${level} are released and frozen; new behavior takes level ${level + 1}.`,
  )
}
