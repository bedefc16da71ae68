import { NodeError } from '../errors.ts'
import { say } from '../texts/errors.ts'
import type { Source } from './source.ts'

/**
 * Returns the most up-to-date of several restore sources (backups or data directories). Raft's rule decides: the higher
 * term of the last entry, and then the higher index.
 *
 * @throws NodeError SOURCES_DIFFER if the sources cannot come from the same log history. An administrator must then
 *   choose one of them.
 */
export function furthestOf(sources: readonly Source[]): Source {
  const [first, ...others] = sources
  if (first === undefined) throw new NodeError('NO_SOURCE', say('noSource'))
  for (const other of others) {
    const isSame = other.cluster === first.cluster && other.incarnation === first.incarnation
    if (!isSame) {
      throw new NodeError(
        'SOURCES_DIFFER',
        say('otherIncarnations', {
          one: first.path,
          first: named(first),
          other: other.path,
          second: named(other),
        }),
      )
    }
  }
  for (const [at, one] of sources.entries()) {
    for (const other of sources.slice(at + 1)) {
      const fork = forkOf(one, other)
      if (fork === undefined) continue
      throw new NodeError('SOURCES_DIFFER', say('twoHistories', { one: one.path, other: other.path, fork }))
    }
  }
  return sources.reduce((best, one) => (isBehind(best, one) ? one : best))
}

function isBehind(one: Source, other: Source): boolean {
  return other.term !== one.term ? other.term > one.term : other.index > one.index
}

/**
 * Returns the first log index at which two restore sources differ, although both have the entry as committed. Returns
 * undefined if there is none. Two diverged logs often have equal terms, so the running checksum of the log is compared
 * too.
 */
function forkOf(one: Source, other: Source): number | undefined {
  const committed = Math.min(one.committed, other.committed)
  const known = new Map(one.points.map((point) => [point.index, point]))
  return other.points.find(({ index, term, sum }) => {
    const point = known.get(index)
    return index <= committed && point !== undefined && (point.term !== term || point.sum !== sum)
  })?.index
}

function named({ cluster, incarnation }: Source): string {
  return `cluster '${cluster}', incarnation ${incarnation || '1'}`
}
