// Needs: cluster
import { cpSync, rmSync } from 'node:fs'
import { pino } from 'pino'
import t from 'tap'
import { TestCluster, until } from './cluster-kit.ts'

t.setTimeout(800_000)

/** Resolves when the node says so in its log. */
function said(wanted: string): { logger: pino.Logger; heard: Promise<void> } {
  let resolve: () => void = () => {}
  const heard = new Promise<void>((done) => {
    resolve = done
  })
  const write = (line: string) => {
    if ((JSON.parse(line) as { msg: string }).msg === wanted) resolve()
  }
  return { logger: pino({ level: 'info' }, { write }), heard }
}

t.test('founders that were killed before they had founded do so when they are back (O42)', async (t) => {
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  const onlyOne = async (id: number) => {
    await cluster.startNode(id)
    await cluster.stopNode(id)
  }
  for (const id of [2, 3]) {
    await onlyOne(id)
    cpSync(cluster.dataOf(id), `${cluster.dataOf(id)}-new`, { recursive: true })
  }
  // Nobody stands for election meanwhile: what a founder has acknowledged, it may not come back without.
  const timing = { heartbeatMs: 10_000, electionMs: 60_000 }
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id, { timing })))
  await until('the first one has founded', async () => {
    const { health } = await cluster.admin.ask(cluster.addresses[0]!, 'health')
    return health.reasons.includes('no leader is known')
  })
  for (const id of [2, 3, 1]) await cluster.crashNode(id)
  // As if only the first one had come so far.
  for (const id of [2, 3]) {
    rmSync(cluster.dataOf(id), { recursive: true })
    cpSync(`${cluster.dataOf(id)}-new`, cluster.dataOf(id), { recursive: true })
    // The start in which they were met is counted.
    await onlyOne(id)
  }
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id)))
  await cluster.whenServing()
  const { members } = await cluster.admin.request({ op: 'member.list' })
  t.equal(members.length, 3)
})

t.test('a founder that waits says for whom, where it should be and why it is not there', async (t) => {
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  await cluster.startNode(1)
  await until('both are named', async () => {
    const { health } = await cluster.admin.ask(cluster.addresses[0]!, 'health')
    const words = health.reasons.join(' ')
    return cluster.members
      .slice(1)
      .every(({ name, peer }) => words.includes(`'${name}' (${peer}: connection refused)`))
  })
  await cluster.startNode(2)
  await until('only one is named', async () => {
    const { health } = await cluster.admin.ask(cluster.addresses[0]!, 'health')
    return !health.reasons.join(' ').includes("'n2'") && health.reasons.join(' ').includes("'n3'")
  })
  await cluster.startNode(3)
  await cluster.whenServing()
})

t.test('a founder that was wiped meanwhile does not found again', async (t) => {
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  await Promise.all([1, 2, 3].map((id) => cluster.startNode(id)))
  await cluster.whenServing()
  await cluster.crashNode(3)
  rmSync(cluster.dataOf(3), { recursive: true })
  const { logger, heard } = said('takes part without a vote until it has caught up')
  await cluster.startNode(3, {}, logger)
  await heard
  await until('it votes again', async () => {
    const { health } = await cluster.admin.ask(cluster.addresses[2]!, 'health')
    return health.ok
  })
})
