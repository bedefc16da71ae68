// Needs: time
// The recorded clusters of all releases go on, wherever the conversion of their data is interrupted.
import { connect } from '@tranca/client'
import { featureLevel, levelMin } from '@tranca/protocol'
import { releases } from '@tranca/tool/internal/releases'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { clientOptions } from '../src/workload/client-options.ts'
import { finish, pass, reach } from '../src/world/reach.ts'
import { readRecorded, recordedCluster } from './scene/recorded-cluster.ts'

type Scene = Awaited<ReturnType<typeof recordedCluster>>

/** The first release also converts its directories. The last two write the tails that users have most often. */
const sweptWhole = [
  releases[0]!,
  ...releases.filter(({ level }) => level === levelMin - 1 || level === levelMin),
]

const scope = { company: '01', branch: '0101' }

/** Every member runs the live ledger, and has a checkpoint of it. */
const isConverted = ({ cluster }: Scene) =>
  cluster.isWhole && cluster.members.every(({ replica }) => replica?.ledger.level === featureLevel)

/** Returns what a program gets from the converted cluster, and whether the members agree. */
async function outcomeOf(scene: Scene): Promise<object> {
  const { world, cluster } = scene
  if (!(await reach(world, () => isConverted(scene))))
    return { problem: world.violation?.reason ?? 'no conversion' }
  const options = clientOptions(world, world.addHost('erp'))
  const work = async () => {
    const session = await connect({ addresses: cluster.clientAddresses, namespace: 'erp', ...options })
    const reserve = async (where: typeof scope) =>
      (await session.request({ op: 'sequence.reserve', owner: 'z', name: 'nf', scope: where })).value
    const { first } = await session.request({ op: 'sequence.next', owner: 'z', name: 'order', scope })
    return {
      // The last entry of n1 was never acknowledged. It drew 000101, and counts only if n1 wins the election.
      order: first === '000102' ? '000101' : first,
      invoices: [
        await reserve(scope),
        await reserve(scope),
        await reserve({ company: '02 ', branch: '01  ' }),
      ],
      lock: await session
        .request({ op: 'lock.acquire', owner: 'z', locks: [{ name: 'SA1' }] })
        .catch(({ code }) => code),
    }
  }
  const got = await finish(world, 'the program', work())
  await reach(world, () => new Set(cluster.members.map(({ replica }) => replica?.applied)).size === 1)
  const ledgers = new Set(cluster.members.map((member) => member.rows().join('\n'))).size
  return { ...got, ledgers, problem: world.violation?.reason }
}

const whole = {
  order: '000101',
  invoices: ['000003', '000005', '000502'],
  lock: 'held',
  ledgers: 1,
  problem: undefined,
}

for (const release of releases) {
  const { commit } = release
  await t.test(`the cluster of ${commit} loses nothing in a crash during its conversion`, async (t) => {
    const recorded = await readRecorded(commit, t.testdir())
    const stride = sweptWhole.includes(release) ? 1 : 7
    let crashes = 0
    for (let step = 1 + (testSeed() % stride), hasCrashed = true; hasCrashed; step += stride) {
      const scene = await recordedCluster(recorded, 1_000 * testSeed() + step)
      const { world, cluster, random } = scene
      // Each member loses its power at its own call to the disk with this number.
      for (const { disk } of cluster.members) disk.crashIn = step
      cluster.keepUp()
      const hasFallen = () => cluster.members.some(({ disk }) => disk.crashIn === 0)
      await reach(world, () => hasFallen() || isConverted(scene))
      // The checkpoint of the raise is written after the member has begun to use the live ledger.
      if (!hasFallen()) await pass(world, 100)
      hasCrashed = hasFallen()
      if (random.chance(0.3)) for (const member of cluster.members) member.crash({ machine: true })
      await reach(world, () => isConverted(scene))
      for (const { disk } of cluster.members) disk.heal()
      t.strictSame(await outcomeOf(scene), whole, `call ${step}`)
      crashes += Number(hasCrashed)
    }
    t.ok(crashes * stride >= 7, `${crashes} crashes`)
  })
}

await t.test('a member that lags gets a snapshot of old data, and the two are a majority', async (t) => {
  const recorded = await readRecorded(
    releases.find(({ level }) => level === levelMin - 1)!.commit,
    t.testdir(),
  )
  const scene = await recordedCluster(recorded, testSeed(), { entries: 5, size: 1 << 20, keepSize: 0 })
  const { world, cluster, lines } = scene
  const n2 = cluster.members[1]!
  n2.restartMs = Number.POSITIVE_INFINITY
  cluster.keepUp()
  t.ok(await reach(world, () => cluster.leader !== undefined))
  // The raise cannot be committed without n3, so this snapshot is from before it.
  t.match(
    lines.filter((line) => /snapshot installed| serves /.test(line)),
    [/n3 +snapshot installed/, /n1 +serves/],
  )
  n2.restartMs = 0
  t.strictSame(await outcomeOf(scene), whole)
})
