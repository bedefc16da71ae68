// Compares a surface with its records. scripts/releases/record.mjs writes them.
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { releasesWith } from '../src/releases.ts'
import { home } from './repository.ts'

export const scripts = new URL('../../../../../scripts/releases/', import.meta.url)
export const records = new URL('../../testdata/releases/', import.meta.url)

export function recordedItems(release: string, name: string): string[] {
  const lines = readFileSync(new URL(`${release}/${name}.txt`, records), 'utf8')
    .trimEnd()
    .split(/\r?\n/)
  return lines.flatMap((line) => {
    const [head, words] = line.split('\t')
    return words!.split(' ').map((word) => `${head} ${word}`)
  })
}

export function missingFrom(surface: readonly string[], items: readonly string[]): string[] {
  const present = new Set(surface)
  return items.filter((item) => !present.has(item))
}

/** Changes of a client that break programs. */
interface Breaks {
  /** The folder of its sources, below `packages`. */
  readonly sources: string
  readonly edits: readonly (readonly [file: string, from: string, to: string])[]
  /** The items that the edits remove. */
  readonly gone: readonly string[]
}

/** Today's client has all that the releases had, and a broken copy of it is noticed. */
export async function checkClient(
  t: Test,
  platform: string,
  { sources, edits, gone }: Breaks,
): Promise<void> {
  const { clientSurfaceOf } = (await import(new URL('surface-clients.mjs', scripts).href)) as {
    clientSurfaceOf(checkout: string, platform: string): Promise<string[]>
  }
  const released = [
    ...new Set(releasesWith('clients').flatMap(({ commit }) => recordedItems(commit, platform))),
  ]
  t.strictSame(
    missingFrom(await clientSurfaceOf(home, platform), released),
    [],
    'bring it back; never change the record',
  )

  const copy = t.testdir()
  cpSync(join(home, 'packages', sources), join(copy, 'packages', sources), { recursive: true })
  for (const [file, from, to] of edits) {
    const path = join(copy, 'packages', sources, file)
    writeFileSync(path, readFileSync(path, 'latin1').replace(from, to), 'latin1')
  }
  t.strictSame(
    missingFrom(await clientSurfaceOf(copy, platform), released).sort(),
    [...gone].sort(),
    'a break is noticed',
  )
}
