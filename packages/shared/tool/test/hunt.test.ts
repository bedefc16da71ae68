import t from 'tap'
import * as random from '../src/random.ts'

const { hunt, randomTests } = await import(new URL('../../../../../scripts/hunt.mjs', import.meta.url).href)
const { testSeed: seedOf, testSeeds: seedsOf } = random

async function runs(seed: number, jobs: number, failing = '') {
  const started: [string, number][] = []
  const running = new Set<string>()
  await hunt(['a', 'b', 'c'], {
    seed,
    jobs,
    hasTime: () => started.length < 8,
    async run(file: string, seed: number) {
      if (running.has(file)) throw new Error(`${file} runs twice at a time`)
      started.push([file, seed])
      running.add(file)
      await Promise.resolve()
      running.delete(file)
      return { failed: Number(failing.includes(file)) }
    },
  })
  return { files: started.map(([file]) => file).join(''), seeds: started.map(([, seed]) => seed) }
}

t.test('a hunt takes the files in turn, each time with another seed', async (t) => {
  const { files, seeds } = await runs(31, 1)
  t.equal(files, 'bcabcabc')
  t.equal(new Set(seeds).size, 8)
  t.strictSame((await runs(31, 1)).seeds, seeds, 'its seed repeats it')
  t.equal((await runs(30, 5)).files.length, 8, 'with more jobs than files')
})

t.test('a file that has failed does not run again', async (t) => {
  t.equal((await runs(30, 1, 'b')).files, 'abcacaca')
  t.equal((await runs(30, 2, 'abc')).files, 'abc')
})

t.test('it finds properties, models and the simulator, and no fixed test', async (t) => {
  const names = randomTests([]).map(({ name }: { name: string }) => name)
  for (const name of ['ledger/preview', 'ledger/model', 'protocol/frames', 'simulator/random-runs'])
    t.ok(names.includes(name), name)
  t.notOk(names.includes('simulator/found-seeds'))
})

t.test('a seed is 1 unless it is given, and a wrong one is refused', async (t) => {
  t.strictSame([seedOf(''), seedOf('644883437'), seedOf('-5')], [1, 644_883_437, -5])
  t.throws(() => seedOf('abc'), /TRANCA_SEED=abc: expected a whole number/)
  t.strictSame(seedsOf(9, '4..6'), [4, 5, 6])
  t.strictSame(seedsOf(9, '2'), [seedOf(), seedOf() + 1])
  for (const given of ['6..4', '0', 'x'])
    t.throws(() => seedsOf(9, given), /TRANCA_SEEDS=.*: expected a count/)
})
