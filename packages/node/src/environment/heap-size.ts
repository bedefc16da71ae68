import { getHeapStatistics } from 'node:v8'

const MIB = 2 ** 20

interface HeapFacts {
  /** Those of NODE_OPTIONS, then those of the command line: the last one counts. */
  readonly flags: readonly string[]
  /** V8's limit for the old and the young generation together. */
  readonly limitBytes: number
  readonly nodeMajor: number
}

/** The size to which the old generation of this process may grow. */
export function heapBytesOf({ flags, limitBytes, nodeMajor }: HeapFacts = ownFacts()): number {
  const oldBytes = bytesOfFlag(flags, 'max-old-space-size')
  // A program can change NODE_OPTIONS after V8 has read it.
  if (oldBytes > 0 && oldBytes < limitBytes) return oldBytes
  // The young generation is three semi-spaces. V8 makes them smaller for a small heap.
  const youngBytes =
    3 * bytesOfFlag(flags, 'max-semi-space-size') ||
    Math.min((nodeMajor < 23 ? 48 : 192) * MIB, limitBytes / 4)
  return Math.floor(Math.max(limitBytes - youngBytes, limitBytes / 8) / MIB) * MIB
}

/** 0: the flag is not given. */
function bytesOfFlag(flags: readonly string[], name: string): number {
  const form = new RegExp(`^--?${name}=(\\d+)$`)
  const sizes = flags.flatMap((flag) => form.exec(flag.replaceAll('_', '-').replaceAll('"', ''))?.[1] ?? [])
  return Number(sizes.at(-1) ?? 0) * MIB
}

function ownFacts(): HeapFacts {
  return {
    flags: [...(process.env.NODE_OPTIONS ?? '').split(/\s+/), ...process.execArgv],
    limitBytes: getHeapStatistics().heap_size_limit,
    nodeMajor: Number.parseInt(process.versions.node, 10),
  }
}
