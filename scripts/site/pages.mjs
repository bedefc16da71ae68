// @ts-check
// Collects the pages of the site: the two indexes, and everything that links lead to from there.
// A source file that a link leads to is copied as plain text, so the site needs no checkout and no network.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { indexes, readContents } from './contents.mjs'

/**
 * @typedef {import('./contents.mjs').Language} Language
 *
 * @typedef {object} Page a page of the site
 * @property {string} file the path of the page in the repository
 * @property {string} text the Markdown of the page, with its links rewritten to paths in the site
 * @property {string} twin the path in the site to which the language switch leads
 * @property {number} weight a factor for the page's rank in search results; 0 leaves the page out of the search
 * @property {string} purpose the description of the page in the manual's index
 *
 * @typedef {object} SidebarItem
 * @property {string} text
 * @property {string} [link]
 * @property {boolean} [collapsed]
 * @property {SidebarItem[]} [items]
 *
 * @typedef {object} Site
 * @property {Map<string, Page>} pages the pages, by their paths in the site, such as `pt-BR/conceitos.md`
 * @property {Map<string, string>} copies the repository paths of pictures and source files, by their paths in the site
 * @property {Record<Language, SidebarItem[]>} sidebars
 * @property {string[]} broken a line for each link to a file that does not exist
 */

/**
 * The weight of a page in search results, by the English name of its group in the manual's index. Reference pages weigh
 * less, because a guide answers most questions.
 */
const groupWeights = new Map([
  ['Start', 1],
  ['Guides', 1],
  ['Concepts', 1],
  ['Reference', 0.7],
])
/**
 * The search weight of the clients' pages. It is reduced because they repeat the same headings for each programming
 * language, and would fill the list of results.
 */
const CLIENT_WEIGHT = 0.7
/** The search weight of pages for contributors, of pages that are in no index, and of `broadPages`. */
const LOW_WEIGHT = 0.2
/**
 * These pages get a low search weight, because they contain nearly every term of the product, and seldom answer a
 * user's question.
 */
const broadPages = ['docs/protocol-reference.md', 'docs/protocol.md', 'CHANGELOG.md']

const PICTURE = /\.(png|jpe?g|gif|svg)$/
/**
 * Matches code, an HTML comment or a relative link in Markdown. Code comes first in the pattern, so that a comment or a
 * link inside code is not matched on its own.
 */
const CODE_COMMENT_OR_LINK =
  /^[ >]*(`{3,}).*?^[ >]*\1|(`+)(?:(?!\n\n).)+?\2|(<!--.*?-->)|\]\((?![a-z]+:|#)([^)\s]+)\)/gms

/**
 * @param {string} home
 * @returns {Site}
 */
export function collectSite(home) {
  const contents = readContents(home)
  const rows = contents.en.map((english, at) => ({ english, portuguese: contents['pt-BR'][at] ?? english }))
  // A page for users that has no translation is put into the site twice, so that it is also in the Portuguese sidebar
  // and search.
  const untranslated = rows
    .filter(({ english, portuguese }) => english.file === portuguese.file && groupWeights.has(english.group))
    .map(({ english }) => english.file)

  /** @type {(file: string, reader: Language) => string} */
  const placeFor = (file, reader) =>
    `${reader === 'pt-BR' && untranslated.includes(file) ? 'pt-BR/' : ''}${placeOf(file)}`

  /** @type {(language: Language) => SidebarItem[]} */
  const sidebar = (language) => sidebarOf(contents[language], (file) => `/${placeFor(file, language)}`)
  /** @type {Site} */
  const site = {
    pages: new Map(),
    copies: new Map(),
    sidebars: { en: sidebar('en'), 'pt-BR': sidebar('pt-BR') },
    broken: [],
  }

  /** @type {(file: string, reader: Language) => string} */
  function add(file, reader) {
    if (!file.endsWith('.md') && statSync(join(home, file)).isFile()) {
      const place = PICTURE.test(file) ? file.replace(/^docs\//, '') : `${sourcePlaceOf(file)}.txt`
      site.copies.set(place, file)
      return place
    }
    const place = placeFor(file, reader)
    if (site.pages.has(place)) return place
    const language = place.startsWith('pt-BR/') ? 'pt-BR' : 'en'
    const row = rows.find(({ english, portuguese }) => english.file === file || portuguese.file === file)
    const isSearched = file.endsWith('.md') && !Object.values(indexes).includes(file)
    const purpose = (language === 'en' ? row?.english : row?.portuguese)?.purpose ?? ''
    const page = {
      file,
      text: '',
      twin: '',
      weight: isSearched ? weightOf(file, row?.english.group) : 0,
      purpose,
    }
    site.pages.set(place, page)

    const other = language === 'en' ? 'pt-BR' : 'en'
    const twin = (other === 'en' ? row?.english : row?.portuguese)?.file ?? twinByName(file)
    const hasTwin = existsSync(join(home, twin)) && placeFor(twin, other) !== place
    page.twin = add(hasTwin ? twin : indexes[other], other)
    page.text = markdownOf(home, file).replace(CODE_COMMENT_OR_LINK, (all, _fence, _ticks, comment, link) => {
      if (comment !== undefined) return ''
      return link === undefined ? all : `](${follow(file, link, language)})`
    })
    return place
  }

  /** @type {(from: string, link: string, reader: Language) => string} */
  function follow(from, link, reader) {
    const [path = '', anchor] = link.split('#')
    const folder = from.endsWith('.md') ? posix.dirname(from) : from
    const target = posix.join(folder, decodeURI(path)).replace(/\/$/, '')
    if (target.startsWith('..') || !existsSync(join(home, target))) {
      site.broken.push(`${from}: ${link}: no such file`)
      return link
    }
    const readme = posix.join(target, 'README.md')
    const file = existsSync(join(home, readme)) ? readme : target
    return `/${add(file, reader)}${anchor && file.endsWith('.md') ? `#${anchor}` : ''}`
  }

  add(indexes.en, 'en')
  return site
}

/**
 * Returns the factor for a page's rank in search results.
 *
 * @param {string} file
 * @param {string} group the English name of the page's group in the manual's index, if it has one
 */
function weightOf(file, group = '') {
  const weight = groupWeights.get(group)
  if (weight === undefined || broadPages.includes(file)) return LOW_WEIGHT
  return file.startsWith('packages/') ? CLIENT_WEIGHT : weight
}

/**
 * Returns the path in the site for a page or folder of the repository. All Portuguese pages are below `pt-BR/`, and the
 * two top READMEs are the home pages.
 *
 * @param {string} file
 */
function placeOf(file) {
  if (!file.endsWith('.md')) return `${sourcePlaceOf(file)}.md`
  // Pages from the repository's root go into `project/`. Otherwise SECURITY.md and docs/security.md would collide,
  // because VitePress and Windows ignore the case of names.
  if (/^(?!README)[^/]+$/.test(file)) return `project/${file}`
  const place = file.replace(/^README(?=(\.pt-BR)?\.md$)/, 'index').replace(/^docs\//, '')
  return place.replace(/^(.*)\.pt-BR\.md$/, 'pt-BR/$1.md')
}

/**
 * Returns the path in the site for a source file or folder. Web servers hide names that begin with a dot, so that dot
 * becomes `dot-`.
 *
 * @param {string} file
 */
function sourcePlaceOf(file) {
  return `source/${file.replace(/(^|\/)\./g, '$1dot-')}`
}

/**
 * Returns the path that a page's version in the other language would have: `X.md` and `X.pt-BR.md` are a pair, and so
 * are the two indexes. Any path that is not a Markdown file is returned unchanged.
 *
 * @param {string} file
 */
function twinByName(file) {
  if (file === indexes.en) return indexes['pt-BR']
  if (file.endsWith('.pt-BR.md')) return file.replace('.pt-BR.md', '.md')
  return file.replace(/\.md$/, '.pt-BR.md')
}

/**
 * Returns the Markdown for a path: the content of a page, or a generated list of links to the files of a folder.
 *
 * @param {string} home
 * @param {string} file
 */
function markdownOf(home, file) {
  const path = join(home, file)
  if (file.endsWith('.md')) return readFileSync(path, 'utf8')
  const files = readdirSync(path, { withFileTypes: true }).filter((entry) => entry.isFile())
  const lines = files.map(({ name }) => {
    const title = name.endsWith('.md') && /^# (.*)/m.exec(readFileSync(join(path, name), 'utf8'))?.[1]
    return `- [${title || `\`${name}\``}](${encodeURI(name)})`
  })
  return `# \`${file}\`\n\n${lines.join('\n')}\n`
}

/**
 * @param {import('./contents.mjs').Entry[]} entries
 * @param {(file: string) => string} linkTo
 * @returns {SidebarItem[]}
 */
function sidebarOf(entries, linkTo) {
  /** @type {SidebarItem[]} */
  const sidebar = []
  /** @type {(items: SidebarItem[], text: string, collapsed: boolean) => SidebarItem[]} */
  const section = (items, text, collapsed) => {
    if (items.at(-1)?.text !== text) items.push({ text, collapsed, items: [] })
    return items.at(-1)?.items ?? []
  }
  for (const { file, title, group, subgroup } of entries) {
    // Only the first two groups of the sidebar are expanded at first, so that all groups fit on a screen.
    const items = section(sidebar, group, sidebar.length >= 2)
    const list = subgroup === undefined ? items : section(items, subgroup, true)
    list.push({ text: title, link: linkTo(file) })
  }
  return sidebar
}
