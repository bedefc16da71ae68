// Needs: cluster
// Copies of members' directories and new addresses, with TLS: certificates are copied, too, and name no addresses.
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { openAdmin } from '@tranca/client'
import { choosePorts, type DevMember, MemberProcess, startDevCluster } from '@tranca/dev-cluster'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { until } from './kit.ts'

t.setTimeout(800_000)

const cluster = await startDevCluster({
  directory: `${t.testdir()}/dev`,
  members: 3,
  ports: 'free',
  tls: true,
  timing: { heartbeatMs: 50, electionMs: 1_000 },
})
t.teardown(() => cluster.close())
await cluster.whenReady()
const client = openAdmin(cluster.addresses, { ...cluster.network, deadlineMs: 60_000 })
t.teardown(() => client.close())

type Place = readonly [from: string, to: string]

function elsewhere(address: string, port: number): string {
  return address.replace(/\d+$/, String(port))
}

function replaced(text: string, places: readonly Place[]): string {
  return places.reduce((now, [from, to]) => now.replaceAll(from, to), text)
}

async function inLedger() {
  const { members } = await client.request({ op: 'member.list' })
  return members.map(({ id, peer, client: at }) => ({ id, peer, client: at }))
}

async function areAllOk(): Promise<boolean> {
  const all = await Promise.all(
    cluster.members.map((one) => client.ask(one.client, 'health').catch(() => undefined)),
  )
  return all.every((one) => one?.health.ok)
}

/** A copy, with the certificates of its original, configured for other places. */
function startCopy(original: DevMember, places: readonly Place[]): MemberProcess {
  const config = original.config.replace('.yml', '-copy.yml')
  const text = readFileSync(original.config, 'utf8').replace(/^data: .*$/m, `data: ${original.data}-copy`)
  writeFileSync(config, replaced(text, places))
  return new MemberProcess(config, `${original.log}-copy`)
}

await t.test('two copies beside production end with a sentence, and change nothing', async (t) => {
  const originals = ['n2', 'n3'].map((name) => cluster.member(name))
  for (const { name, data } of originals) {
    await cluster.stop(name)
    cpSync(data, `${data}-copy`, { recursive: true })
    await cluster.restart(name)
    await cluster.whenReady()
  }
  await until('all are ok', areAllOk)
  const before = await inLedger()
  const ports = await choosePorts('free', 2)
  const places = originals.flatMap(({ peer, client, admin }, at): Place[] => [
    [peer, elsewhere(peer, ports[at]!.peer)],
    [client, elsewhere(client, ports[at]!.client)],
    [admin, elsewhere(admin, ports[at]!.admin)],
  ])
  for (const copy of originals.map((original) => startCopy(original, places))) {
    const { code } = await copy.whenExited
    t.equal(code, exitCodes.usage, 'so that systemd leaves it alone')
    t.match(copy.lastWords(5), /this directory is a copy of a member that runs/)
  }
  t.same(await inLedger(), before)
  await until('all are ok', areAllOk)
})

await t.test('all get new addresses while all are stopped', async (t) => {
  for (const { name } of cluster.members) await cluster.stop(name)
  const ports = await choosePorts('free', 3)
  const places = cluster.members.map(({ peer }, at): Place => [peer, elsewhere(peer, ports[at]!.peer)])
  for (const { config } of cluster.members)
    writeFileSync(config, replaced(readFileSync(config, 'utf8'), places))
  for (const { name } of cluster.members) await cluster.restart(name)
  await cluster.whenReady()
  await until('the ledger follows', async () => {
    const members = await inLedger()
    return members.every(({ peer }) => places.some(([, to]) => to === peer))
  })
  await until('all are ok', areAllOk)
  t.equal((await inLedger()).length, 3)
})

await t.test('a member that was removed ends with 0', async (t) => {
  const third = cluster.member('n3')
  await client.request({ op: 'member.remove', id: third.id })
  await until('its process has ended', () => !third.running)
  t.match(readFileSync(third.log, 'utf8'), /member 3 was removed from the cluster at 20.*: it stops/)
})
