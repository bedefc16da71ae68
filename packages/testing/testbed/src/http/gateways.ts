import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import type { RequestOptions } from 'node:https'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { choosePorts, type DevCluster } from '@tranca/dev-cluster'
import { request } from './request.ts'

export const POLL_MS = 10
/** Also on a busy machine. */
export const START_MS = 90_000

/** `tranca` */
export const BIN = fileURLToPath(import.meta.resolve('tranca/bin'))

interface GatewayAddress {
  readonly name: string
  readonly url: string
  readonly bin: string
  readonly config: string
  readonly log: string
}

export interface GatewaySettings {
  /** More variables for each process. */
  readonly env?: Readonly<Record<string, string>>
  /** The section `license` of the configuration. */
  readonly license?: object
  /** The command line of another build. */
  readonly bin?: string
}

/** Gateways in processes of their own (`tranca gateway`), for clients that speak HTTP. They have TLS if the cluster has. */
export class GatewayProcesses {
  readonly #places: readonly GatewayAddress[]
  readonly #signal: AbortSignal
  readonly #env: GatewaySettings['env']
  readonly #tls: RequestOptions | undefined
  readonly #running = new Map<string, ChildProcess>()

  private constructor(
    places: readonly GatewayAddress[],
    signal: AbortSignal,
    env: GatewaySettings['env'],
    cluster: DevCluster,
  ) {
    this.#env = env
    this.#tls = cluster.network.tls as RequestOptions | undefined
    this.#places = places
    this.#signal = signal
  }

  static async open(
    cluster: DevCluster,
    count: number,
    signal: AbortSignal,
    { env, license, bin = BIN }: GatewaySettings = {},
  ): Promise<GatewayProcesses> {
    const { directory, members, tls } = cluster
    const ports = await choosePorts('free', count)
    const places = ports.map(({ client }, number): GatewayAddress => {
      const name = `g${number + 1}`
      const config = join(directory, `${name}.json`)
      const known = members.map(({ id, name, peer, client }) => ({ id, name, peer, client }))
      const http = `127.0.0.1:${client}`
      const text = {
        cluster: 'dev',
        id: 1,
        data: name,
        members: known,
        listen: { http },
        // In drills of the network, members have hosts of their own.
        insecure: tls === undefined && known.some(({ client }) => !client.startsWith('127.')),
        tls: tls && { ca: tls.ca, ...tls.member(members[0]!.name) },
        license,
        log: { level: 'warn' },
      }
      writeFileSync(config, JSON.stringify(text))
      return {
        name,
        bin,
        url: `${tls ? 'https' : 'http'}://${http}`,
        config,
        log: join(directory, `${name}.log`),
      }
    })
    const gateways = new GatewayProcesses(places, signal, env, cluster)
    try {
      await Promise.all(places.map(({ name }) => gateways.start(name)))
      return gateways
    } catch (error) {
      gateways.close()
      throw error
    }
  }

  get names(): readonly string[] {
    return this.#places.map(({ name }) => name)
  }

  get urls(): readonly string[] {
    return this.#places.map(({ url }) => url)
  }

  async start(name: string): Promise<void> {
    const { bin, config, log, url } = this.#places.find((place) => place.name === name)!
    const file = openSync(log, 'a')
    const child = spawn(process.execPath, [bin, 'gateway', '--config', config], {
      env: { ...process.env, ...this.#env },
      stdio: ['ignore', file, file],
    })
    closeSync(file)
    this.#running.set(name, child)
    await this.#untilReady(name, url)
  }

  pidOf(name: string): number {
    return this.#running.get(name)!.pid!
  }

  async kill(name: string): Promise<void> {
    const child = this.#running.get(name)!
    const ended = once(child, 'exit')
    child.kill('SIGKILL')
    await ended
  }

  close(): void {
    for (const child of this.#running.values()) child.kill('SIGKILL')
  }

  async #isHealthy(url: string): Promise<boolean> {
    const answer = await request(`${url}/v1/health`, { ...this.#tls, agent: false }).catch(() => undefined)
    return answer?.status === 200
  }

  async #untilReady(name: string, url: string): Promise<void> {
    const endMs = performance.now() + START_MS
    while (performance.now() < endMs) {
      if (await this.#isHealthy(url)) return
      await delay(POLL_MS, undefined, { signal: this.#signal })
    }
    throw new Error(`${name} did not answer within ${START_MS} ms`)
  }
}
