import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const CACHED_MAX = 100_000
const INSTALLATION = ['installation']

/**
 * A cache on disk of facts from the cluster, such as sequence definitions, for use while the cluster is unreachable.
 * Each fact is a small file in a subfolder of the emergency journals' folder. So all processes of a machine share the
 * cache, including those that start during the outage.
 */
export class Memory {
  readonly #folder: string | undefined
  readonly #onError: (error: unknown) => void
  /** The value that this process last wrote for each cache key, as JSON. */
  readonly #written = new Map<string, string>()

  /**
   * @param folder the folder in which the cache's subfolder is created, or undefined to keep the cache only in this
   *   process's memory
   */
  constructor(folder: string | undefined, onError: (error: unknown) => void) {
    this.#folder = folder === undefined ? undefined : join(folder, 'remembered')
    this.#onError = onError
  }

  /** The cached installation id of the cluster's license key, or undefined if none is cached. */
  get installationId(): string | undefined {
    const id = this.read(INSTALLATION)
    return typeof id === 'string' ? id : undefined
  }

  /** Caches the installation id. An empty or undefined id is ignored: a cluster without a license key has no id. */
  set installationId(id: string | undefined) {
    if (id !== undefined && id !== '') this.write(INSTALLATION, id)
  }

  read(key: readonly string[]): unknown {
    const name = JSON.stringify(key)
    try {
      return JSON.parse(readFileSync(this.#fileOf(name), 'utf8'))
    } catch {
      // The cache file is missing or unreadable, for example because no folder is configured. Use the value in this
      // process's memory instead, if there is one.
      const text = this.#written.get(name)
      return text === undefined ? undefined : JSON.parse(text)
    }
  }

  /**
   * Stores a value in the cache and in its file. Does no disk I/O if this process last wrote the same value for the
   * key.
   */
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
