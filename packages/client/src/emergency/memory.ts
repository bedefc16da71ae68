import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const CACHED_MAX = 100_000
const INSTALLATION = ['installation']

/**
 * What the cluster has said, for the time without it. Each fact is a small file beside the journals, so the processes of a
 * machine share it, also those that start during the outage.
 */
export class Memory {
  readonly #folder: string | undefined
  readonly #onError: (error: unknown) => void
  /** What this process has written last, as JSON. */
  readonly #written = new Map<string, string>()

  /** @param folder undefined: only this process remembers */
  constructor(folder: string | undefined, onError: (error: unknown) => void) {
    this.#folder = folder === undefined ? undefined : join(folder, 'remembered')
    this.#onError = onError
  }

  /** That of the cluster's license key. */
  get installationId(): string | undefined {
    const id = this.read(INSTALLATION)
    return typeof id === 'string' ? id : undefined
  }

  /** A cluster without a key has none. */
  set installationId(id: string | undefined) {
    if (id !== undefined && id !== '') this.write(INSTALLATION, id)
  }

  read(key: readonly string[]): unknown {
    const name = JSON.stringify(key)
    try {
      return JSON.parse(readFileSync(this.#fileOf(name), 'utf8'))
    } catch {
      // There is no folder, or nobody could write the file.
      const text = this.#written.get(name)
      return text === undefined ? undefined : JSON.parse(text)
    }
  }

  /** Costs nothing if this process wrote the same before. */
  write(key: readonly string[], value: unknown): void {
    const [name, text] = [JSON.stringify(key), JSON.stringify(value)]
    if (this.#written.get(name) === text) return
    if (this.#written.size >= CACHED_MAX) this.#written.clear()
    this.#written.set(name, text)
    if (this.#folder === undefined) return
    const file = this.#fileOf(name)
    try {
      mkdirSync(this.#folder, { recursive: true })
      writeFileSync(`${file}.${process.pid}`, text)
      renameSync(`${file}.${process.pid}`, file)
    } catch (error) {
      this.#onError(error)
    }
  }

  #fileOf(name: string): string {
    const hash = createHash('sha256').update(name).digest('hex').slice(0, 32)
    return this.#folder === undefined ? '' : join(this.#folder, `${hash}.json`)
  }
}
