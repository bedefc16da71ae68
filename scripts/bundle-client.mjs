// Adds a CommonJS form to the client as it is packed: node scripts/bundle-client.mjs FOLDER. It is for loaders that cannot
// `require` an ES module, such as Jest. Node (`module-sync`) and bundlers (`module`) take the ES module for `require` too, so a
// program that loads the client in both ways has one set of classes.
import { readFileSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { buildSync } from 'esbuild'

const folder = resolve(process.argv[2])
const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
const entries = Object.entries(manifest.exports).map(([path, script]) => ({
  path,
  script,
  name: path === '.' ? 'index' : basename(path),
}))

// One file has all entries, so that they share their classes.
buildSync({
  stdin: {
    contents: entries.map(({ name, script }) => `export * as ${name} from '${script}'`).join('\n'),
    resolveDir: folder,
  },
  outfile: join(folder, 'dist/cjs/bundle.cjs'),
  absWorkingDir: folder,
  bundle: true,
  format: 'cjs',
  platform: 'node',
  target: 'node26',
  // An error takes its `name` from its class.
  keepNames: true,
  logLevel: 'warning',
})

for (const { path, script, name } of entries) {
  const file = `./dist/cjs/${name}`
  writeFileSync(
    join(folder, `${file}.cjs`),
    `Object.defineProperty(exports, '__esModule', { value: true })\nObject.assign(exports, require('./bundle.cjs').${name})\n`,
  )
  writeFileSync(
    join(folder, `${file}.d.cts`),
    `// @ts-ignore Both forms have the same types.\nexport * from '../.${script}'\n`,
  )
  manifest.exports[path] = { 'module-sync': script, module: script, require: `${file}.cjs`, default: script }
}
manifest.files.push('dist/cjs')
writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
