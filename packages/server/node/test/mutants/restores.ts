import type { Mutant } from '@tranca/mutants'

const src = 'packages/server/node/src'

/** What follows a restore, and the return of copies. */
export const mutants: readonly Mutant[] = [
  {
    id: 'restore-forgotten',
    bug: 'members that a restore has shut out start again while the restored cluster is off',
    file: `${src}/members/membership.ts`,
    find: '.rememberIncarnations({ supersededBy: by })',
    replace: '.rememberIncarnations({})',
    catchers: ['table:simulator/restores', 'table:node/restore'],
  },
  {
    id: 'old-voter-serves-on',
    bug: 'a member that serves goes on after it has met a later incarnation',
    file: `${src}/members/other-incarnations.ts`,
    find: "if (relation === 'newer')",
    replace: "if (relation === 'newer' && !this.#mayVote())",
    catchers: ['table:simulator/restores', 'table:node/other-incarnations'],
  },
  {
    id: 'old-service-not-held',
    bug: 'a restored cluster goes on counting after old members have issued numbers',
    file: `${src}/members/membership.ts`,
    find: 'served: (wallMs) => this.#hold.served(wallMs),',
    replace: 'served: () => {},',
    catchers: ['table:simulator/restores', 'table:node/restore'],
  },
  {
    id: 'old-service-not-passed-on',
    bug: 'only a leader that meets the old members itself holds the sequences',
    file: `${src}/members/membership.ts`,
    find: 'if (hello.oldServedMs !== undefined) this.#hold.served(hello.oldServedMs)',
    replace: '',
    catchers: ['table:simulator/restores'],
  },
  {
    id: 'second-restore-repeats-tokens',
    bug: 'two restores of one backup give the same fencing tokens',
    file: `${src}/recovery/restore.ts`,
    find: 'const { chosen, incarnation, second = 0 } = plan',
    replace: 'const { chosen, incarnation, second } = { ...plan, second: 0 }',
    catchers: ['table:simulator/restores'],
  },
  {
    id: 'leader-doubts-permanently',
    bug: 'a leader goes on doubting a member that has caught up, and no member is healthy',
    file: `${src}/members/raft-traffic.ts`,
    find: 'if (isOwnLog && !message.reject) histories.acknowledged(from, message.index)',
    replace: '',
    catchers: ['table:simulator/copies'],
  },
  {
    id: 'set-back-majority-ignored',
    bug: 'a new leader serves on although a majority has less than before',
    file: `${src}/recovery/set-back.ts`,
    find: 'less.length + unmet.length <= voters.length / 2',
    replace: 'less.length + unmet.length <= voters.length',
    catchers: ['table:node/set-back'],
  },
  {
    id: 'restart-not-recorded',
    bug: 'a client that returns from clones sets production back',
    file: `${src}/members/membership.ts`,
    find: 'return kept.length <= voters.length / 2',
    replace: 'return kept.length < 0',
    catchers: ['table:simulator/rehearsals'],
  },
  {
    id: 'set-back-mark-ignored',
    bug: 'a cluster goes on although a client shows a mark of lost entries',
    file: `${src}/recovery/set-back.ts`,
    find: "if (verdict !== 'reached') return verdict === 'lost'",
    replace: "if (verdict !== 'reached') return false",
    catchers: ['table:simulator/set-backs', 'table:node/set-back'],
  },
]
