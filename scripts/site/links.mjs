// @ts-check
// Checks that the links of the built manual site work, and that its pages load nothing from other servers.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

/**
 * Returns the links that lead to no file or no heading, and the scripts, styles and pictures that need a network.
 *
 * @param {string} folder the built site
 * @param {string} base the path at which it is served, such as `/`
 * @returns {{ page: string, problem: string }[]}
 */
export function brokenLinks(folder, base) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.html'),
  )
  const pages = new Map(
    names.map((name) => [name.replaceAll(sep, '/'), readFileSync(join(folder, name), 'utf8')]),
  )
  const origin = 'http://site.invalid'

  /** @type {(page: string, tag: string, link: string) => string | undefined} */
  function problemOf(page, tag, link) {
    if (/^([a-z]+:|\/\/)/.test(link))
      return tag === 'a' || link.startsWith('data:') ? undefined : 'needs a network'
    const { pathname, hash } = new URL(link, `${origin}${base}${page}`)
    const file = decodeURIComponent(pathname.replace(/\/$/, '/index.html').slice(base.length))
    if (!pathname.startsWith(base) || !(pages.has(file) || existsSync(join(folder, file))))
      return 'no such file'
    const hasAnchor = hash === '' || pages.get(file)?.includes(` id="${decodeURIComponent(hash.slice(1))}"`)
    return hasAnchor ? undefined : 'no such heading'
  }

  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<(a|img|script|link)\b[^>]*? (?:href|src)="([^"]*)"/g)].flatMap(
      ([, tag = '', link = '']) => {
        const problem = problemOf(page, tag, link)
        return problem === undefined ? [] : [{ page, problem: `${link}: ${problem}` }]
      },
    ),
  )
}
