// Makes the static files of the web pages from the compiled ones: one script and one style sheet a page, and nothing from
// other hosts. `npm run build` and `npm start` call it after the compiler.

import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { nodeInBrowser } from './node-in-browser.mjs'
import { forOlderBrowsers, refuseUnsupported } from './older-browsers.mjs'
import { inPackage } from './package-folders.mjs'

const home = fileURLToPath(new URL('..', import.meta.url))

const common = {
  bundle: true,
  minify: true,
  sourcemap: true,
  logLevel: 'warning',
}

export async function buildPages() {
  await Promise.all([buildMonitor(), buildPlayground(), buildPortal()])
}

export async function buildPortal() {
  await buildPagesOf('portal', {})
  // The compiler's server prints a line when it ends, so the output appears only after a failure.
  execFileSync(process.execPath, [join(home, 'scripts', 'answer-schemas.mjs')], { stdio: 'pipe' })
}

export async function buildMonitor() {
  await buildPagesOf('monitor', { ticket: 'ticket/main.js' })
  // Tickets have an address of their own, which is short enough to be typed.
  writePage(inPackage(home, 'monitor/dist/ticket'), 'monitor', 'ticket')
}

/** The pages of one package: `src/pages/main.tsx`, and its other scripts by name. */
async function buildPagesOf(name, others) {
  const root = inPackage(home, name)
  const out = join(root, 'dist', 'pages')
  const from = join(root, 'src', 'static')
  // The name of a script that is loaded later changes with its content, so old ones would stay.
  rmSync(out, { recursive: true, force: true })
  const options = { ...common, ...(await forOlderBrowsers()), outdir: out }
  await build({ ...options, entryPoints: { look: join(from, 'look.css') } })
  // Each script has its own build, because a shared part would repeat the polyfills.
  for (const [script, file] of Object.entries({ main: 'pages/main.js', ...others })) {
    const entryPoints = { [script]: join(root, 'dist', 'src', file) }
    // With `splitting`, a page downloads the large detector of encodings only for a table with accents.
    await build({ ...options, entryPoints, format: 'esm', splitting: true })
    await refuseUnsupported([join(out, `${script}.js`)])
  }
  cpSync(join(from, 'icon.svg'), join(out, 'icon.svg'))
  writePage(out, name, 'main')
}

/** Writes the HTML document that loads one script of a package. */
function writePage(folder, name, script) {
  const text = readFileSync(inPackage(home, 'web/src/look/page.html'), 'utf8')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'index.html'), text.replaceAll('PACKAGE', name).replace('SCRIPT', script))
}

/** The code of the members runs in this page. It also works as a file that somebody opens. */
export async function buildPlayground() {
  const root = inPackage(home, 'playground')
  const out = join(root, 'dist', 'pages')
  const from = join(root, 'src', 'static')
  mkdirSync(out, { recursive: true })
  await build({
    ...common,
    ...(await forOlderBrowsers()),
    entryPoints: { main: join(root, 'dist', 'src', 'pages', 'main.js'), look: join(from, 'look.css') },
    outdir: out,
    format: 'iife',
    sourcemap: false,
    inject: [join(root, 'dist', 'src', 'browser', 'globals.js')],
    define: { global: 'globalThis', 'import.meta.url': '"file:///"' },
    plugins: [nodeInBrowser(root)],
  })
  cpSync(join(from, 'index.html'), join(out, 'index.html'))
  cpSync(inPackage(home, 'monitor/src/static/icon.svg'), join(out, 'icon.svg'))
}

if (import.meta.main) await buildPages()
