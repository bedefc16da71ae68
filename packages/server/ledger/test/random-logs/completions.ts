// Fields that depend on each other or on the state, which no schema says. They replace those that were made from the schema.

import { counterKey } from '@tranca/protocol'
import type { Random } from '@tranca/tool'
import type { LockRow } from '../../src/lock/tables.ts'
import type { Session } from './clients.ts'
import type { Member } from './member.ts'
import type { Fields } from './requests.ts'
import { FAST_NAME, keyOf } from './vocabulary.ts'

export interface Situation {
  readonly random: Random
  readonly member: Member
  readonly session: Session
  readonly word: (name: string) => string
}

type Completion = (fields: Fields, situation: Situation) => Fields

export function completed(op: string, fields: Fields, situation: Situation): Fields {
  const whole = { ...fields, ...completions[op]?.(fields, situation) }
  if (whole.spec === undefined) return whole
  const isFast = (whole.name === FAST_NAME) !== situation.random.chance(0.03)
  return { ...whole, spec: { ...whole.spec, kind: isFast ? 'fast' : 'gapless' } }
}

const newKey: Completion = (_, { member }) => ({ key: Buffer.from(String(member.ledger.index).padStart(16)) })

const claims: Completion = ({ committed, dismiss }, { session, word }) => {
  const scope = { company: word('company'), branch: '01', period: word('period') }
  const claim = { counter: counterKey(session.namespace, word('name'), scope), value: word('value') }
  return { task: undefined, counts: undefined, committed: committed && [claim], dismiss: dismiss && claim }
}

/** Most requests name a product that has the right nature. */
function product(id: number): Completion {
  return (_, { random }) => (random.chance(0.85) ? { product: id } : {})
}

const jump: Completion = (_, { random, member }) =>
  random.chance(0.6) ? { value: String(member.ledger.index >> 2).padStart(6, '0') } : {}

const oneNumber: Completion = ({ from }, { random }) => (random.chance(0.5) ? { to: from } : {})

/**
 * Adjusts a randomly generated license request of the test, so that it names exactly one feature, product or module.
 */
const oneWanted: Completion = ({ feature, product, module }, { random, word }) => {
  const none = { feature: undefined, product: undefined, module: undefined }
  if (module !== undefined && random.chance(0.1)) return { ...none, module }
  return product === undefined ? { ...none, feature: feature ?? word('feature') } : { ...none, product }
}

/** Returns the fields of a lock request under one of the users' leases in the session's namespace, if there is one. */
function saveOf({ stored }: Member, { namespace }: Session): Fields | undefined {
  const prefix = `l/${namespace}\0`
  for (const [key, json] of stored) {
    const row = key.startsWith(prefix) ? (JSON.parse(json) as LockRow) : undefined
    if (row?.lease === undefined) continue
    const [, user, , token] = row.holds[0]!
    const locks = [{ name: key.slice(prefix.length), mode: 'exclusive' }]
    return { locks, waitMs: 0, lease: { application: 'shop', user, token } }
  }
  return undefined
}

const leaseTime: Completion = (_, { random }) => ({ durationMs: random.pick([2_000, 5_000, 600_000]) })

function nextVersion({ stored }: Member, key: string): number {
  return JSON.parse(stored.get(key) ?? '{"version":0}').version + 1
}

const completions: Readonly<Record<string, Completion>> = {
  'session.open': newKey,
  'session.begin': newKey,
  'session.resume': (_, { session }) => ({
    session: session.id,
    key: session.key,
    outstanding: session.answered,
  }),
  'session.end': (_, { session, random }) => ({ session: Math.max(1, session.id + random.pick([-1, 1])) }),
  'session.expire': (_, { session: { id, generation }, member }) => ({
    session: id,
    generation,
    term: member.ledger.term,
  }),
  'lock.acquire': ({ within, proofs, hints, lease }, { session, random, member }) => {
    const heldTokens = () =>
      [...member.stored]
        .filter(([key]) => key.startsWith('l/'))
        .flatMap(([, row]) => (JSON.parse(row) as LockRow).holds)
        .flatMap(([holder, , , token]) => (holder === session.id ? [token] : []))
        .slice(-3)
    return {
      within: within && [Math.max(1, session.lastId - random.below(3))],
      proofs: proofs && heldTokens(),
      hints: hints && heldTokens(),
      lease: undefined,
      ...(lease !== undefined && saveOf(member, session)),
    }
  },
  'holding.forceRelease': (_, { random }) => (random.chance(0.5) ? { kind: 'lock', session: undefined } : {}),
  bundle: ({ parts }, situation) => ({
    parts: (parts as Fields[]).map((part) => completed(part.op as string, part, situation)),
  }),
  'key.installed': (_, { random, member: { ledger, stored, wallMs } }) => ({
    body: keyOf(random, ledger.index, wallMs, ![...stored.keys()].some((key) => key.startsWith('i/'))),
    signature: '',
    keyId: '',
    successions: undefined,
  }),
  'license.checkout': oneWanted,
  'seat.acquire': (fields, situation) => ({
    ...oneWanted(fields, situation),
    durationMs: situation.random.pick([1_000, 5_000, 600_000]),
  }),
  'seat.release': oneWanted,
  'lock.leaseAcquire': leaseTime,
  'lock.leaseTakeOver': leaseTime,
  // A site borrows its units as a user with this name.
  'license.borrow': (_, { random, word }) =>
    random.chance(0.15)
      ? { user: `site:${word('site')}/${word('cluster')}/${word('unit')}`, product: 1 }
      : {},
  'license.assign': product(3),
  'license.unassign': product(3),
  'license.metric': product(4),
  'license.restrict': (_, { random }) => (random.chance(0.7) ? { reason: '' } : {}),
  'license.rules': ({ rules }, { random, member }) => ({
    version: nextVersion(member, 'u/rules'),
    rules: (rules as Fields[]).map((rule) => ({
      ...rule,
      amount: /reserve|max|overdraft/i.test(rule.kind as string) ? random.integer(0, 2) : undefined,
      ms: /idle|linger/.test(rule.kind as string) ? random.pick([40, 5_000]) : undefined,
    })),
  }),
  'policy.set': (_, { member }) => ({ version: nextVersion(member, 'P/policy') }),
  'sequence.next': (_, { random }) => (random.chance(0.9) ? { name: FAST_NAME } : {}),
  'sequence.declareLost': oneNumber,
  'sequence.gap': oneNumber,
  'sequence.authorize': ({ spec }) => ({ spec: spec && { ...spec, reset: 'never' } }),
  'sequence.set': jump,
  'sequence.ensureAtLeast': jump,
  'sequence.copy': (_, { word }) => ({ from: word('namespace') }),
  'sequence.close': ({ before }, { random }) =>
    random.chance(0.2)
      ? { name: '*', isTenant: true, before: undefined, scope: undefined }
      : { isTenant: false, before: random.chance(0.3) ? before : undefined },
  'sequence.file': ({ name }, { random, member, session }) => {
    const gaps = [...member.stored.keys()].filter((key) =>
      key.startsWith(`g/${session.namespace}\0${name}\0`),
    )
    return { gaps: random.sample(gaps, 2).map((key) => Number(key.split('\0').at(-1))) }
  },
  'sequence.checkTable': claims,
  'sequence.acceptDatabase': claims,
}
