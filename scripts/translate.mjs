// @ts-check
// Translates TypeScript file by file, into the same places as `npm run build`. It checks no types and makes no declarations.
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'esbuild'

const SOURCE = /(?<!\.d)\.tsx?$/
/** In esbuild's output, a static import has a line of its own, and every path has double quotes. */
const OWN_IMPORT = /(^(?:import|export|\}).*"|\bimport\(")(\.[^"\n]*)\.tsx?(?="(?:;$|\)))/gm

/**
 * Also a rename counts, and a copy that keeps its old time of modification.
 *
 * @param {string} file
 * @returns {number} 0 if the file is missing
 */
export function changedMs(file) {
  return statSync(file, { throwIfNoEntry: false })?.ctimeMs ?? 0
}

/**
 * @param {string} folder
 * @returns {string[]} the paths below it; none if it is missing
 */
export function filesIn(folder) {
  return changedMs(folder) === 0 ? [] : readdirSync(folder, { recursive: true, encoding: 'utf8' })
}

/**
 * Transpiles the TypeScript files that are newer than their JavaScript output, and removes each output whose source is
 * gone.
 *
 * @param {string} folder the folder of a package
 * @param {'src' | 'test' | 'example'} part
 * @returns {Promise<void>}
 */
export async function translate(folder, part) {
  const [from, to] = [join(folder, part), join(folder, 'dist', part)]
  const sources = new Map(
    filesIn(from)
      .filter((file) => SOURCE.test(file))
      .map((file) => [file.replace(SOURCE, '.js'), file]),
  )
  const stale = [...sources]
    .filter(([made, source]) => changedMs(join(from, source)) >= changedMs(join(to, made)))
    .map(([, source]) => source)
  // Only a translation has a source map.
  const orphans = filesIn(to).filter((map) => map.endsWith('.js.map') && !sources.has(map.slice(0, -4)))
  if (stale.length + orphans.length === 0) return
  for (const map of orphans)
    for (const file of [map.slice(0, -4), map]) rmSync(join(to, file), { force: true })
  // The compiler's record no longer describes the files in dist, so its next run must write them all again.
  rmSync(join(folder, 'dist', '.tsbuildinfo'), { force: true })
  const { outputFiles } = await build({
    entryPoints: stale.map((file) => join(from, file)),
    outbase: from,
    outdir: to,
    write: false,
    target: 'es2025',
    charset: 'utf8',
    sourcemap: true,
    logLevel: 'warning',
  })
  for (const { path, text } of outputFiles) {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, path.endsWith('.js') ? text.replace(OWN_IMPORT, '$1$2.js') : text)
  }
}
