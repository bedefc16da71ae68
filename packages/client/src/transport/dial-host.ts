import dns from 'node:dns'
import { isIP } from 'node:net'
import { clearTimeout, setTimeout } from '../runtime/real-time.ts'
import type { Wire, WireHandlers } from './wire.ts'

type DialIp = (ip: string, handlers: WireHandlers) => Wire

const addressesMax = 16
/** The delay before the next IP address of a host name is dialed, if the earlier addresses have not answered yet. */
const staggerMs = 200

/**
 * Connects to a host, given as an IP address or as a name. If a name resolves to several IP addresses, `attempt`
 * selects the address that is tried first.
 */
export function dialHost(
  host: string,
  attempt: number | undefined,
  handlers: WireHandlers,
  dial: DialIp,
): Wire {
  return isIP(host) === 0 ? new NameWire(host, attempt ?? 0, handlers, dial) : dial(host, handlers)
}

/**
 * A connection to whichever IP address of a host name responds first. A hung node still accepts connections, so the
 * greeting (`hello`) is sent to every dialed address, and the first connection that receives bytes is kept. Only the
 * greeting is written before that choice.
 */
class NameWire implements Wire {
  readonly #handlers: WireHandlers
  readonly #dial: DialIp
  readonly #dialed = new Set<Wire>()
  readonly #open = new Set<Wire>()
  readonly #failures: { readonly ip: string; readonly error: Error | undefined }[] = []
  #greeting: Buffer[] | undefined
  #remainingIps: string[] = []
  #chosen: Wire | undefined
  #timer: NodeJS.Timeout | undefined
  #isClosed = false
  #isUnref = false

  constructor(name: string, attempt: number, handlers: WireHandlers, dial: DialIp) {
    this.#handlers = handlers
    this.#dial = dial
    const hints = process.platform === 'win32' ? 0 : dns.ADDRCONFIG
    dns.lookup(name, { all: true, hints }, (error, found) => {
      if (this.#isClosed) return
      if (error) return this.#end(error)
      const ips = [...new Set(found.map(({ address }) => address))].slice(0, addressesMax)
      const first = attempt % ips.length
      this.#remainingIps = [...ips.slice(first), ...ips.slice(0, first)]
      this.#dialNext()
    })
  }

  get backlog(): number {
    return this.#chosen?.backlog ?? 0
  }

  write(bytes: Buffer): void {
    if (this.#chosen !== undefined) return this.#chosen.write(bytes)
    this.#greeting?.push(bytes)
    for (const wire of this.#open) wire.write(bytes)
  }

  close(gently?: boolean): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    for (const wire of this.#dialed) wire.close(gently)
  }

  unref(): void {
    this.#isUnref = true
    for (const wire of this.#dialed) wire.unref?.()
  }

  knock(onAnswer: () => void): () => void {
    return this.#chosen?.knock?.(onAnswer) ?? (() => undefined)
  }

  #dialNext(): void {
    clearTimeout(this.#timer)
    const ip = this.#remainingIps.shift()
    if (ip === undefined) {
      if (this.#dialed.size === 0) this.#end(this.#failure())
      return
    }
    this.#timer = setTimeout(() => this.#dialNext(), staggerMs).unref()
    const wire = this.#dial(ip, {
      onReached: () => this.#handlers.onReached?.(),
      onOpen: () => this.#opened(wire),
      onData: (chunk) => {
        if (this.#chosen === undefined) this.#choose(wire)
        this.#handlers.onData(chunk)
      },
      onDrain: () => this.#handlers.onDrain(),
      onClose: (error) => {
        if (wire === this.#chosen) return this.#end(error)
        this.#dialed.delete(wire)
        this.#open.delete(wire)
        this.#failures.push({ ip, error })
        this.#dialNext()
      },
    })
    this.#dialed.add(wire)
    if (this.#isUnref) wire.unref?.()
  }

  #opened(wire: Wire): void {
    this.#open.add(wire)
    if (this.#greeting !== undefined) for (const bytes of this.#greeting) wire.write(bytes)
    else {
      this.#greeting = []
      this.#handlers.onOpen()
    }
  }

  #choose(chosen: Wire): void {
    clearTimeout(this.#timer)
    this.#chosen = chosen
    for (const wire of this.#dialed) if (wire !== chosen) wire.close()
  }

  #failure(): Error | undefined {
    const [first, second] = this.#failures
    if (second === undefined) return first?.error
    const each = this.#failures.map(({ ip, error }) => `${ip}: ${error?.message ?? 'closed the connection'}`)
    return new Error(each.join(', '), { cause: first?.error })
  }

  #end(error: Error | undefined): void {
    this.close()
    this.#handlers.onClose(error)
  }
}
