import type { DocumentInput } from '@tranca/tool/internal'
import { type SettlementStart, uploadLimits } from '../../api/settlement.ts'
import { PageProblem, say } from './problems.ts'

const { chunkSize, keptSizeMax } = uploadLimits

/**
 * The uploaded files of one list, joined end to end. They stay in the browser, so they cost the member no memory or
 * disk.
 */
export class Upload {
  readonly size: number
  readonly #files: readonly { name: string; size: number; start: number; got: number }[]
  /** The bytes of all files, if they are sent in advance. */
  readonly #whole: Buffer | undefined
  /** The cached chunks by their offset, the oldest first. */
  readonly #chunks = new Map<number, Uint8Array>()
  readonly #fetch: (offset: number) => Promise<Uint8Array>

  constructor({ files, isInteractive }: SettlementStart, fetch: (offset: number) => Promise<Uint8Array>) {
    let end = 0
    this.#files = files.map((file) => {
      end += file.size
      return { ...file, start: end - file.size, got: isInteractive ? file.size : 0 }
    })
    this.size = end
    this.#whole = isInteractive ? undefined : Buffer.alloc(end)
    this.#fetch = fetch
  }

  /** Takes the next bytes of a file that is sent beforehand. */
  add({ file: at, offset, bytes }: { file: number; offset: number; bytes: Uint8Array }): void {
    const file = this.#files[at]
    if (file === undefined) throw new PageProblem(410, say('planGone'))
    const { name, size, start, got } = file
    if (offset !== got || got + bytes.length > size)
      throw new PageProblem(400, say('wrongSize', { file: name, got: got + bytes.length, size }))
    this.#whole?.set(bytes, start + got)
    file.got += bytes.length
  }

  inputs(): DocumentInput[] {
    return this.#files.map(({ name, size, start, got }) => {
      if (got !== size) throw new PageProblem(400, say('wrongSize', { file: name, got, size }))
      const read = async (position: number, length: number) => {
        const parts: Uint8Array[] = []
        for await (const part of this.#between(start + position, start + Math.min(size, position + length)))
          parts.push(part)
        return Buffer.concat(parts)
      }
      return {
        label: name,
        chunks: this.#between(start, start + size),
        source: { size, read },
        isPipe: false,
      }
    })
  }

  async *#between(from: number, to: number): AsyncGenerator<Uint8Array> {
    const chunks = this.#chunks
    for (let offset = from - (from % chunkSize); Math.max(from, offset) < to; offset += chunkSize) {
      const chunk =
        chunks.get(offset) ?? this.#whole?.subarray(offset, offset + chunkSize) ?? (await this.#fetch(offset))
      if (chunks.set(offset, chunk).size * chunkSize > keptSizeMax) chunks.delete(chunks.keys().next().value!)
      yield chunk.subarray(Math.max(0, from - offset), to - offset)
    }
  }
}
