// @ts-check
// Makes the converter's frozen file again: the ledger and the decoder of release 0.6.0, joined into one module.
// It needs the git history and a built checkout. The file should never have to change; see the converter's README.
//
//   node scripts/releases/freeze-ledger.mjs

import { join } from 'node:path'
import { build } from 'esbuild'
import { buildRelease } from '../../packages/testing/testbed/dist/src/earlier-build.js'
import { home } from '../prepare.mjs'

const COMMIT = '79a8ab32'
const root = await buildRelease(COMMIT)

await build({
  absWorkingDir: root,
  stdin: {
    resolveDir: root,
    contents: `
      export { isLedByFormat1, Ledger } from '@tranca/ledger'
      export { decodeOperation, operationList } from '@tranca/protocol'
      export { replay } from './packages/server/node/dist/src/replica/entry-reader.js'`,
  },
  outfile: join(home, 'packages', 'server', 'converter', 'frozen', 'ledger-0.6.0.js'),
  banner: {
    js: `// Made by scripts/releases/freeze-ledger.mjs from commit ${COMMIT}. Never edit this file.`,
  },
  bundle: true,
  platform: 'node',
  format: 'esm',
  target: 'node26',
  minifySyntax: true,
  legalComments: 'none',
  plugins: [
    {
      name: 'own-code-only',
      setup(bundler) {
        // Libraries stay imports. No module counts as having side effects, so that those which nothing uses drop out.
        bundler.onResolve({ filter: /./ }, async ({ path, kind, resolveDir, pluginData }) => {
          if (pluginData) return undefined
          if (!/^(\.|@tranca\/)/.test(path)) return { path, external: true, sideEffects: false }
          const found = await bundler.resolve(path, { kind, resolveDir, pluginData: true })
          return { ...found, sideEffects: false }
        })
      },
    },
  ],
})
