// @ts-check
// Reads the manual's English and Portuguese tables of contents (its indexes). They are the only list of the manual's
// pages, so they define the site's sidebar, and which page is the translation of which.
import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

/**
 * @typedef {'en' | 'pt-BR'} Language
 *
 * @typedef {object} Entry a link to a whole page, in a table of an index
 * @property {string} file the path of the page in the repository
 * @property {string} title the text of the link
 * @property {string} purpose the first cell of its row
 * @property {string} group the `##` heading above it
 * @property {string | undefined} subgroup the `###` heading above it
 */

export const indexes = { en: 'docs/README.md', 'pt-BR': 'docs/pt-BR/README.md' }

/**
 * Returns the entries of the manual's English and Portuguese tables of contents. A page and its translation have the
 * same position in the two arrays.
 *
 * @param {string} home
 * @returns {Record<Language, Entry[]>}
 * @throws Error if the two tables of contents do not have the same rows
 */
export function readContents(home) {
  const english = entriesOf(home, indexes.en)
  const portuguese = entriesOf(home, indexes['pt-BR'])
  const startsSection = (/** @type {Entry[]} */ entries, /** @type {number} */ at) =>
    entries[at]?.group !== entries[at - 1]?.group || entries[at]?.subgroup !== entries[at - 1]?.subgroup
  for (let at = 0; at <= Math.max(english.length, portuguese.length); at++) {
    if (startsSection(english, at) === startsSection(portuguese, at)) continue
    throw new Error(
      `${indexes.en} and ${indexes['pt-BR']}: expected the same pages in the same order, ` +
        `but the section with ${english[at - 1]?.file} has more pages in one of them`,
    )
  }
  return { en: english, 'pt-BR': portuguese }
}

/**
 * @param {string} home
 * @param {string} index
 * @returns {Entry[]}
 */
function entriesOf(home, index) {
  /** @type {Entry[]} */
  const entries = []
  let group = ''
  /** @type {string | undefined} */
  let subgroup
  for (const line of readFileSync(join(home, index), 'utf8').split(/\r?\n/)) {
    if (line.startsWith('## ')) [group, subgroup] = [line.slice(3), undefined]
    if (line.startsWith('### ')) subgroup = line.slice(4)
    if (!line.startsWith('|')) continue
    const purpose = line.split('|')[1]?.trim() ?? ''
    for (const [, title = '', link = ''] of line.matchAll(/\[([^\]]+)\]\(([^)#\s]+)\)/g)) {
      const file = posix.join(posix.dirname(index), link).replace(/\/$/, '')
      entries.push({ file, title: title.replaceAll('`', ''), purpose, group, subgroup })
    }
  }
  return entries
}
