import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { choosePorts, type DevCluster, type DevMember, MemberProcess } from '@tranca/dev-cluster'
import { limits } from './limits.ts'
import type { Places } from './system.ts'
import { within } from './within.ts'

/** A copy that is told that its original runs ends with this code, which systemd never restarts. */
const REFUSED = 2

/** Directories and configurations of the members of a development cluster. */
export class MemberPlaces implements Places {
  readonly #cluster: DevCluster
  readonly #signal: AbortSignal
  /** Copies, and the configurations that they shall be started with. */
  readonly #copies = new Map<string, string>()
  readonly #running: MemberProcess[] = []

  constructor(cluster: DevCluster, signal: AbortSignal) {
    this.#cluster = cluster
    this.#signal = signal
  }

  async move(members: readonly string[]): Promise<void> {
    const moving = members.map((name) => this.#cluster.member(name))
    const ports = await choosePorts('free', moving.length)
    const places = moving.map((member, at) => [member.peer, elsewhere(member.peer, ports[at]!.peer)] as const)
    for (const { config } of this.#cluster.members) {
      // Through a name that no address has: one member may come where another was.
      let text = readFileSync(config, 'utf8')
      for (const [at, [from]] of places.entries()) text = text.replaceAll(from, `<${at}>`)
      for (const [at, [, to]] of places.entries()) text = text.replaceAll(`<${at}>`, to)
      writeFileSync(config, text)
    }
  }

  async copy(name: string): Promise<void> {
    const { data } = this.#cluster.member(name)
    cpSync(data, `${data}-copy`, { recursive: true })
    this.#copies.set(name, `${data}-copy`)
  }

  async copiesRefused(): Promise<void> {
    const originals = [...this.#copies.keys()].map((name) => this.#cluster.member(name))
    const ports = await choosePorts('free', originals.length)
    const places = originals.flatMap(({ peer, client, admin }, at) => [
      [peer, elsewhere(peer, ports[at]!.peer)] as const,
      [client, elsewhere(client, ports[at]!.client)] as const,
      [admin, elsewhere(admin, ports[at]!.admin)] as const,
    ])
    this.#running.push(...originals.map((original) => this.#startCopy(original, places)))
    await Promise.all(
      this.#running.map(async (copy) => {
        const { code, signal } = await within(copy.whenExited, 'the end of a copy', this.#signal)
        if (code === REFUSED) return
        const words = copy.lastWords(limits.messagesShown)
        throw new Error(`a copy ended with ${signal ?? `exit code ${code}`}, expected ${REFUSED}: ${words}`)
      }),
    )
  }

  close(): void {
    for (const copy of this.#running) copy.kill('SIGKILL')
  }

  /** All copies know where the others are, as somebody has it who restores a cluster on other machines. */
  #startCopy(original: DevMember, places: readonly (readonly [string, string])[]): MemberProcess {
    const data = this.#copies.get(original.name)!
    let text = readFileSync(original.config, 'utf8').replace(/^data: .*$/m, `data: ${data}`)
    for (const [from, to] of places) text = text.replaceAll(from, to)
    const config = original.config.replace(/\.yml$/, '-copy.yml')
    writeFileSync(config, text)
    return new MemberProcess(config, `${original.log}-copy`)
  }
}

function elsewhere(address: string, port: number): string {
  return address.replace(/\d+$/, String(port))
}
