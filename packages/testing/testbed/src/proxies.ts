import { once } from 'node:events'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { connect, createServer, type Server, type Socket } from 'node:net'
import type { Transport } from '@tranca/client'
import { parseAddress, tcpTransport } from '@tranca/client/internal'

interface Link {
  readonly client: Socket
  /** Undefined: the connection began during a cut. */
  readonly member: Socket | undefined
  /** The process that is cut off, while this connection carries nothing. */
  cutPid: number | undefined
}

/**
 * TCP proxies on loopback, one at the client address of each member. They cut single processes off from the cluster,
 * without root: Linux says in /proc which process has the other end of a connection. TLS passes through unchanged.
 */
export class ClientProxies {
  readonly #servers: Server[] = []
  readonly #links = new Set<Link>()
  readonly #cutPids = new Set<number>()
  readonly #targets = new Map<string, string>()
  #isMute = false

  /** Reaches members without TLS past the proxies. */
  readonly direct: Transport = {
    isPlain: true,
    dial: (address, handlers) => tcpTransport.dial(this.#targets.get(address) ?? address, handlers),
  }

  /** Passes connections to `address` on to `target`. */
  async add(address: string, target: string): Promise<void> {
    const server = createServer({ noDelay: true }, (client) => this.#accept(client, target))
    this.#servers.push(server)
    this.#targets.set(address, target)
    await once(server.listen(parseAddress(address)), 'listening')
  }

  /** From now on no byte passes between this process and the members, and neither side sees a connection end. */
  cut(pid: number): void {
    this.#cutPids.add(pid)
    const ports = localPortsOf(pid)
    for (const link of this.#links) {
      if (!ports.has(link.client.remotePort!)) continue
      link.cutPid = pid
      link.client.unpipe().resume()
      link.member?.unpipe().resume()
    }
  }

  /** Ends the cut. The connections that lost bytes are closed. */
  heal(pid: number): void {
    this.#cutPids.delete(pid)
    for (const link of this.#links) if (link.cutPid === pid) this.#end(link)
  }

  /** The requests of all clients still arrive, but answers and events are lost. */
  mute(): void {
    this.#isMute = true
    for (const link of this.#links) dropAnswers(link)
  }

  /** All connections break, and new ones work. */
  reset(): void {
    this.#isMute = false
    for (const link of this.#links) this.#end(link)
  }

  close(): void {
    for (const server of this.#servers) server.close()
    this.reset()
  }

  #accept(client: Socket, target: string): void {
    const cutPid = [...this.#cutPids].find((pid) => localPortsOf(pid).has(client.remotePort!))
    const member = cutPid === undefined ? connect({ ...parseAddress(target), noDelay: true }) : undefined
    const link: Link = { client, member, cutPid }
    this.#links.add(link)
    for (const socket of [client, member]) {
      socket?.on('error', () => undefined)
      socket?.on('close', (hadError) => {
        if (link.cutPid !== undefined) return
        // After a clean end, the pipe passes the last bytes on and then ends the other side.
        if (hadError || (client.destroyed && member?.destroyed)) this.#end(link)
      })
    }
    if (member === undefined) client.resume()
    else client.pipe(member).pipe(client)
    if (this.#isMute) dropAnswers(link)
  }

  #end(link: Link): void {
    this.#links.delete(link)
    link.client.destroy()
    link.member?.destroy()
  }
}

function dropAnswers({ client, member }: Link): void {
  member
    ?.unpipe()
    .on('end', () => client.end())
    .resume()
}

/** The local ports of the TCP sockets of a process. Java has IPv6 sockets also for IPv4 addresses. */
function localPortsOf(pid: number): Set<number> {
  const files = unlessGone(() => readdirSync(`/proc/${pid}/fd`)) ?? []
  const sockets = new Set(files.map((file) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${file}`))))
  const rows = ['tcp', 'tcp6']
    .flatMap((table) => unlessGone(() => readFileSync(`/proc/net/${table}`, 'latin1').split('\n')) ?? [])
    .map((row) => row.trim().split(/\s+/))
  const own = rows.filter((columns) => sockets.has(`socket:[${columns[9]}]`))
  return new Set(own.map((columns) => Number.parseInt(columns[1]!.split(':')[1]!, 16)))
}

/** A process may end, or close a file, while its entries are read. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code!)) return undefined
    throw error
  }
}
