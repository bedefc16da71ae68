import t from 'tap'
import { type ClientName, cells, clientNames } from '../src/guide/cells.ts'
import { guideLines } from '../src/guide/print.ts'
import { startProgram } from '../src/guide/programs.ts'
import type { GuideResult, GuideRow } from '../src/guide/run.ts'
import { parseArguments } from '../src/measure/arguments.ts'

const machine = { cores: 2, model: 'Test', memoryBytes: 1, system: 'linux', node: '26.0.0', loadBefore: 0 }

/** The lines of a run in which each aim is just met, except for these changes. */
function linesWith(
  changes: { [Client in ClientName]?: Partial<GuideRow> },
  failed: GuideResult['failed'] = [],
) {
  const rows = clientNames
    .filter((client) => !failed.some((one) => one.client === client))
    .flatMap((client) =>
      cells.map((cell) => ({
        ...cell,
        client,
        perSecond: client === 'postgres' ? 10_000 : 100_000,
        medianMs: 1_500,
        entries: client === 'http' ? 5 : 4.02,
        clientCpuMs: 100,
        leaderCpuMs: client === 'dotnet' ? 200 : 100,
        ...changes[client],
      })),
    )
  return guideLines({ machine, seconds: 3, rows, failed })
}

const verdicts = (lines: readonly string[]): string[] =>
  lines.flatMap((line) => /^(holds[a-z ]*|MISSED|not measured):/.exec(line)?.[1] ?? [])

await t.test('each aim holds at its limit, and is missed beyond it', async (t) => {
  t.strictSame(verdicts(linesWith({})), ['holds', 'holds', 'holds'])
  t.strictSame(verdicts(linesWith({ java: { entries: 4.1 } })), ['MISSED', 'holds', 'holds'])
  t.strictSame(verdicts(linesWith({ dotnet: { leaderCpuMs: 210 } })), ['holds', 'MISSED', 'holds'])
  t.strictSame(verdicts(linesWith({ http: { perSecond: 99_000 } })), ['holds', 'holds', 'MISSED'])
})

await t.test('a client that has failed is named, and no aim holds for it', async (t) => {
  const lines = linesWith({}, [{ client: 'dotnet', reason: 'no SDK' }])
  t.strictSame(verdicts(lines), ['holds where measured', 'not measured', 'holds where measured'])
  t.equal(lines.at(-1), 'FAILED: dotnet: no SDK')
  t.strictSame(
    lines.filter(({ length }) => length > 80),
    [],
  )
})

await t.test('a runtime that is missing is named', async (t) => {
  await using program = startProgram({ command: ['no-such-runtime'] }, new AbortController().signal)
  await t.rejects(program.run(cells[0]!, 1), { message: /^no-such-runtime has ended .*ENOENT/ })
})

await t.test('options choose clients and rows', async (t) => {
  const parse = (text: string) => parseArguments(text.split(' '))
  const { from, only, seconds } = parse('--guide --from java,dotnet --only seat,request/64 --seconds 2')
  t.strictSame([from, only, seconds], [['java', 'dotnet'], ['seat', 'request/64'], 2])
  t.throws(() => parse('--guide --from cobol'), { message: /^--from: "cobol", expected one of typescript, / })
  t.throws(() => parse('--guide --only seat/2'), { message: /^--only: "seat\/2" is no row/ })
  t.throws(() => parse('--guide --clients 2'), { message: '--guide: not with --clients' })
  t.throws(() => parse('--from java'), { message: '--from: only with --guide' })
})
