import { keyIdOfLine, newSuccessions, SUCCESSIONS_MAX, type Succession } from '@tranca/license-key/internal'
import { expect } from '@tranca/messages'
import { invalid } from '../result.ts'
import type { State } from '../state.ts'

// A succession is a signed statement that the vendor has replaced one signing key with another. The leader verifies
// each succession before proposing it. The ledger stores them, so that every later leader trusts the same vendor keys.

/**
 * The limit on stored successions (replacements of the vendor's signing key). It allows several chains, because an
 * administrator may configure a vendor key that has different predecessors.
 */
const FOLLOWED_MAX = 4 * SUCCESSIONS_MAX

/**
 * Returns a refusal if the offered successions (replacements of the vendor's signing key) contradict a stored one or
 * exceed the limit. The ledger checks this itself, because another succession may have been stored since the leader
 * checked.
 */
export function successionRefusal({ licenses }: State, offered: readonly Succession[] = []) {
  const followed = licenses.validity.successions
  for (const { predecessor, successor } of offered) {
    const first = followed.find((each) => each.predecessor === predecessor)?.successor ?? successor
    if (first === successor) continue
    return invalid('successions', keyIdOfLine(successor), expect('oneOf', { options: [keyIdOfLine(first)] }))
  }
  const count = followed.length + newSuccessions(followed, offered).length
  if (count <= FOLLOWED_MAX) return undefined
  return invalid('successions', count, expect('length', { min: 0, max: FOLLOWED_MAX }))
}

export function followSuccessions(
  { licenses, history }: State,
  offered: readonly Succession[] = [],
  by = '',
): void {
  for (const succession of newSuccessions(licenses.validity.successions, offered)) {
    licenses.validity.follow(succession)
    const { predecessor, successor } = succession
    history.write('license.vendorKey', { by, name: keyIdOfLine(successor), value: keyIdOfLine(predecessor) })
  }
}
