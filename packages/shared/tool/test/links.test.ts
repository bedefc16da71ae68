// Every link of the pages leads to a file and a heading that exist, and so does every page that a message or comment names.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const home = fileURLToPath(new URL('../../../../../', import.meta.url))
const MADE = /^(\..*|node_modules|dist|build|target|obj|__pycache__|testdata)$/

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (MADE.test(entry.name)) continue
    if (entry.isDirectory()) yield* filesIn(join(folder, entry.name))
    else if (entry.isFile()) yield join(folder, entry.name)
  }
}

const proseOf = (page: string) => readFileSync(page, 'utf8').replace(/^ *```.*?^ *```/gms, '')

/** As GitHub makes it from a heading. */
function anchorOf(heading: string): string {
  const text = heading.replace(/\]\([^)]*\)/g, '').toLowerCase()
  return text.replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-')
}

function leadsSomewhere(file: string, anchor: string | undefined): boolean {
  if (!existsSync(file)) return false
  if (anchor === undefined || !file.endsWith('.md')) return true
  const headings = [...proseOf(file).matchAll(/^#+ (.*)$/gm)]
  return headings.some(([, heading]) => anchorOf(heading!) === decodeURIComponent(anchor))
}

const files = [...filesIn(home)]

t.test('links in pages', async (t) => {
  const links = files
    .filter((file) => file.endsWith('.md'))
    .flatMap((page) =>
      [...proseOf(page).matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)].map(([, link]) => ({ page, link: link! })),
    )
  t.ok(links.length > 300, `${links.length} links`)
  const broken = links.filter(({ page, link }) => {
    const [path, anchor] = link.split('#')
    return !leadsSomewhere(path === '' ? page : join(dirname(page), path!), anchor)
  })
  t.strictSame(
    broken.map(({ page, link }) => `${relative(home, page)}: ${link}`),
    [],
  )
})

t.test('pages that messages, comments and configurations name', async (t) => {
  const named = files
    .filter(
      (file) => /\.(tsx?|mjs|py|java|cs|tlpp|ya?ml|sh|service|ps1)$/.test(file) && !file.includes('/test/'),
    )
    .flatMap((file) => {
      const found = readFileSync(file, 'utf8').matchAll(
        /\b(docs\/[\w/-]+\.md)(?:#([\p{L}\d-]+)|, "([^"\n]+)")?/gu,
      )
      return [...found].map(([text, path, anchor, heading]) => ({
        file,
        text,
        path: path!,
        anchor: heading ? anchorOf(heading) : anchor,
      }))
    })
  t.ok(named.length > 20, `${named.length} names`)
  const broken = named.filter(({ path, anchor }) => !leadsSomewhere(join(home, path), anchor))
  t.strictSame(
    broken.map(({ file, text }) => `${relative(home, file)}: ${text}`),
    [],
  )
})

t.test('the index of each language names every page', async (t) => {
  const docs = join(home, 'docs')
  const pagesIn = (...folders: string[]) =>
    files.filter((file) => file.endsWith('.md') && folders.includes(relative(docs, dirname(file))))
  const missingIn = (index: string, pages: readonly string[]) => {
    const links = [...proseOf(index).matchAll(/\]\(([^)#\s]+)/g)]
    const named = new Set([index, ...links.map(([, link]) => join(dirname(index), link!))])
    return pages.filter((page) => !named.has(page)).map((page) => relative(home, page))
  }
  const english = pagesIn('', 'internals')
  const portuguese = pagesIn('pt-BR')
  t.ok(english.length > 30 && portuguese.length > 30, `${english.length} and ${portuguese.length} pages`)
  t.strictSame(missingIn(join(docs, 'README.md'), english), [], 'docs/README.md')
  t.strictSame(missingIn(join(docs, 'pt-BR', 'README.md'), portuguese), [], 'docs/pt-BR/README.md')
})
