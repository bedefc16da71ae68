import { createHash } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { openAdmin } from '@tranca/client'
import { choosePorts } from '@tranca/dev-cluster'
import { openGateway } from '@tranca/gateway'
import { type Assessment, collectFacts, type Facts } from '@tranca/health'
import { generateKeyPair } from '@tranca/license-key'
import { monitorOptions, monitorSites, people } from '@tranca/monitor'
import { type Clock, type Config, openNode, parseConfig } from '@tranca/node'
import type { Evaluator } from '@tranca/node/internal/evaluator'
import { until } from '@tranca/tool/until'
import type { Test } from 'tap'
import { letterOf } from '../src/alarm/letter.ts'
import { lookOf } from '../src/alarm/troubles.ts'
import { run } from '../src/run.ts'
import { Texts } from '../src/texts/index.ts'
import { memoryIo } from './kit.ts'
import { keyFile } from './tenants/provider.ts'

/** Members in this process, with all that shows their findings. A round begins only when the test says so. Each token is its name. */
export async function startWatched(t: Test, size: number, evaluatorOf: (config: Config) => Evaluator) {
  const home = t.testdir()
  const vendor = generateKeyPair()
  writeFileSync(join(home, 'vendor'), vendor.publicKeyPem)
  const ports = await choosePorts('free', size)
  const members = ports.map(({ client, peer }, at) => ({
    id: at + 1,
    name: `n${at + 1}`,
    client: `127.0.0.1:${client}`,
    peer: `127.0.0.1:${peer}`,
  }))
  const addresses = members.map(({ client }) => client)
  const tokens = ['root', 'shop', 'bakery', 'till'].map((name) => {
    writeFileSync(join(home, name), name, { mode: 0o600 })
    return {
      name,
      role: name === 'root' ? 'admin' : 'client',
      sha256: createHash('sha256').update(name).digest('hex'),
    }
  })
  const rights = [
    ...['shop', 'bakery'].map((client) => ({ client, namespaces: [client] })),
    { client: 'till', namespaces: ['shop'], names: { sequence: ['receipt'] } },
  ]
  const time = { aheadMs: 0, goalMs: 0 }
  /** A member has one timer for its rounds: the pause, or the time limit. */
  const timers = new Map<number, () => void>()
  let onTimer = (): void => {}
  const clockOf = (id: number): Clock => ({
    nowMs: () => performance.now() + time.aheadMs,
    wallMs: () => Date.now() + time.aheadMs,
    endOfTurn: setImmediate,
    after(ms, callback) {
      if (time.aheadMs < time.goalMs && new Error().stack!.split('\n')[2]!.includes('ticker'))
        time.aheadMs += 500
      if (ms < 3_000 || !new Error().stack!.split('\n')[2]!.includes('finding-rounds'))
        return clearTimeout.bind(undefined, setTimeout(callback, ms))
      timers.set(id, callback)
      onTimer()
      return () => void timers.delete(id)
    },
  })
  const open = (id: number) => {
    const settings = {
      ...{ cluster: 'host', id, data: `n${id}`, members, log: { level: 'silent' } },
      listen: { admin: `127.0.0.1:${ports[id - 1]!.admin}` },
      license: { vendorPublicKey: 'vendor' },
      access: { tokens, rights },
    }
    const config = parseConfig(JSON.stringify(settings), join(home, `n${id}.yml`))
    return openNode(config, { environment: { clock: clockOf(id), evaluator: evaluatorOf(config) } })
  }
  const nodes = await Promise.all(members.map(({ id }) => open(id)))
  const admin = openAdmin(addresses, { auth: 'root', deadlineMs: 60_000 })
  const gateway = await openGateway({
    listen: '127.0.0.1:0',
    cluster: { nodes: addresses },
    sites: monitorSites,
    people,
    ...monitorOptions(),
  })
  t.teardown(async () => {
    await Promise.all([admin.close(), gateway.close()])
    await Promise.all(nodes.map((node) => node.close()))
  })
  await admin.request({ op: 'key.install', file: keyFile(vendor.privateKeyPem) })
  const get = (url: string, who: string) =>
    fetch(url, { headers: who ? { authorization: `Bearer ${who}` } : {} })
  const page = (id: number, path: string, who = 'root') =>
    get(`http://127.0.0.1:${ports[id - 1]!.admin}${path}`, who)
  return {
    addresses,
    admin,
    gateway,
    page,
    /** In small steps between ticks, because a member takes a jump for a pause of its own. */
    passTime(ms: number) {
      time.goalMs += ms
      return until(`${ms} ms`, () => time.aheadMs >= time.goalMs)
    },
    stop: (id: number) => nodes[id - 1]!.close(),
    async start(id: number): Promise<void> {
      nodes[id - 1] = await open(id)
    },
    leader: () =>
      until('a leader and all votes', async () => {
        const all = (await admin.statusOfAll()).flatMap((one) => (one.ok ? [one.status] : []))
        const isWhole = all.every(
          ({ members, role }) => ['leader', 'follower'].includes(role) && members.every(({ alive }) => alive),
        )
        return isWhole && all.find(({ service }) => service)?.node
      }),
    fireTimer: (id: number) => timers.get(id)!(),
    round: (id: number) =>
      new Promise<void>((resolve) => {
        timers.get(id)!()
        onTimer = resolve
      }),
    /** Each as `code severity count`. */
    async metric(id: number, who?: string): Promise<string[]> {
      const text = await (await page(id, '/metrics', who)).text()
      return [...text.matchAll(/^tranca_findings\{code="(\w+)",severity="(\w+)".* (\d+)$/gm)].map((found) =>
        found.slice(1).join(' '),
      )
    },
    async command(args: readonly string[], who = 'root'): Promise<{ code: number; out: string }> {
      const io = memoryIo({ XDG_STATE_HOME: home }, () => Date.now())
      const code = await run(
        [...args, '-a', addresses.join(), '--token-file', join(home, who), '--timeout', '1m'],
        io,
      )
      return { code, out: io.out() }
    },
    /** The first event of the stream that every page reads. */
    async monitor(): Promise<Assessment & { cards: { finding: { code: string } }[] }> {
      const { body } = await get(`${gateway.url}/v1/monitor/now`, 'root')
      let text = ''
      for await (const part of body!.pipeThrough(new TextDecoderStream())) {
        text += part
        const [, data] = /^data: ?(.+)\n/m.exec(text) ?? []
        if (data !== undefined) return JSON.parse(data)
      }
      throw new Error(`no event: ${text}`)
    },
    async alarm(facts?: Facts) {
      const texts = new Texts('en')
      const look = lookOf(facts ?? (await collectFacts(admin, await admin.statusOfAll(), Date.now()))!, texts)
      const news = { begun: look.troubles, missed: [], over: [], remaining: [] }
      return letterOf(news, texts, { cluster: 'host', id: 1, members }, look)
    },
  }
}
