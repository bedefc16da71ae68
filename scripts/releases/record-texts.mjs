// Records the English that the ledger of a release stores in refusals. From feature level 6 on it stores only codes.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** @param {import('./record.mjs').Release} release */
export async function recordTexts({ root, load, save }) {
  const { expectations } = await load('tool/src/texts/expectations')
  const folder = join(root, 'packages', 'ledger', 'src')
  const source = readdirSync(folder, { recursive: true })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => readFileSync(join(folder, name), 'utf8'))
    .join('\n')
  const used = [...source.matchAll(/\bexpect\(\s*([^,)]*)/g)].flatMap(
    ([, code]) => code.match(/(?<=')\w+(?=')/g) ?? [],
  )
  // `expect(digits, ...)` names its code by a variable.
  const codes = new Set([...used, 'decimal', 'soma1'])
  const texts = Object.entries(expectations.texts).filter(([code]) => codes.has(code))
  save('ledger', 'stored-texts.json', `${JSON.stringify(Object.fromEntries(texts), null, 1)}\n`)
}
