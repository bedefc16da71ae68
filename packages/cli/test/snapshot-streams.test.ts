// Needs: cluster, time
// A ledger reaches a member that needs all of it, plain and under TLS, whatever the size of the ledger.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Authority, makeAuthority, type Subject } from '@tranca/certificates/authority'
import { type ConnectOptions, connect, openAdmin } from '@tranca/client'
import { choosePorts } from '@tranca/dev-cluster'
import { type Node, openNode, parseConfig, repairNode } from '@tranca/node'
import t, { type Test } from 'tap'
import { calmTiming, until } from './kit.ts'

t.setTimeout(800_000)

/** Of a row with a name of 500 characters, a chunk of 256 KiB holds about so many. */
const rowsPerChunk = 450

/** Nodes in this process, with certificates or without. */
class Cluster {
  readonly #directory: string
  readonly #authority: Authority | undefined
  readonly #nodes = new Map<number, Node>()
  readonly #members: { id: number; name: string; client: string; peer: string }[]
  readonly #reach: ConnectOptions['tls']

  constructor(
    directory: string,
    members: { id: number; name: string; client: string; peer: string }[],
    secure?: { authority: Authority; reach: ConnectOptions['tls'] },
  ) {
    this.#directory = directory
    this.#members = members
    this.#authority = secure?.authority
    this.#reach = secure?.reach
  }

  static async open(t: Test, isSecure: boolean, size: number): Promise<Cluster> {
    const directory = t.testdir()
    const members = (await choosePorts('free', size)).map((own, at) => ({
      id: at + 1,
      name: `n${at + 1}`,
      client: `127.0.0.1:${own.client}`,
      peer: `127.0.0.1:${own.peer}`,
    }))
    if (!isSecure) return new Cluster(directory, members)
    const root = await makeAuthority('erp', { nowMs: Date.now(), days: 30 })
    const authority = await Authority.open(root)
    writeFileSync(join(directory, 'ca.crt'), root.cert)
    const { cert, key } = await issue(authority, { kind: 'admin', name: 'admin' })
    return new Cluster(directory, members, { authority, reach: { ca: root.cert, cert, key } })
  }

  get reach() {
    return {
      addresses: this.#members.filter(({ id }) => this.#nodes.has(id)).map(({ client }) => client),
      ...(this.#reach && { tls: this.#reach }),
    }
  }

  member(id: number) {
    return this.#members[id - 1]!
  }

  async start(id: number): Promise<void> {
    this.#nodes.set(id, await openNode(await this.#config(id)))
  }

  async stop(id: number): Promise<void> {
    await this.#nodes.get(id)?.close()
    this.#nodes.delete(id)
  }

  async repair(id: number): Promise<void> {
    await repairNode(await this.#config(id))
  }

  async close(): Promise<void> {
    await Promise.all([...this.#nodes.keys()].map((id) => this.stop(id)))
  }

  async #config(id: number) {
    const directory = join(this.#directory, `n${id}`)
    mkdirSync(directory, { recursive: true })
    const { name, client, peer } = this.member(id)
    if (this.#authority) {
      const { cert, key } = await issue(this.#authority, { kind: 'member', id, name, hosts: ['127.0.0.1'] })
      writeFileSync(join(directory, 'own.crt'), cert)
      writeFileSync(join(directory, 'own.key'), key, { mode: 0o600 })
    }
    const config = {
      cluster: 'erp',
      id,
      data: join(directory, 'data'),
      members: this.#members.slice(0, 3),
      ...(id > 3 && { listen: { client, peer } }),
      timing: calmTiming,
      log: { level: 'silent' },
      // Whoever is away for a moment is behind all logs.
      checkpoint: { entries: 20, size: 64 * 1024, keepSize: 0 },
      storage: { segmentSize: 2 * 1024 * 1024 },
      ...(this.#authority && {
        tls: {
          ca: join(this.#directory, 'ca.crt'),
          cert: join(directory, 'own.crt'),
          key: join(directory, 'own.key'),
        },
      }),
    }
    return parseConfig(JSON.stringify(config), join(directory, 'node.yml'))
  }
}

function issue(authority: Authority, subject: Subject) {
  return authority.issue(subject, { nowMs: Date.now(), days: 30 })
}

for (const isSecure of [false, true]) {
  t.test(isSecure ? 'with TLS' : 'without TLS', async (t) => {
    const cluster = await Cluster.open(t, isSecure, 6)
    await Promise.all([1, 2, 3].map((id) => cluster.start(id)))
    const session = await connect({
      ...cluster.reach,
      namespace: 'production',
      client: 'erp',
      deadlineMs: 60_000,
    })
    const admin = openAdmin(cluster.reach.addresses, cluster.reach)
    t.teardown(async () => {
      await session.close({ deadlineMs: 0 })
      await admin.close()
      await cluster.close()
    })
    const owner = session.owner('u')
    let locks = 0
    const grow = async (to: number): Promise<void> => {
      while (locks < to) {
        const some = Array.from({ length: Math.min(500, to - locks) }, () => `${locks++}`.padStart(500, 'x'))
        await Promise.all(some.map((name) => owner.lock(name)))
      }
    }
    const arrives = (id: number) =>
      until(`n${id} has all ${locks} locks, and a vote`, async () => {
        const { client } = cluster.member(id)
        const { status } = await admin.ask(client, 'status', { deadlineMs: 60_000 })
        const { health } = await admin.ask(client, 'health', { deadlineMs: 60_000 })
        return status.locks === locks && health.ok
      })
    for (const [at, chunks] of [0.1, 1, 50].entries()) {
      await t.test(`a ledger of ${chunks} chunks`, async (t) => {
        await cluster.stop(3)
        await grow(Math.ceil(chunks * rowsPerChunk))
        await cluster.start(3)
        await arrives(3)
        t.pass('a follower that was far behind')

        await cluster.stop(2)
        await cluster.repair(2)
        await cluster.start(2)
        await arrives(2)
        t.pass('a member that was repaired')

        const id = 4 + at
        await cluster.start(id)
        const { name, client, peer } = cluster.member(id)
        await admin.request({ op: 'member.add', id, name, client, peer }, { deadlineMs: 60_000 })
        await arrives(id)
        t.pass('a member that was added')
      })
    }
  })
}
