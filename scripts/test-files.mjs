// Finds the test files, and what each one declares.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join, relative, resolve, sep } from 'node:path'
import { laneOf, needs } from './lanes.mjs'
import { packageFolders } from './package-folders.mjs'
import { home } from './prepare.mjs'

/**
 * All test files, in the order in which they run. A compiled file whose source is gone does not count.
 *
 * @returns {{ name: string, source: string, program: string, lane: string, needs: string[], maySkip?: string }[]}
 */
export function testFiles() {
  const found = []
  for (const folder of packageFolders(home).filter((each) => existsSync(join(home, each, 'test')))) {
    for (const entry of readdirSync(join(home, folder, 'test'), { recursive: true }).sort()) {
      if (!entry.endsWith('.test.ts')) continue
      const stem = entry.slice(0, -'.test.ts'.length).replaceAll(sep, '/')
      const name = `${basename(folder)}/${stem}`
      const source = `${folder}/test/${stem}.test.ts`
      found.push({ name, source, program: `${folder}/dist/test/${stem}.test.js`, ...declaredIn(source) })
    }
  }
  return found.sort((a, b) => b.needs.includes('time') - a.needs.includes('time'))
}

function declaredIn(source) {
  const text = readFileSync(join(home, source), 'utf8')
  const line = (label) => new RegExp(`^// ${label}:(.*)$`, 'im').exec(text)?.[1].trim()
  const declared = line('Needs')?.split(/[\s,]+/) ?? []
  return { needs: declared, lane: laneOf(declared), maySkip: line('May skip') }
}

/** A message for each need that does not exist. */
export function unknownNeeds(files) {
  const known = Object.keys(needs)
  return files.flatMap((file) =>
    file.needs
      .filter((need) => !known.includes(need))
      .map((need) => `${file.source}: needs ${JSON.stringify(need)}, expected one of ${known.join(', ')}`),
  )
}

/** A word is a path of the file, or a part of its path or name. */
export function matches({ name, source, program }, word) {
  const path = relative(home, resolve(word)).replaceAll(sep, '/')
  return path === source || path === program || source.includes(word) || name.includes(word)
}
