// Needs: cluster
import { chmodSync, existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemDisk, writeBackup } from '@tranca/storage'
import { pino } from 'pino'
import t from 'tap'
import { planRestore, restoreNode } from '../src/index.ts'
import { chooseBackupFolder } from '../src/recovery/backup-folder.ts'
import { belongsToCluster } from '../src/recovery/earlier-cluster.ts'
import { TestCluster, until } from './cluster-kit.ts'

t.setTimeout(300_000)

/** Writes a backup into the member's default backup folder. */
async function backUp(cluster: TestCluster, id: number): Promise<string> {
  const folder = `${cluster.dataOf(id)}.backups`
  mkdirSync(folder)
  const file = join(folder, 'by-hand.tranca')
  await writeBackup(systemDisk(), file, cluster.admin.backup(cluster.addresses[id - 1]!))
  return file
}

async function wipe(cluster: TestCluster, ...ids: number[]): Promise<void> {
  for (const id of ids) await cluster.crashNode(id)
  for (const id of ids) rmSync(cluster.dataOf(id), { recursive: true })
}

const reasonsOf = async (cluster: TestCluster, id: number) => (await cluster.health(id)).reasons.join('\n')
const whenVoting = (cluster: TestCluster, id: number) =>
  until(`n${id} votes`, async () => ['leader', 'follower'].includes((await cluster.status(id)).role))

t.test('a member with a new disk joins its cluster, although it has a backup', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  await backUp(cluster, 3)
  await wipe(cluster, 3)
  await cluster.startNode(3)
  await whenVoting(cluster, 3)
  t.equal(await belongsToCluster(cluster.configOf(3)), true)
})

t.test('a backup of a cluster with another name does not stop the first start', async (t) => {
  const cluster = await TestCluster.start(t, 1, { cluster: 'test-2' })
  await backUp(cluster, 1)
  await wipe(cluster, 1)
  await cluster.startNode(1, { cluster: 'test' })
  await whenVoting(cluster, 1)
  t.equal(await belongsToCluster(cluster.configOf(1)), true)
})

t.test('a founder that waits for the others belongs to no cluster yet', async (t) => {
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  t.equal(await belongsToCluster(cluster.configOf(1)), false)
  await cluster.startNode(1)
  t.equal(await belongsToCluster(cluster.configOf(1)), false)
})

t.test('one backup keeps all empty members from founding, and they join the restored cluster', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const file = await backUp(cluster, 3)
  await wipe(cluster, 1, 2, 3)
  let log = ''
  await cluster.startNode(3, {}, pino({}, { write: (line: string) => (log += line) }))
  for (const id of [1, 2]) await cluster.startNode(id)
  for (const id of [1, 2, 3])
    await until(`n${id} has met all`, async () => !(await reasonsOf(cluster, id)).includes('waits for'))
  t.match(log, /by-hand\.tranca is a backup of an earlier one.*tranca restore/)
  t.match(await reasonsOf(cluster, 3), /by-hand\.tranca is a backup of an earlier one.*tranca restore/)
  for (const id of [1, 2]) t.match(await reasonsOf(cluster, id), /'n3' has a sign of.*tranca restore/)
  for (const id of [1, 2, 3]) t.equal(await belongsToCluster(cluster.configOf(id)), false)

  await cluster.stopNode(1)
  const config = cluster.configOf(1)
  const ignored = cluster.members.flatMap(({ peer, client }) => [peer, client])
  await restoreNode(await planRestore({ config, from: [file], ignored }), { config, by: 'test' })
  await cluster.startNode(1)
  for (const id of [1, 2, 3]) await whenVoting(cluster, id)
  t.ok(existsSync(file))
})

t.test('a damaged backup counts too, and the member founds a cluster once it is moved away', async (t) => {
  const cluster = await TestCluster.prepare(t, 1, t.testdir({ 'n1.backups': { 'test-n1-old.tranca': '' } }))
  await cluster.startNode(1)
  t.match(await reasonsOf(cluster, 1), /founds no new cluster/)
  await cluster.stopNode(1)
  rmSync(`${cluster.dataOf(1)}.backups`, { recursive: true })
  await cluster.startNode(1)
  await whenVoting(cluster, 1)
})

t.test(
  'only its own user can read the data of a member',
  { skip: process.platform === 'win32' },
  async (t) => {
    const cluster = await TestCluster.start(t, 1)
    const mode = () => statSync(cluster.dataOf(1)).mode & 0o777
    t.equal(mode(), 0o700)
    await cluster.stopNode(1)
    chmodSync(cluster.dataOf(1), 0o755)
    await cluster.startNode(1)
    t.equal(mode(), 0o700, 'also in a directory of an earlier release')
  },
)

t.test('backups go beside the data, or into it if no folder can be made there', async (t) => {
  const directory = t.testdir()
  const cluster = await TestCluster.prepare(t, 1, directory)
  const folderWith = (more: object) => chooseBackupFolder(cluster.configOf(1, more))
  t.equal(folderWith({}), join(directory, 'n1.backups'))
  t.equal(folderWith({ backup: { keep: 3 } }), join(directory, 'n1.backups'))
  t.equal(folderWith({ backup: { directory: 'other' } }), join(directory, 'other'))
  // Not even root can make a folder in a file.
  writeFileSync(join(directory, 'closed'), '')
  t.equal(folderWith({ data: 'closed/n1' }), join(directory, 'closed/n1/backups'))
})
