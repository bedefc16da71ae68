import { type Kind, kinds } from './namespace.ts'
import type { Namespaces } from './namespaces.ts'

type BytesByKind = Record<Kind, number>

/** A snapshot of the namespaces' estimated memory use. Comparing two snapshots shows which data has grown. */
export interface Sizes {
  readonly dataBytes: number
  readonly namespaceCount: number
  readonly ofAll: Readonly<BytesByKind>
  readonly byNamespace: ReadonlyMap<string, Readonly<BytesByKind>>
}

export function sizesOf({ byName, dataBytes }: Namespaces, minBytes: number): Sizes {
  const ofAll = Object.fromEntries(kinds.map((kind) => [kind, 0])) as BytesByKind
  const byNamespace = new Map<string, BytesByKind>()
  for (const one of byName.values()) {
    for (const kind of kinds) ofAll[kind] += one.sizeOf(kind)
    if (one.totalBytes + one.reportedBytes >= minBytes)
      byNamespace.set(one.name, { ...one.bytes, requests: one.sizeOf('requests') })
  }
  return { dataBytes, namespaceCount: byName.size, ofAll, byNamespace }
}
