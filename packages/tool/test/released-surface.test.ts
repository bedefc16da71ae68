// Needs: time
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import t from 'tap'

const checkout = new URL('../../../../', import.meta.url)
const records = new URL('../../testdata/releases/', import.meta.url)
const { surfaceOf } = (await import(new URL('scripts/releases/surface.mjs', checkout).href)) as {
  surfaceOf(checkout: string): Promise<string[]>
}

/** Items of the first release that the second one dropped, and that cannot come back. Add nothing here. */
const notKept = [
  // These types are the keys of tables that must be complete, so they have each operation once, under today's name. The
  // former names work wherever an operation is asked for.
  /^export @tranca\/protocol (CommandName|OperationName|Operations) =?license\.pool(Take|Give)?$/,
  // It was never on the wire; `Ledger#restriction` has it.
  /^export @tranca\/ledger ValidityView restriction$/,
  // The list of this project's own test bugs: each package has its part now.
  /^export @tranca\/mutants mutants$/,
]

function itemsOf(release: string): string[] {
  const lines = readFileSync(new URL(`${release}/surface.txt`, records), 'utf8')
    .trimEnd()
    .split('\n')
  return lines.flatMap((line) => {
    const [head, words] = line.split('\t')
    return words!.split(' ').map((word) => `${head} ${word}`)
  })
}

const today = new Set(await surfaceOf(fileURLToPath(checkout)))

for (const release of readdirSync(records)) {
  await t.test(`everything that was public in ${release} is still there`, async (t) => {
    const items = itemsOf(release)
    t.ok(
      items.includes('command tranca lock run --wait') && items.includes('export @tranca/client Owner lock'),
    )
    const gone = items.filter((item) => !today.has(item) && !notKept.some((pattern) => pattern.test(item)))
    t.strictSame(gone, [], 'bring it back in the deprecated.ts of its package; never change the record')
  })
}
