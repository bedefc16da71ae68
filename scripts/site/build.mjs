// @ts-check
// Builds the site with VitePress, from a copy of the pages in .tranca/site-source.
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { provideLockedPackages } from '../locked-packages.mjs'
import { home, say } from '../prepare.mjs'
import { brokenLinks } from './links.mjs'
import { collectSite } from './pages.mjs'

const generator = join(home, 'scripts/site/generator')
const work = join(home, '.tranca/site-source')

/** The npm packages whose code is in the built site. Their license texts are shipped with the site. */
const bundled = [
  'vitepress',
  'vue',
  '@vueuse/core',
  'minisearch',
  'mark.js',
  'focus-trap',
  'tabbable',
  '@mermaid-js/tiny',
]

/**
 * Replaces `target` with a new site, unless a link is broken. Returns an exit code.
 *
 * @param {string} target
 * @param {string} base the path at which the site will be served, such as `/`
 */
export function buildSite(target, base) {
  const site = collectSite(home)
  if (site.broken.length > 0) return refuse(site.broken)
  const tools = provideLockedPackages('site', generator, 'VitePress and Mermaid')
  if (tools === undefined) return 69
  const modules = join(tools, 'node_modules')
  writeSource(site, modules, base)

  const vitepress = join(modules, 'vitepress/bin/vitepress.js')
  if (spawnSync(process.execPath, [vitepress, 'build'], { cwd: work, stdio: 'inherit' }).status !== 0)
    return 1
  const built = join(work, '.vitepress/dist')
  const broken = brokenLinks(built, base).map(
    ({ page, problem }) => `${site.pages.get(page.replace(/\.html$/, '.md'))?.file ?? page}: ${problem}`,
  )
  if (broken.length > 0) return refuse(broken)
  rmSync(target, { recursive: true, force: true })
  renameSync(built, target)
  return 0
}

/** @param {string[]} broken */
function refuse(broken) {
  for (const line of new Set(broken)) say(`site: ${line}`)
  say('The site was not made, because these links are broken.')
  return 1
}

/**
 * Writes the source folder from which VitePress builds the site.
 *
 * @param {import('./pages.mjs').Site} site
 * @param {string} modules the node_modules folder that has VitePress
 * @param {string} base
 */
function writeSource({ pages, copies, sidebars }, modules, base) {
  rmSync(work, { recursive: true, force: true })
  cpSync(generator, join(work, '.vitepress'), { recursive: true })
  symlinkSync(modules, join(work, 'node_modules'), 'junction')
  for (const [place, { text }] of pages) {
    mkdirSync(dirname(join(work, 'pages', place)), { recursive: true })
    writeFileSync(join(work, 'pages', place), text)
  }
  const facts = Object.fromEntries([...pages].map(([place, { text, ...rest }]) => [place, rest]))
  writeFileSync(join(work, '.vitepress/site.json'), JSON.stringify({ base, sidebars, pages: facts }))

  // VitePress copies this folder into the site as it is.
  const asIs = join(work, 'pages/public')
  renameSync(join(work, '.vitepress/public'), asIs)
  for (const [place, file] of copies) cpSync(join(home, file), join(asIs, place))
  cpSync(join(home, 'scripts/site/serve.mjs'), join(asIs, 'serve.mjs'))
  cpSync(join(home, 'packages/server/monitor/src/static/icon.svg'), join(asIs, 'icon.svg'))
  cpSync(join(modules, '@mermaid-js/tiny/dist/mermaid.tiny.js'), join(asIs, 'mermaid.js'))
  const licenses = bundled.flatMap((name) =>
    readdirSync(join(modules, name))
      .filter((file) => /^(LICENSE|THIRD_PARTY)/i.test(file))
      .map((file) => `${name}\n\n${readFileSync(join(modules, name, file), 'utf8')}`),
  )
  writeFileSync(join(asIs, 'third-party-licenses.txt'), licenses.join('\n\n'))
}
