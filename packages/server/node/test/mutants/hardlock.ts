import type { Mutant } from '@tranca/mutants'

const src = 'packages/server/node/src/hardlock'

/** Bugs in what a member does when hardlocks go. */
export const mutants: readonly Mutant[] = [
  {
    id: 'leads-on-without-hardlock',
    bug: 'a leader whose hardlock is gone leads on',
    file: `${src}/hardlock-duties.ts`,
    find: 'if (!isCaretaker && nowMs - this.#lostMs < graceMs) return',
    replace: 'if (!isCaretaker) return',
    catchers: ['table:simulator/hardlocks'],
  },
  {
    id: 'no-grace-for-a-hardlock',
    bug: 'a leader hands over as soon as its hardlock is out of sight (O14)',
    file: `${src}/hardlock-duties.ts`,
    find: 'if (!isCaretaker && nowMs - this.#lostMs < graceMs) return',
    replace: '',
    catchers: ['table:simulator/hardlocks'],
  },
  {
    id: 'split-vote-waits',
    bug: 'two members stand in the same moment, and clients wait for an election time-out',
    file: 'packages/server/node/src/duties/failover.ts',
    find: "now.role === 'candidate' && replica.raft.isRefused",
    replace: 'false',
    catchers: ['table:simulator/hardlocks'],
  },
  {
    id: 'needless-caretaker',
    bug: 'a member without a hardlock keeps its longer log to itself, is elected, and refuses licenses',
    file: 'packages/server/node/src/duties/failover.ts',
    find: "!isElectable || replica.raft.role === 'follower'",
    replace: 'this.#context.members.isWitness(id)',
    catchers: ['table:simulator/hardlocks'],
  },
  {
    id: 'no-caretaker',
    bug: 'where no member with a hardlock is left, nobody leads (O15)',
    file: `${src}/hardlocks.ts`,
    find: 'this.#isReady(book) || this.#lastResort.mayStand()',
    replace: 'this.#isReady(book)',
    catchers: ['table:simulator/hardlocks'],
  },
  {
    id: 'strikes-the-last-hardlock',
    bug: 'the only hardlock is struck without a question, and no new licenses are given',
    file: 'packages/server/node/src/members/license-admin.ts',
    find: 'this.#hardlocks.provers(consent!, serial)?.length === 0',
    replace: 'false',
    catchers: ['table:node/cluster-admin'],
  },
  {
    id: 'key-without-hardlocks',
    bug: 'a key is installed that lists no hardlock which the members have',
    file: 'packages/server/node/src/members/license-admin.ts',
    find: 'if (provers?.length === 0 && !request.force)',
    replace: 'if (false)',
    catchers: ['table:node/cluster-admin'],
  },
]
