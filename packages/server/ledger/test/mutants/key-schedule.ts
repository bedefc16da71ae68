import type { Mutant } from '@tranca/mutants'

const src = 'packages/server/ledger/src'

/** Bugs that the hurried administrator of the test of years must meet. */
export const mutants: readonly Mutant[] = [
  {
    id: 'key-takes-over-early',
    bug: 'a key that begins later replaces the key in force',
    file: `${src}/license/key-plan.ts`,
    find: '({ startMs }) => startMs <= atMs',
    replace: '() => true',
    catchers: ['table:portal/years'],
  },
  {
    id: 'loan-outlasts-its-unit',
    bug: 'loans go on after their units have ended',
    file: `${src}/license/loan-end.ts`,
    find: 'startMs) >= units',
    replace: 'startMs) > units',
    catchers: ['table:portal/years'],
  },
  {
    id: 'preview-sees-only-today',
    bug: 'the preview does not name those whom a waiting key shuts out',
    file: `${src}/preview/moments.ts`,
    find: 'core.timeMs + HORIZON_MS',
    replace: 'core.timeMs',
    catchers: ['table:portal/years'],
  },
]
