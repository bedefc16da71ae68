import { readdirSync } from 'node:fs'
import t, { type Test } from 'tap'
import { type Check, type Drill, defineDrill, runDrill } from '../src/runner.ts'

function sample(run: (given: object) => Check[], closed: string[] = []): Drill {
  return defineDrill({
    name: 'sample',
    summary: 'a sample',
    about: 'It has many words. '.repeat(9),
    needs: [],
    isSeeded: true,
    names: { label: 'PART', choices: { one: 'the first' } },
    options: {
      rounds: { about: 'how many', range: [1, 9], default: 3 },
      short: { about: 'a long text '.repeat(9), notWith: ['rounds'] },
      engine: { about: 'which', choices: ['a', 'b'] },
    },
    async run({ rounds, short, engine }, { names, seed, defer }) {
      for (const name of ['first', 'second']) defer(() => closed.push(name))
      return run({ rounds, short, engine, names, seed })
    },
  })
}

async function play(t: Test, drill: Drill, ...args: string[]) {
  const [home, lines] = [t.testdir(), [] as string[]]
  const { signal } = new AbortController()
  const code = await runDrill(drill, args, { home, signal, say: (line) => lines.push(line) })
  return { code, text: lines.join('\n'), folders: readdirSync(home).length }
}

await t.test('a drill gets its options, and leaves nothing when it holds', async (t) => {
  const drill = sample((given) => {
    t.strictSame(given, { rounds: 3, short: false, engine: 'b', names: ['one'], seed: 7 })
    return [{ promise: 'calm', violations: [] }]
  })
  t.strictSame(await play(t, drill, 'one', '--engine', 'b', '--seed', '7'), {
    code: 0,
    text: 'sample: a sample (seed 7)\n\nok      calm',
    folders: 0,
  })
})

await t.test('a broken promise ends with 1 and keeps the logs', async (t) => {
  const ran = await play(
    t,
    sample(() => [{ promise: 'calm', violations: ['noise'] }]),
  )
  t.strictSame([ran.code, ran.folders], [1, 1])
  t.match(ran.text, /\nBROKEN {2}calm\n +noise\nfailed: sample; the logs are in /)
})

await t.test('a drill without a check fails, and still cleans up in reverse order', async (t) => {
  const closed: string[] = []
  const drill = sample(() => [], closed)
  await t.rejects(play(t, drill), { message: /checked nothing/ })
  t.strictSame(closed, ['second', 'first'])
})

await t.test('wrong arguments are named, and the help fits a terminal', async (t) => {
  const drill = sample(() => [])
  for (const [args, message] of [
    ['--rounds 10', /^--rounds: .*10/],
    ['--short --rounds 2', /^--short: not with --rounds$/],
    ['--engine c', /^--engine: "c", expected one of a, b$/],
    ['two', /^PART: "two", expected one of one$/],
  ] as const) {
    await t.rejects(play(t, drill, ...args.split(' ')), { code: 'USAGE', message })
  }
  const { text } = await play(t, drill, '--help')
  t.match(text, /--rounds N +how many \(default: 3\)/)
  t.ok(text.split('\n').every((line) => line.length <= 80))
})
