import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import * as client from '@tranca/client'
import { parseAddress, systemClock, tlsTransport } from '@tranca/client/internal'
import { clientOf } from '../../earlier-build.ts'
import type { Store } from '../going-back/databases.ts'
import { Switch } from '../going-back/switch.ts'
import type { Scene } from './day.ts'

/** The members tell machines apart by their address. */
const ADDRESS = '127.0.0.9'

/** A machine with a namespace of its own, whose cable can be moved. Its programs run in this process, until the day ends. */
export class Pc {
  readonly namespace: string
  readonly #scene: Scene<Store>
  readonly #client: typeof client
  /** One for each member, at the address that its certificate names. */
  readonly #wires: readonly Switch[]
  /** The client keeps its marks for each clock, so the drill's own connections do not get them. */
  readonly #clock = { ...systemClock }

  private constructor(scene: Scene<Store>, library: typeof client, wires: readonly Switch[]) {
    this.namespace = `pc_${scene.random.below(2 ** 31)}`
    this.#scene = scene
    this.#client = library
    this.#wires = wires
  }

  /** It is not plugged in yet. */
  static async open(scene: Scene<Store>): Promise<Pc> {
    const { build, addresses } = scene.rig
    const library = build === undefined ? client : await import(pathToFileURL(clientOf(build)).href)
    const wires = await Promise.all(addresses.map((address) => Switch.open(parseAddress(address).host)))
    for (const wire of wires) scene.defer(() => wire.close())
    return new Pc(scene, library, wires)
  }

  connector(options: { readonly ttlMs?: number } = {}): client.Connector {
    const { addresses, credentials } = this.#scene.rig
    const { ca, cert, key } = credentials
    const tls = tlsTransport({
      ca: readFileSync(ca),
      cert: readFileSync(cert),
      key: readFileSync(key),
    })
    const transport: client.Transport = {
      dial: (address, handlers) =>
        tls.dial(address.replace(/\d+$/, String(this.#wires[addresses.indexOf(address)]!.port)), handlers),
    }
    const connector = new this.#client.Connector({
      addresses,
      namespace: this.namespace,
      client: 'pc',
      clock: this.#clock,
      transport,
      ...options,
    })
    this.#scene.defer(() => connector.close())
    return connector
  }

  plugIntoProduction(): void {
    for (const [at, address] of this.#scene.rig.addresses.entries())
      this.#wires[at]!.lead({ ...parseAddress(address), localAddress: ADDRESS })
  }

  /** @param sockets the file that leads to each member of another network */
  plugInto(sockets: readonly string[]): void {
    for (const [at, path] of sockets.entries()) this.#wires[at]!.lead({ path })
  }

  unplug(): void {
    for (const wire of this.#wires) wire.unplug()
  }
}
