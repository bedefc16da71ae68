import { createConnection, createServer, type Socket } from 'node:net'
import { parseAddress } from '@tranca/protocol'
import type { Test } from 'tap'

/** A way to an address that can be pulled: then nothing passes any more, and neither end is told. */
export class Cable {
  readonly #ends = new Map<Socket, Socket>()
  #isPulled = false

  /** Whoever connects to `from` reaches `to`. */
  static async lay(t: Test, from: string, to: string): Promise<Cable> {
    const cable = new Cable()
    const server = createServer((near) => cable.#join(near, createConnection(parseAddress(to))))
    await new Promise<void>((resolve) => server.listen(parseAddress(from), resolve))
    t.teardown(() => {
      server.close()
      for (const end of cable.#ends.keys()) end.destroy()
    })
    return cable
  }

  pull(): void {
    this.#isPulled = true
    for (const end of this.#ends.keys()) end.pause()
  }

  plug(): void {
    this.#isPulled = false
    for (const [end, other] of this.#ends) {
      if (other.destroyed) end.destroy()
      else end.resume()
    }
  }

  #join(near: Socket, far: Socket): void {
    for (const [end, other] of [
      [near, far],
      [far, near],
    ] as const) {
      this.#ends.set(end, other)
      end.on('data', (chunk) => other.write(chunk))
      end.on('error', () => {})
      end.on('close', () => {
        if (this.#isPulled && !other.destroyed) return
        other.destroy()
        this.#ends.delete(end)
        this.#ends.delete(other)
      })
      if (this.#isPulled) end.pause()
    }
  }
}
