import { getHeapStatistics } from 'node:v8'

const MIB = 2 ** 20

interface HeapFacts {
  /**
   * The Node.js flags: first those of NODE_OPTIONS, then those of the command line. If a flag is repeated, the last
   * value applies.
   */
  readonly flags: readonly string[]
  /** V8's heap limit for the old and the young generation together. */
  readonly limitBytes: number
}

/** Returns the maximum size of the old generation of this process's V8 heap, in bytes. */
export function heapBytesOf({ flags, limitBytes }: HeapFacts = ownFacts()): number {
  const oldBytes = bytesOfFlag(flags, 'max-old-space-size')
  // Use `--max-old-space-size` only if it is below V8's real heap limit, because a program can change NODE_OPTIONS
  // after V8 has read it.
  if (oldBytes > 0 && oldBytes < limitBytes) return oldBytes
  // V8's young generation consists of three semi-spaces. V8 makes them smaller if the heap is small.
  const youngBytes = 3 * bytesOfFlag(flags, 'max-semi-space-size') || Math.min(96 * MIB, limitBytes / 4)
  return Math.floor(Math.max(limitBytes - youngBytes, limitBytes / 8) / MIB) * MIB
}

/** Returns the value of a V8 size flag, converted from MiB to bytes, or 0 if the flag is not given. */
function bytesOfFlag(flags: readonly string[], name: string): number {
  const form = new RegExp(`^--?${name}=(\\d+)$`)
  const sizes = flags.flatMap((flag) => form.exec(flag.replaceAll('_', '-').replaceAll('"', ''))?.[1] ?? [])
  return Number(sizes.at(-1) ?? 0) * MIB
}

function ownFacts(): HeapFacts {
  return {
    flags: [...(process.env.NODE_OPTIONS ?? '').split(/\s+/), ...process.execArgv],
    limitBytes: getHeapStatistics().heap_size_limit,
  }
}
