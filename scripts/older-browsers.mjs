// Keeps the pages working in the oldest supported browsers. All packages compile against the language of Node.js, and the
// pages bundle some of them. esbuild rewrites newer syntax, and core-js supplies newer built-ins such as `Map.groupBy`.
import { readFileSync } from 'node:fs'
import { build } from 'esbuild'

const oldest = { chrome: '111', firefox: '113', safari: '16.4' }

/** The features that one of these browsers lacks, and that the polyfills do not supply. */
const unsupported =
  /\b(AbortSignal\.any|Atomics\.waitAsync|Float16Array|Intl\.DurationFormat|Temporal(?=\.)|URL\.(canParse|parse))\b/

let options

/** Returns esbuild's options for these browsers. They put the polyfills at the start of each script. */
export function forOlderBrowsers() {
  options ??= buildOptions()
  return options
}

async function buildOptions() {
  const { default: compat } = await import('core-js-compat')
  const target = ['es2022', ...Object.entries(oldest).map((browser) => browser.join(''))]
  const { list } = compat({ targets: oldest, modules: 'core-js/es' })
  const contents = list.map((name) => `import 'core-js/modules/${name}.js'`).join('\n')
  const stdin = { contents, resolveDir: import.meta.dirname }
  const { outputFiles } = await build({ stdin, target, bundle: true, minify: true, write: false })
  return {
    target,
    banner: { js: outputFiles[0].text },
    // By default, esbuild leaves a regular expression with newer syntax to fail in the browser.
    logOverride: { 'unsupported-regexp': 'error' },
    // All these browsers know `\p{...}`. esbuild counts only those that have the latest version of Unicode.
    supported: { 'regexp-unicode-property-escapes': true },
  }
}

/** Throws if one of these built scripts uses an unsupported feature outside of its polyfills. */
export async function refuseUnsupported(files) {
  const { banner } = await forOlderBrowsers()
  for (const file of files) {
    const [found] = unsupported.exec(readFileSync(file, 'utf8').replace(banner.js, '')) ?? []
    if (found) throw new Error(`${file} uses ${found}; expected only features of ${JSON.stringify(oldest)}`)
  }
}
