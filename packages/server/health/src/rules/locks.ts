import { type Examination, examinationsOf, type Facts } from '../facts.ts'
import { type Finding, warn } from '../finding.ts'
import { listOf } from '../verdict/names.ts'

/**
 * Returns the stuck locks that the leader reported. Returns undefined if there is no leader, or if the leader did not
 * report them.
 */
export function stuckLocksIn(facts: Facts): Examination['stuckLocks'] {
  return examinationsOf(facts).find(({ name }) => name === facts.best.name)?.stuckLocks
}

/**
 * Reports stuck locks, whose holder has blocked other requests for a long time. The leader decides which locks are
 * stuck, and names the worst holders that the caller may see.
 */
export function checkStuckLocks(facts: Facts): Finding[] {
  const { count = 0, locks = [] } = stuckLocksIn(facts) ?? {}
  const named = locks.map(({ namespace, name, holder, heldMs, waitedMs, queued, waiters, missed, more }) => {
    const { session, token } = holder
    const values = {
      name: `${namespace}/${name}`,
      namespace,
      lock: name,
      holder: ownerLabel(holder),
      session,
      token,
      heldMs,
    }
    const senders = (missed?.last ?? []).map(ownerLabel).join(', ')
    const names = queued > 0 ? listOf(waiters.map(ownerLabel), queued) : senders
    if (more !== undefined) {
      const several = { ...values, count: more.count, waiters: names }
      // Advise ending the holder's session only if its stuck locks are too many to name. That is the last resort,
      // because the other owners in the session lose their locks too.
      if (more.names === undefined) return warn('manyLocksStuck', several)
      // A leader of the last release sends no tokens, and the command then names only the first lock.
      const { tokens = [] } = more
      const all = [name, ...more.names.slice(0, tokens.length)]
      return warn('locksStuck', { ...several, locks: all, tokens: [token, ...tokens].join() })
    }
    if (waitedMs === undefined)
      return warn('lockRefuses', { ...values, count: missed?.count, ageMs: missed?.ageMs, senders })
    return warn('lockStuck', { ...values, waitedMs, queued, waiters: names })
  })
  const rest = locks.reduce((left, { more }) => left - 1 - (more?.count ?? 0), count)
  return rest > 0 ? [...named, warn('moreLocksStuck', { count: rest })] : named
}

function ownerLabel({ client, owner }: { readonly client: string; readonly owner: string }): string {
  return owner === '' || client === '' ? owner + client : `${owner} (${client})`
}
