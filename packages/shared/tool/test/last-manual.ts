// The last release's manual as a second input of tests. See "The last release's manual" in docs/internals/contract.md.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { Test, type TestOpts } from 'tap'
import { LAST_MANUAL, type ManualCopy } from '../src/releases.ts'
import { home } from './repository.ts'

/** Returns the text of a page by its path from the root. */
export type Manual = (path: string) => string

export const EXCEPTIONS = `${LAST_MANUAL}/exceptions.txt`
export const lastManual: ManualCopy = JSON.parse(
  `${gunzipSync(readFileSync(join(home, LAST_MANUAL, 'copy.json.gz')))}`,
)
export const todaysManual: Manual = (path) => readFileSync(join(home, path), 'utf8')

/** One for each pattern of each line `PATTERN | PATTERN => STEP`. */
export const exceptions = todaysManual(EXCEPTIONS)
  .split('\n')
  .filter((line) => line.trim() !== '' && !line.startsWith('#'))
  .flatMap((line) => {
    const [patterns = '', step = ''] = line.split(' => ')
    return patterns.split(' | ').map((pattern) => ({ pattern: pattern.trim(), step: step.trim() }))
  })

const ADVICE =
  `The manual of ${lastManual.version} teaches the things below, and they do not work today. Make them work again. ` +
  `If users gain by the break, add a row to "Programs that must change" in CHANGELOG.md, and add "WHAT => WORDS OF THE ROW'S STEP" to ${EXCEPTIONS}. ` +
  'WHAT is the text before the brackets, and * stands for any text. If the page means something else by that word, add "WHAT => not taught: ITS MEANING".'

/**
 * Asserts that the list of exceptions has exactly the things that are broken.
 *
 * @param scope the first words of all that the caller has examined, such as `python`
 * @param broken each begins with the scope, and has the page that teaches it, or the cause of its failure
 */
export function expectExceptions(t: Test, scope: string, broken: ReadonlyMap<string, string>): void {
  const patterns = exceptions
    .map(({ pattern }) => pattern)
    .filter((pattern) => `${pattern} `.startsWith(`${scope} `))
  const covers = (pattern: string, what: string) =>
    new RegExp(`^${pattern.split('*').map(RegExp.escape).join('.*')}$`).test(what)
  const unlisted = [...broken].filter(([what]) => !patterns.some((pattern) => covers(pattern, what)))
  const needless = patterns.filter((pattern) => !broken.keys().some((what) => covers(pattern, what)))
  const plain = { diagnostic: false }
  if (unlisted.length > 0)
    t.fail(`${ADVICE} To see all ${unlisted.length}, run node ${process.argv[1]}`, plain)
  for (const [what, where] of unlisted) t.fail(`${what}   [${where}]`, plain)
  for (const pattern of needless)
    t.fail(`Nothing broken matches "${pattern}". Correct it in ${EXCEPTIONS}, or delete it.`, plain)
  if (unlisted.length + needless.length === 0) t.pass(`${scope}: all works, or has its exception`)
}

/** Finds a sample. In the last release's manual, a page has only its headings and code blocks, and a new page is empty. */
type Finder<Sample> = (manual: Manual) => Sample | undefined

const options = { timeout: 600_000 }

/**
 * Runs a sample of the last release's manual, unless today's manual has the same.
 *
 * @param name one word; an exception for it is `sample NAME`
 */
export async function tryOldSample<Sample>(
  t: Test,
  name: string,
  pick: Finder<Sample>,
  run: (t: Test, sample: Sample) => Promise<void>,
): Promise<void> {
  await t.test(`sample ${name} of ${lastManual.version}`, options, async (t) => {
    const old = pick((path) => lastManual.pages[path] ?? '')
    const broken = new Map<string, string>()
    if (old !== undefined && !isDeepStrictEqual(old, pick(todaysManual))) {
      // A test apart from the others, because its failure may be an expected one.
      const apart = new Test({ name } as TestOpts)
      const report = apart.concat()
      await apart.test(name, options, (t) => run(t, old))
      apart.end()
      const printed = await report
      if (!apart.passing())
        broken.set(`sample ${name}`, printed.slice(printed.indexOf('not ok')).slice(0, 2_000))
    }
    expectExceptions(t, `sample ${name}`, broken)
  })
}

/** Runs a sample of today's manual, and then does what `tryOldSample` does. */
export async function trySample<Sample>(
  t: Test,
  name: string,
  pick: Finder<Sample>,
  run: (t: Test, sample: Sample, isOld: boolean) => Promise<void>,
): Promise<void> {
  await t.test(`sample ${name}`, options, (t) => run(t, pick(todaysManual)!, false))
  await tryOldSample(t, name, pick, (t, sample) => run(t, sample, true))
}
