import { expect } from '@tranca/messages'
import { blocksNewCounters } from '../core.ts'
import { heavyStepMax, type Step } from '../job/step.ts'
import { ACCEPTED_MAX, NAME_LENGTH_MAX, REASON_LENGTH_MAX } from '../limits.ts'
import { byCodeUnits, isName, isOwner, nameKey, nameOf, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { closedNamespaces } from '../recovery/hold.ts'
import { changeLoss, forgetNewCounters } from '../recovery/new-counters.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { claimAt, setHeldFrom } from './holds.ts'
import { placeOf, scopeOf, unknownSequence } from './locate.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import { countersByTableKey } from './table-keys.ts'

// The operation `sequence.accept`. After a restore, an administrator declares that the lost log entries issued no
// number of a sequence, so its counters may issue numbers again. With an empty name, the declaration covers every
// sequence of the namespace, including sequences that do not exist yet.

interface Looked extends Found {
  /** The key of the accepted sequence, or the name of the namespace if all its sequences are accepted. */
  readonly parent: string
  /** True if the request accepts the whole namespace for the first time since the restore. */
  readonly isNew: boolean
}

export const sequenceAccept: SessionCommand<'sequence.accept', Looked> = {
  look({ sequences, core }, { namespace }, { owner, name, reason }) {
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    if (name !== '' && !isName(name))
      return invalid('name', name, expect('lengthOrNone', { min: 1, max: NAME_LENGTH_MAX }))
    if (typeof reason !== 'string' || reason.length < 1 || reason.length > REASON_LENGTH_MAX) {
      return refuse('badReason', { length: reason.length, min: 1, max: REASON_LENGTH_MAX })
    }
    const sequence = sequences.table.get(nameKey(namespace, name))
    if (name !== '' && sequence === undefined) return unknownSequence(sequences, namespace, name)
    const accepted = core.loss?.accepted ?? []
    const isNew = name === '' && blocksNewCounters(core.loss, namespace)
    if (isNew && accepted.length >= ACCEPTED_MAX) return refuse('namesExceeded', { max: ACCEPTED_MAX })
    const parent = sequence?.key ?? namespace
    return checkClaims(sequences, namespace, `${parent}\0`) ?? { ok: true, parent, isNew }
  },

  take(state, session, { name, reason, everywhere }, { parent, isNew }) {
    const { sequences, core, history } = state
    const { namespace } = session
    const held = sequences.heldCounters.table
    const count = name === '' ? held.in(namespace).size : held.countBelow(parent)
    const prefix = `${parent}\0`
    if (count > core.limits.stepMax) core.jobs.add({ kind: 'accept', prefix, after: '', index: core.index })
    else for (const counter of [...held.from(prefix)]) release(sequences, counter)
    if (isNew) changeLoss(core, { accepted: [...core.loss!.accepted, namespace].sort(byCodeUnits) })
    if (name === '') forgetNewCounters(sequences, namespace)
    if (isNew && everywhere && closedNamespaces(state).length === 0) changeLoss(core, { isAccepted: true })
    if (count > 0 || isNew)
      history.record('sequence.accepted', session, { name, value: String(count), reason, namespace })
    return { ok: true, value: { count } }
  },
}

/**
 * Runs one step of a large `sequence.accept`: releases the next batch of counters that a restore has put on hold. A
 * counter stays on hold if its hold began after the administrator's request, or if a client has reported a committed
 * number above the counter's last number.
 */
export const acceptStep: Step<'accept'> = ({ sequences, core }, work) => {
  const max = heavyStepMax(core.limits)
  const counters = sequences.heldCounters.table.take(work.prefix, work.after, max)
  for (const counter of counters) {
    if (counter.heldFrom <= work.index && claimAt(sequences, placeOf(counter)) === undefined)
      release(sequences, counter)
  }
  return counters.length < max ? undefined : { ...work, after: counters.at(-1)!.key }
}

function release(sequences: Sequences, counter: Counter): void {
  setHeldFrom(sequences, counter, 0)
  sequences.claims.answer(counter)
}

/**
 * Refuses to release counters that are on hold if a client has reported a committed number above the last number of one
 * of them. The refusal names the first of these counters.
 */
function checkClaims(sequences: Sequences, namespace: string, prefix: string): Refusal | undefined {
  const committedOf = (counter: Counter) => claimAt(sequences, placeOf(counter))
  const claimed = [...sequences.claims.table.in(namespace).keys()].map(nameOf)
  const [first] = countersByTableKey(sequences, namespace, claimed)
    .filter((one) => one.heldFrom > 0 && one.key.startsWith(prefix) && committedOf(one) !== undefined)
    .sort((a, b) => byCodeUnits(a.key, b.key))
  if (first === undefined) return undefined
  const { sequence, heldFrom, last } = first
  const detail = { name: nameOf(sequence.key), heldFrom, last, committed: committedOf(first)! }
  return refuse('sequenceHeld', { ...detail, ...scopeOf(first) })
}
