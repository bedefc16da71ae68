// Finds the test files, and the lane of each one.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join, relative, resolve, sep } from 'node:path'
import { defaults, lanes } from './lanes.mjs'
import { packageFolders } from './package-folders.mjs'
import { home } from './prepare.mjs'

const named = Object.entries(lanes).flatMap(([lane, { files }]) => files.map((name) => ({ name, lane })))

/**
 * All test files, in the order in which they run. A compiled file whose source is gone does not count.
 *
 * @returns {{ name: string, source: string, program: string, lane: string }[]}
 */
export function testFiles() {
  const found = []
  for (const folder of packageFolders(home).filter((each) => existsSync(join(home, each, 'test')))) {
    for (const entry of readdirSync(join(home, folder, 'test'), { recursive: true }).sort()) {
      if (!entry.endsWith('.test.ts')) continue
      const stem = entry.slice(0, -'.test.ts'.length).replaceAll(sep, '/')
      const name = `${basename(folder)}/${stem}`
      const source = `${folder}/test/${stem}.test.ts`
      found.push({ name, source, program: `${folder}/dist/test/${stem}.test.js`, ...placeOf(name, source) })
    }
  }
  return found.sort((a, b) => a.rank - b.rank)
}

function placeOf(name, source) {
  const rank = [name, `${name.split('/')[0]}/`]
    .map((wanted) => named.findIndex((entry) => entry.name === wanted))
    .find((at) => at >= 0)
  if (rank !== undefined) return { lane: named[rank].lane, rank }
  const text = readFileSync(join(home, source), 'utf8')
  return {
    lane: Object.keys(defaults).find((lane) => defaults[lane].test(text)) ?? 'quick',
    rank: named.length,
  }
}

/** Names in the table of lanes that stand there twice, or that match no file. */
export function mistakesInLanes(files) {
  return named.flatMap(({ name, lane }, at) => {
    const first = named.findIndex((entry) => entry.name === name)
    if (first < at) return [`${name} is in the lanes ${named[first].lane} and ${lane}`]
    const exists = files.some((file) =>
      name.endsWith('/') ? file.name.startsWith(name) : file.name === name,
    )
    return exists ? [] : [`${name} is in the lane ${lane}, but there is no such test file`]
  })
}

/** A word is a path of the file, or a part of its path or name. */
export function matches({ name, source, program }, word) {
  const path = relative(home, resolve(word)).replaceAll(sep, '/')
  return path === source || path === program || source.includes(word) || name.includes(word)
}
