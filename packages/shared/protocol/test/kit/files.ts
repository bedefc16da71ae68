import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { featureLevel } from '../../src/index.ts'
import { makeGolden } from './golden.ts'
import { renderPage } from './reference.ts'
import { recorded, releasedText } from './released.ts'

// Files that are made from the schemas. `node dist/test/kit/files.js docs|golden|released` writes them anew.

const root = new URL('../../../', import.meta.url)
export const goldenPath = fileURLToPath(new URL('testdata/golden.json', root))
export const releasedPath = fileURLToPath(new URL('testdata/released.json', root))
export const pagePath = fileURLToPath(new URL('../../../docs/protocol-reference.md', root))

export function goldenText(): string {
  return `${JSON.stringify(makeGolden(), null, 1)}\n`
}

if (import.meta.main) {
  if (process.argv[2] === 'docs') writeFileSync(pagePath, renderPage(readFileSync(pagePath, 'utf8')))
  else if (process.argv[2] === 'golden') writeFileSync(goldenPath, goldenText())
  else if (process.argv[2] === 'released') {
    writeFileSync(releasedPath, releasedText(recorded(featureLevel)))
  } else throw new Error('say what to write: docs, golden or released')
}
