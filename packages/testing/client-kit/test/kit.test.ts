// Needs: kit
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { runClient } from '../src/index.ts'

t.setTimeout(800_000)

// The clients of this repository pass; a means of proof must also find what is wrong.
t.test('what a beginner forgets is found, and told in words', async (t) => {
  const naive = fileURLToPath(new URL('naive.js', import.meta.url))
  const expected: Readonly<Record<string, RegExp | undefined>> = {
    leader: undefined,
    refusal: undefined,
    'cut-answers': /the number 0*\d+ where \d+ was due: a request was done twice/,
    'cut-open': /sessions at the cluster/,
    acks: /still keeps 40 answers/,
    'leader-changes': /another session was opened/,
    expired: /not with the failure sessionLost/,
    idle: /the session had ended/,
    close: /the session still lives/,
    pipeline: /one thing at a time/,
  }
  const reports = await runClient(`'${process.execPath}' '${naive}'`, { only: Object.keys(expected) })
  t.equal(reports.length, Object.keys(expected).length)
  for (const { scenario, verdict, seen } of reports) {
    const complaint = expected[scenario.name]
    const skipped = scenario.isParallel ? 'skipped' : 'failed'
    t.equal(verdict, complaint === undefined ? 'passed' : skipped, `${scenario.name}: ${seen}`)
    if (complaint !== undefined) t.match(seen, complaint)
  }
})
