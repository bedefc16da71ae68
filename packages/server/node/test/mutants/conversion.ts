import type { Mutant } from '@tranca/mutants'

const src = 'packages/server/node/src'

/** The conversion of data below the lowest feature level of the live ledger. */
export const mutants: readonly Mutant[] = [
  {
    id: 'raise-without-checkpoint',
    bug: 'the last changes of a conversion never reach the disk',
    file: `${src}/replica/replica.ts`,
    find: 'if (isOver) this.#checkpointer.make(entry, this.confState)',
    replace: 'if (isOver) this.#checkpointer.restart()',
    catchers: ['table:simulator/conversion'],
  },
  {
    id: 'stale-preview',
    bug: 'a member that converts does not see a change of the members in its log',
    file: `${src}/replica/replica.ts`,
    find: 'if (isOver || conversion.isPreviewStale) {',
    replace: 'if (isOver) {',
    catchers: ['table:node/conversion'],
  },
  {
    id: 'older-members-exit',
    bug: 'the first upgraded member makes the members of an older release exit',
    file: `${src}/members/feature-levels.ts`,
    find: 'if (level < levelMin) {',
    replace: 'if (level < 0) {',
    catchers: ['table:node/feature-level'],
  },
]
