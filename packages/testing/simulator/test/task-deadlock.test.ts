import { Connector, type Owner, type TrancaError } from '@tranca/client'
import t from 'tap'
import { Outage } from './scene/outage.ts'

type Hold = (owner: Owner, name: string, work: () => Promise<unknown>) => Promise<unknown>

const withLock: Hold = (owner, name, work) => owner.withLock(name, work)
const plainLock: Hold = async (owner, name, work) => {
  const lock = await owner.lock(name)
  return work().finally(() => lock.release())
}

for (const [title, hold, holdMs, isNested, expected] of [
  ['a cycle of plain locks ends', plainLock, 500, true, ['deadlock', 'done']],
  ['tasks with one plain lock each wait crosswise', plainLock, 5_000, false, ['done', 'done']],
  ['tasks with one withLock each wait for any time', withLock, 60_000, false, ['done', 'done']],
] as const) {
  await t.test(title, async (t) => {
    const scene = new Outage(1, t.testdir(), { size: 1 })
    await scene.ready()
    const host = scene.world.addHost('erp')
    const tranca = new Connector(scene.optionsOf(host))
    const pause = () => scene.pause(host, holdMs)
    const run = async (first: string, second: string): Promise<string> => {
      const owner = tranca.owner(first)
      const next = () => hold(owner, second, async () => undefined)
      if (isNested) await hold(owner, first, () => pause().then(next))
      else await Promise.all([hold(owner, first, pause), scene.pause(host, 500).then(next)])
      return 'done'
    }
    await scene.awaits('a session', tranca.session())
    const ends = [run('a', 'b'), run('b', 'a')].map((end) => end.catch(({ code }: TrancaError) => code))
    t.strictSame((await scene.awaits('both', Promise.all(ends))).sort(), expected)
  })
}

for (const [title, hold] of [
  ['withLock', withLock],
  ['a plain lock', plainLock],
] as const) {
  await t.test(`a list of the same owner waits for ${title}`, async (t) => {
    const scene = new Outage(1, t.testdir(), { size: 1 })
    await scene.ready()
    const host = scene.world.addHost('erp')
    const tranca = new Connector(scene.optionsOf(host))
    await scene.awaits('a session', tranca.session())
    const owner = tranca.owner('maria')
    const order: string[] = []
    const take = async (who: string, afterMs: number, names: string[], within?: null) => {
      await scene.pause(host, afterMs)
      await owner.withLock(names, () => order.push(who), { within })
    }
    const holder = hold(owner, 'A', () => take('holder', 1_000, ['B']))
    await scene.awaits(
      'all',
      Promise.all([holder, take('list', 500, ['A', 'B', 'C']), take('later', 3_000, ['C'])]),
    )
    t.strictSame(order, ['holder', 'list', 'later'], 'the holder passes the list')

    order.length = 0
    const slow = hold(owner, 'A', () => scene.pause(host, 3_000))
    await scene.awaits(
      'all',
      Promise.all([slow, take('list', 500, ['A', 'B']), take('later', 1_000, ['B'], null)]),
    )
    t.strictSame(order, ['list', 'later'], 'a call within nothing does not')

    const itself = hold(owner, 'A', () => owner.lock(['A', 'B'], { waitMs: 500 })).catch(String)
    t.match(
      await scene.awaits('the time-out', itself),
      /timeout.*may be the caller itself.*within: lock.*within: null/,
    )
  })
}
