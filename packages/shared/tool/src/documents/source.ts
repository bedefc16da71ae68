import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { checkUnpacked } from './limits.ts'

/** The bytes of a file, on a disk, in memory or in a browser. */
export interface Source {
  readonly size: number
  /** Reads `length` bytes from `position`, or fewer at the end of the file. */
  read(position: number, length: number): Promise<Buffer>
}

export function inMemory(bytes: Buffer): Source {
  return { size: bytes.length, read: async (position, length) => bytes.subarray(position, position + length) }
}

export async function collected(chunks: AsyncIterable<Uint8Array>, sizeMax: number): Promise<Source> {
  const all: Uint8Array[] = []
  let size = 0
  for await (const chunk of chunks) {
    size += chunk.length
    checkUnpacked(size, sizeMax)
    all.push(chunk)
  }
  return inMemory(Buffer.concat(all))
}

export async function withFile<T>(path: string, work: (source: Source) => Promise<T>): Promise<T> {
  const descriptor = openSync(path, 'r')
  try {
    const { size } = fstatSync(descriptor)
    return await work({
      size,
      async read(position, length) {
        const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(length, size - position)))
        return bytes.subarray(0, readSync(descriptor, bytes, 0, bytes.length, position))
      },
    })
  } finally {
    closeSync(descriptor)
  }
}

export function wholeOf(source: Source, sizeMax: number): Promise<Buffer> {
  checkUnpacked(source.size, sizeMax)
  return source.read(0, source.size)
}
