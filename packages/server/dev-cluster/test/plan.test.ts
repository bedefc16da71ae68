import { existsSync, mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { startDevCluster } from '../src/dev-cluster.ts'
import { openPlan } from '../src/plan.ts'

const root = t.testdir()
let made = 0

/** A folder with the plan of a cluster whose ports are counted from 7000. */
async function planned() {
  const directory = join(root, `folder-${made++}`)
  const open = (ports: number | 'default' | 'free', fresh = false) =>
    openPlan({ directory, members: 3, fresh, ports, hosts: undefined })
  const plan = await open(7000)
  return { directory, plan, open }
}

await t.test('a folder that has its ports goes on with them, also if they are asked for again', async (t) => {
  const { plan, open } = await planned()
  t.same(
    plan.members.map(({ client }) => client),
    ['127.0.0.1:7000', '127.0.0.1:7001', '127.0.0.1:7002'],
  )
  t.same(await open(7000), plan)
  t.same(await open('default'), plan)
  t.same(await open('free'), plan)
})

await t.test('other ports than the folder has are refused, and a fresh cluster takes them', async (t) => {
  const { directory, plan, open } = await planned()
  const detail = { directory, found: '127.0.0.1:7000, 127.0.0.1:7001, 127.0.0.1:7002', asked: 7001 }
  await t.rejects(open(7001), { code: 'DEV_PORTS_DIFFER', detail })
  t.same(await open('default'), plan, 'a refusal changes nothing')
  const fresh = await open(7001, true)
  t.same(
    fresh.members.map(({ client }) => client),
    ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'],
  )
})

await t.test('a fresh start leaves the folder itself, on which a disk may be mounted', async (t) => {
  const { directory, open } = await planned()
  mkdirSync(join(directory, 'n1'))
  await open('free', true)
  t.same(readdirSync(directory), ['cluster.json'])
})

await t.test('if one member cannot be started, none stays: it would keep this process', async (t) => {
  const directory = join(root, 'broken')
  mkdirSync(join(directory, 'n2.yml'), { recursive: true })
  await t.rejects(startDevCluster({ directory, ports: 'free' }), { code: 'EISDIR' })
  t.notOk(existsSync(`${directory}.pid`))
})
