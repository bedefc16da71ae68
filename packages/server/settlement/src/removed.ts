import { RefusedError } from '@tranca/client'
import type { Reader, Requester } from '@tranca/client/internal'
import { passing } from '@tranca/client/internal'
import { fitsPattern } from '@tranca/protocol/internal'
import type { CounterName } from './counter-keys.ts'

const LOOKUPS_MAX = 10_000

type NameState = 'known' | 'removed' | 'unknown'

/**
 * Finds out whether each sequence name in a document list is known to the cluster, removed or unknown, and caches the
 * result. If sequences were removed with a wildcard pattern, one request is enough for all names that match the
 * pattern.
 */
export class SequenceNames {
  readonly #session: Requester
  readonly #states = new Map<string, NameState>()
  readonly #patterns: string[] = []

  constructor(session: Requester) {
    this.#session = session
  }

  async stateOf(name: string): Promise<NameState> {
    const known = this.#states.get(name)
    if (known !== undefined) return known
    if (this.#patterns.some((pattern) => fitsPattern(name, pattern))) return 'removed'
    if (this.#states.size >= LOOKUPS_MAX) return 'unknown'
    const { namespace } = this.#session
    const found = await this.#session
      .request({ op: 'sequence.get', namespace, name, scope: { company: '', branch: '' } })
      .catch(passing('unknownSequence', 'sequenceRemoved', 'denied'))
    const isRemoved = found instanceof RefusedError && found.code === 'sequenceRemoved'
    const pattern = isRemoved ? String(found.detail.pattern) : ''
    if (pattern.endsWith('*')) this.#patterns.push(pattern)
    const state = isRemoved ? 'removed' : found instanceof Error ? 'unknown' : 'known'
    this.#states.set(name, state)
    return state
  }
}

/** Returns true if the counter no longer exists because its sequence was removed or its period was closed. */
export async function isRemovedCounter(
  reader: Reader,
  { namespace, name, scope }: CounterName,
): Promise<boolean> {
  const found = await reader
    .request({ op: 'sequence.get', namespace, name, scope })
    .catch(passing('unknownSequence', 'sequenceRemoved', 'periodClosed'))
  return found instanceof RefusedError && found.code !== 'unknownSequence'
}
