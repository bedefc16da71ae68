/**
 * Makes the copy of a release's manual: its samples, and the names that it teaches. `npm run release` calls this. For another
 * built checkout: node packages/tools/distribution/dist/src/last-manual/copy.js CHECKOUT
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join, posix, resolve } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { LAST_MANUAL, type ManualCopy } from '@tranca/tool/internal/releases'
import { versionOf } from '../version.ts'
import { type Kind, kinds, home as repository } from './kinds.ts'

/** Users also read these, but the index does not link to them. */
const OTHER_PAGES = ['packages/raft-ts/README.md', 'packages/vendor/README.md']
const BLOCK = /^ *```(\w*)\n(.*?)^ *```\n/gms
const HEADING_OR_BLOCK = /^#+ [^\n]*\n|^ *```.*?^ *```\n/gms

/** Replaces the copy once for each new version, and only after that version has passed against it. Returns a message about that. */
export async function renewManualCopy(home: string, hasPassed: () => boolean): Promise<string | undefined> {
  const { version } = JSON.parse(
    `${gunzipSync(readFileSync(join(home, LAST_MANUAL, 'copy.json.gz')))}`,
  ) as ManualCopy
  if (version === versionOf(home)) return undefined
  if (!hasPassed())
    return `The tests keep the manual of ${version}, because this commit has not passed npm run release -- --check.`
  await replaceManualCopy(home, home)
  return `The tests now have the manual of this release. Tag the release first, and then commit ${LAST_MANUAL}.`
}

/** Replaces the copy in `home`, and empties the list of exceptions, which were about the copy before. */
async function replaceManualCopy(home: string, checkout: string): Promise<void> {
  const pages = userPages(checkout)
  const copy: ManualCopy = { version: versionOf(checkout), pages: {}, names: {} }
  for (const [path, text] of pages) {
    if (text.includes('```')) copy.pages[path] = text.match(HEADING_OR_BLOCK)!.join('\n')
  }
  for (const [name, kind] of Object.entries(kinds)) {
    copy.names[name] = taughtNames(pages, kind, await kind.list(checkout))
  }
  writeFileSync(join(home, LAST_MANUAL, 'copy.json.gz'), gzipSync(JSON.stringify(copy), { level: 9 }))
  const exceptions = join(home, LAST_MANUAL, 'exceptions.txt')
  writeFileSync(exceptions, readFileSync(exceptions, 'utf8').replace(/^(?!#).*\n/gm, ''))
}

/** The English pages that the index lists above its part for contributors, without the changelog. */
function userPages(checkout: string): Map<string, string> {
  const read = (path: string) => readFileSync(join(checkout, path), 'utf8')
  const [index] = read('docs/README.md').split('\n## Contributing\n')
  const linked = [...index!.matchAll(/\]\(([^)#]+\.md)/g)].map(([, path]) => posix.join('docs', path!))
  const paths = [...linked, ...OTHER_PAGES].filter((path) => !/pt-BR|CHANGELOG/.test(path))
  return new Map(paths.map((path) => [path, read(path)]))
}

/**
 * Returns the names that the pages teach, each with a page that has its last word. A name is taught if the pages' code has all its
 * words. The type at the start of a name need not be in the code, if a taught call takes or returns it.
 */
export function taughtNames(
  pages: ReadonlyMap<string, string>,
  kind: Kind,
  lines: readonly string[],
): Record<string, string> {
  const pageWith = searchIn(pages, kind)
  const linesByHead = Map.groupBy(lines, (line) => line.split(/\s/)[0]!)
  const reached = new Map<string, string>()
  for (const [head, own] of linesByHead) {
    const page = pageWith(head)
    // A type without a line of its own has no public name, so a page that has this word means something else.
    if (page !== undefined && (!/^[A-Z][a-z]/.test(head) || own.includes(head))) reached.set(head, page)
  }
  const taught: Record<string, string> = {}
  // The loop also visits the types that it adds.
  for (const [head, headPage] of reached) {
    for (const line of linesByHead.get(head) ?? []) {
      const [name = '', types = ''] = line.split('\t')
      const found = [headPage, ...name.split(' ').slice(1).map(pageWith)]
      if (found.includes(undefined)) continue
      const page = found.findLast(Boolean) ?? ''
      if (name !== head || line === head) taught[name] = page
      for (const type of types.match(/\w+/g) ?? []) reached.set(type, reached.get(type) ?? page)
    }
  }
  return taught
}

/** Returns a function that finds the first page whose code has a word. For a note in parentheses, it returns an empty text. */
function searchIn(pages: ReadonlyMap<string, string>, kind: Kind): (word: string) => string | undefined {
  const code = [...pages]
    .filter(([path]) => kind.pages.test(path))
    .map(([path, page]) => {
      const text = codeOf(page, kind).replace(/\bnew (\w+)/g, '$& new-$1')
      const words = [/[\w@./-]+/g, /[\w-]+/g, /\w+/g].flatMap((pattern) => text.match(pattern) ?? [])
      return { path, text, words: new Set(words) }
    })
  return (word) => {
    if (word.startsWith('(')) return ''
    if (!word.startsWith('/')) return code.find(({ words }) => words.has(word))?.path
    // A page may leave out the /v1 of a route, and has a value in the place of each {parameter}.
    const parts = word.replace(/^\/v1(?=\/)/, '').split(/\{\w+\}/)
    const route = new RegExp(`${parts.map(RegExp.escape).join('[^/\\s]+')}(?![\\w/-])`)
    return code.find(({ text }) => route.test(text))?.path
  }
}

/** The code spans and blocks of a page. For a library: only the blocks of its language, without comments and command lines. */
function codeOf(page: string, { languages }: Kind): string {
  // The help of a command has its environment variables in brackets.
  const spans = page.replace(BLOCK, '').match(/``.+?``|`[^`]+`|\[TRANCA_\w+/g) ?? []
  const blocks = [...page.matchAll(BLOCK)].filter(([, language]) => languages?.includes(language!) ?? true)
  const code = [...spans, ...blocks.map(([, , text]) => text)].join('\n')
  return languages === undefined ? code : code.replace(/(^|\s)(\/\/|#) .*|^`(tranca[ -]|-|\/).*/gm, '')
}

if (import.meta.main) await replaceManualCopy(repository, resolve(process.argv[2]!))
