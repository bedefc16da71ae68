import { NodeError } from '../errors.ts'
import { say } from '../texts/errors.ts'
import type { Source } from './source.ts'

/**
 * Which of several sources is furthest, by Raft's rule: the later term of the last entry, then the later index.
 *
 * @throws NodeError SOURCES_DIFFER where they cannot be of one history: then one of them has to be chosen by hand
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
 * The first index at which two sources differ though both know it to be committed. Two histories often have equal terms:
 * only the running checksum of the log tells them apart then.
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
