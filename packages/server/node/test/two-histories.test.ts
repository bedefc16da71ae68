// Needs: cluster
import { cpSync, rmSync } from 'node:fs'
import { readDirectory, systemDisk } from '@tranca/storage'
import t, { type Test } from 'tap'
import { gapless, TestCluster, until } from './cluster-kit.ts'

/** Where the two histories part, and how far the copies are from it. */
interface Trial {
  readonly name: string
  /** Starts of all members before the copies are made, so that their terms are behind. */
  readonly electionsAfterCopy: boolean
  /** Checkpoints so often that logs are cut behind them. */
  readonly isCut: boolean
  /** Numbers that are issued before the copies are made, after that, and by the copies. */
  readonly before: number
  readonly after: number
  readonly again: number
}

/** The entries of a stopped member's log behind its checkpoint. */
async function heldBy(directory: string): Promise<string[]> {
  const { checkpoint, entries } = await readDirectory(systemDisk(), directory)
  return [
    `checkpoint ${checkpoint.index} ${checkpoint.sum}`,
    ...entries.map(({ index, term, data }) => `${index} ${term} ${Buffer.from(data).toString('base64')}`),
  ]
}

async function fork(t: Test, trial: Trial): Promise<void> {
  const more = trial.isCut ? { checkpoint: { entries: 20, size: 65_536 } } : {}
  const cluster = await TestCluster.start(t, 3, more)
  const session = await cluster.session({ ttlMs: 120_000 })
  const orders = session.owner('u').sequence('SC5')
  await orders.define(gapless)
  const take = async (count: number): Promise<string> => {
    let last = ''
    for (let i = 0; i < count; i++) {
      const number = await orders.reserve()
      await number.confirm()
      last = number.value
    }
    return last
  }
  await take(trial.before)
  await cluster.whenEqual()
  const copies = new Map<number, string>()
  // Of one moment: neither remembers of the other what its copy does not know.
  for (const id of [2, 3]) await cluster.stopNode(id)
  for (const id of [2, 3]) {
    copies.set(id, `${cluster.dataOf(id)}-old`)
    cpSync(cluster.dataOf(id), copies.get(id)!, { recursive: true })
  }
  for (const id of [2, 3]) await cluster.startNode(id)
  await cluster.whenServing()
  if (trial.electionsAfterCopy) {
    for (const id of [2, 3]) {
      await cluster.stopNode(id)
      await cluster.startNode(id)
      await cluster.whenServing()
    }
  }
  const issued = await take(trial.after)
  // No client remembers the numbers that will be lost.
  await session.close()
  cluster.forgetMark()
  await cluster.whenEqual()
  for (const id of [1, 2, 3]) await cluster.crashNode(id)
  const held = await heldBy(cluster.dataOf(1))
  for (const id of [2, 3]) {
    rmSync(cluster.dataOf(id), { recursive: true })
    cpSync(copies.get(id)!, cluster.dataOf(id), { recursive: true })
  }

  // The one that knows is away: the copies vouch for each other, and issue the same numbers again.
  await Promise.all([2, 3].map((id) => cluster.startNode(id)))
  await cluster.whenServing()
  const other = await cluster.session({ ttlMs: 120_000 })
  const again = other.owner('v').sequence('SC5')
  for (let i = 0; i < trial.again; i++) await (await again.reserve()).confirm()

  await cluster.startNode(1)
  const healthOf = async (id: number) =>
    (await cluster.admin.ask(cluster.addresses[id - 1]!, 'health')).health
  await until('all three say that there are two histories', async () => {
    for (const id of [1, 2, 3]) {
      const { ok, reasons } = await healthOf(id)
      if (ok || !reasons.some((reason) => /two histories|less than it had|remembers more/.test(reason))) {
        return false
      }
    }
    return true
  })
  const one = await healthOf(1)
  t.match(one.reasons.join(), /tranca node repair|accepts nothing/, 'what to do')
  // Those that serve go on as after a restore, and what the first one holds stays as it is.
  const leader = await cluster.leader()
  await until('the sequences are held', async () => (await cluster.status(leader)).held === 1)
  t.match((await cluster.status(leader)).setBack, { proof: 'ahead', witness: 'n1' })
  await (await cluster.session()).owner('v').lock('A')
  t.not(leader, 1)
  const { members } = await cluster.status(leader)
  t.match(
    members.find(({ id }) => id === 1),
    { state: /forked|doubted/ },
  )
  await cluster.stopNode(1)
  await cluster.startNode(1)
  await until('it says so after a start as well', async () => {
    const { reasons } = await healthOf(1)
    return reasons.some((reason) => /two histories|less than it had/.test(reason))
  })
  await cluster.stopNode(1)
  t.same(await heldBy(cluster.dataOf(1)), held, `its log, with numbers up to ${issued}, is as it was`)
}

const small = { before: 5, again: 3 }
const trials: readonly Trial[] = [
  { ...small, name: 'at equal terms', electionsAfterCopy: false, isCut: false, after: 4 },
  { ...small, name: 'at different terms', electionsAfterCopy: true, isCut: false, after: 4 },
  {
    name: 'logs cut behind checkpoints',
    electionsAfterCopy: false,
    isCut: true,
    before: 60,
    after: 30,
    again: 60,
  },
  {
    name: 'the copies went further',
    electionsAfterCopy: false,
    isCut: false,
    before: 5,
    after: 2,
    again: 30,
  },
]

for (const trial of trials) {
  t.test(`two histories are never silent: ${trial.name} (O39)`, (t) => fork(t, trial))
}
