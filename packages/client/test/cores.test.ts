import t from 'tap'
import { countCores, processorFeature } from '../src/index.ts'

/** A machine with processors x cores, and threads for each core. */
function machine(processors: number, cores: number, threads: number): object {
  const cpu: Record<string, object> = { online: 'all' as never, cpufreq: {} }
  let id = 0
  for (let processor = 0; processor < processors; processor += 1) {
    for (let core = 0; core < cores; core += 1) {
      const siblings = Array.from({ length: threads }, (_, thread) => id + thread).join(',')
      for (let thread = 0; thread < threads; thread += 1, id += 1) {
        const topology = { physical_package_id: `${processor}\n`, thread_siblings_list: `${siblings}\n` }
        cpu[`cpu${id}`] = { topology }
      }
    }
  }
  cpu[`cpu${id}`] = {}
  return { sys: { devices: { system: { cpu } } } }
}

t.test('cores are physical ones, of all processors', (t) => {
  const cases = [
    [1, 4, 1, 4],
    [1, 4, 2, 4],
    [2, 8, 2, 16],
  ] as const
  for (const [processors, cores, threads, wanted] of cases) {
    const found = countCores(t.testdir(machine(processors, cores, threads) as never))
    t.same(found, { cores: wanted, counted: `linux: ${wanted} cores in ${processors} processors` })
  }
  t.end()
})

t.test('a machine takes the kind of processor license that fits it', (t) => {
  const cases = [
    [1, 'x64', 'processor.single'],
    [1, 'arm64', 'processor.single'],
    [2, 'x64', 'processor.x86'],
    [2, 'ia32', 'processor.x86'],
    [8, 'AMD64', 'processor.x86'],
    [8, 'x86_64', 'processor.x86'],
    [2, 'arm64', 'processor.other'],
    [16, 's390x', 'processor.other'],
  ] as const
  for (const [cores, architecture, feature] of cases) t.equal(processorFeature(cores, architecture), feature)
  t.equal(processorFeature(4), processorFeature(4, process.arch))
  for (const cores of [0, 1.5, Number.NaN]) t.throws(() => processorFeature(cores), { code: 'invalid' })
  t.end()
})

t.test('nothing is guessed', (t) => {
  const whole = machine(1, 4, 2)
  for (const [mark, why] of [
    [{ '.dockerenv': '' }, /this is a container/],
    [{ run: { '.containerenv': '' } }, /this is a container/],
  ] as const) {
    t.throws(() => countCores(t.testdir({ ...whole, ...mark } as never)), {
      code: 'coresUnknown',
      message: why,
    })
  }
  t.throws(() => countCores(t.testdir({})), { code: 'coresUnknown', message: /say how many there are/ })
  t.end()
})
