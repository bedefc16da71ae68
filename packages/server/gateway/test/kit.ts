import { existsSync } from 'node:fs'
import { type Node, openNode, parseConfig } from '@tranca/node'
import { freePorts } from '@tranca/tool/free-ports'
import type { Test } from 'tap'
import { type Gateway, type GatewayOptions, openGateway } from '../src/index.ts'

/** A cluster of one member in this process, with a gateway before it. */
export interface TestGateway {
  readonly node: Node
  readonly gateway: Gateway
  readonly address: string
  /** Ends the member, and starts it again with its data. */
  stop(): Promise<void>
  start(): Promise<void>
  /** Asks the gateway, and reads the JSON of the answer. */
  ask(path: string, init?: RequestInit): Promise<GatewayAnswer>
}

export interface GatewayAnswer {
  readonly status: number
  readonly headers: Headers
  // biome-ignore lint/suspicious/noExplicitAny: each test knows what it asked for
  readonly body: any
}

export async function startPlace(
  t: Test,
  { config = {}, ...options }: Partial<GatewayOptions> & { readonly config?: object } = {},
): Promise<TestGateway> {
  const [peer, client] = await freePorts(2)
  const address = `127.0.0.1:${client}`
  const members = [{ id: 1, name: 'n1', peer: `127.0.0.1:${peer}`, client: address }]
  const text = () =>
    JSON.stringify({
      cluster: 'test',
      id: 1,
      data: 'n1',
      members,
      log: { level: 'silent' },
      ...config,
    })
  // The test may have put its own files there.
  const home = existsSync(t.testdirName) ? t.testdirName : t.testdir()
  const open = () => openNode(parseConfig(text(), `${home}/n1.yml`))
  let node = await open()
  t.teardown(() => node.close())
  const gateway = await openGateway({ listen: '127.0.0.1:0', cluster: { nodes: [address] }, ...options })
  t.teardown(() => gateway.close())
  const stop = () => node.close()
  const start = async () => {
    node = await open()
  }
  return { node, gateway, address, stop, start, ask: (path, init) => ask(gateway.url + path, init) }
}

async function ask(url: string, init?: RequestInit): Promise<GatewayAnswer> {
  const answer = await fetch(url, init)
  const text = await answer.text()
  return { status: answer.status, headers: answer.headers, body: text === '' ? undefined : JSON.parse(text) }
}
