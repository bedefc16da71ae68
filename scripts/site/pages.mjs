// @ts-check
// Collects the pages of the site: the two indexes, and everything that links lead to from there.
// A source file that a link leads to is copied as plain text, so the site needs no checkout and no network.
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join, posix } from 'node:path'
import { indexes, readContents } from './contents.mjs'

/**
 * @typedef {import('./contents.mjs').Language} Language
 *
 * @typedef {object} Page
 * @property {string} file its path in the repository
 * @property {string} text its Markdown, with links to places in the site
 * @property {string} twin the place that the language switch leads to
 * @property {number} weight a factor for its rank in search results; 0 leaves it out
 * @property {string} purpose what the index says about it
 *
 * @typedef {object} SidebarItem
 * @property {string} text
 * @property {string} [link]
 * @property {boolean} [collapsed]
 * @property {SidebarItem[]} [items]
 *
 * @typedef {object} Site
 * @property {Map<string, Page>} pages by their places, such as `pt-BR/conceitos.md`
 * @property {Map<string, string>} copies the paths of pictures and source files in the repository, by their places
 * @property {Record<Language, SidebarItem[]>} sidebars
 * @property {string[]} broken a line for each link to a file that does not exist
 */

/** Weights in search results, by the English name of the page's group. A guide answers most questions. */
const groupWeights = new Map([
  ['Start', 1],
  ['Guides', 1],
  ['Concepts', 1],
  ['Reference', 0.7],
])
/** The clients' pages repeat the same headings for each language, and would fill the list of results. */
const CLIENT_WEIGHT = 0.7
/** The weight of pages for contributors, and of pages that are in no index. */
const LOW_WEIGHT = 0.2
/** These pages name nearly every word of the product, and seldom answer a user's question. */
const broadPages = ['docs/protocol-reference.md', 'docs/protocol.md', 'CHANGELOG.md']

const PICTURE = /\.(png|jpe?g|gif|svg)$/
/** Code comes first in this pattern, so that a comment or a link inside code stays as it is. */
const CODE_COMMENT_OR_LINK =
  /^[ >]*(`{3,}).*?^[ >]*\1|(`+)(?:(?!\n\n).)+?\2|(<!--.*?-->)|\]\((?![a-z]+:|#)([^)\s]+)\)/gms

/**
 * @param {string} home
 * @returns {Site}
 */
export function collectSite(home) {
  const contents = readContents(home)
  const rows = contents.en.map((english, at) => ({ english, portuguese: contents['pt-BR'][at] ?? english }))
  // A user's page without a translation is in the site twice, so that it is also in the Portuguese sidebar and search.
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
 * @param {string} file
 * @param {string} group the English name of its group in the index, if it has one
 */
function weightOf(file, group = '') {
  const weight = groupWeights.get(group)
  if (weight === undefined || broadPages.includes(file)) return LOW_WEIGHT
  return file.startsWith('packages/') ? CLIENT_WEIGHT : weight
}

/**
 * Returns the place of a page or folder in the site. All Portuguese pages are below `pt-BR/`, and the two top READMEs are the home pages.
 *
 * @param {string} file
 */
function placeOf(file) {
  if (!file.endsWith('.md')) return `${sourcePlaceOf(file)}.md`
  // SECURITY.md and docs/security.md cannot share a folder: VitePress and Windows ignore the case of names.
  if (/^(?!README)[^/]+$/.test(file)) return `project/${file}`
  const place = file.replace(/^README(?=(\.pt-BR)?\.md$)/, 'index').replace(/^docs\//, '')
  return place.replace(/^(.*)\.pt-BR\.md$/, 'pt-BR/$1.md')
}

/**
 * Returns the place of a source file or folder. Web servers hide names that begin with a dot, so these get a prefix.
 *
 * @param {string} file
 */
function sourcePlaceOf(file) {
  return `source/${file.replace(/(^|\/)\./g, '$1dot-')}`
}

/**
 * Returns the name that the translation of a README would have, or the file itself.
 *
 * @param {string} file
 */
function twinByName(file) {
  if (file === indexes.en) return indexes['pt-BR']
  if (file.endsWith('.pt-BR.md')) return file.replace('.pt-BR.md', '.md')
  return file.replace(/\.md$/, '.pt-BR.md')
}

/**
 * Returns a page as it is, and a folder as a list of its files.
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
    // Only the first two groups begin open, so that all groups fit on a screen.
    const items = section(sidebar, group, sidebar.length >= 2)
    const list = subgroup === undefined ? items : section(items, subgroup, true)
    list.push({ text: title, link: linkTo(file) })
  }
  return sidebar
}
