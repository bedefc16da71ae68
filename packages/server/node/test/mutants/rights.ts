import type { Mutant } from '@tranca/mutants'

export const mutants: readonly Mutant[] = [
  {
    id: 'bundle-passes-rights',
    bug: 'a bundle may take what its client may not',
    file: 'packages/server/node/src/security/forbidden.ts',
    find: 'if (parts !== undefined) return parts.flatMap(accessedNames)',
    replace: 'if (parts !== undefined) return []',
    catchers: ['table:node/access'],
  },
  {
    id: 'list-passes-rights',
    bug: 'a list shows names that the client may not use',
    file: 'packages/server/node/src/security/rights.ts',
    find: "(!isBeginning || each.endsWith('*'))",
    replace: 'true',
    catchers: ['table:node/access'],
  },
  {
    id: 'call-passes-rights',
    bug: 'a session without a connection may take what its client may not',
    file: 'packages/server/node/src/clients/connection.ts',
    find: 'if (forbidden !== undefined) return forbid(this, this.#host, id, opened.operation.op, forbidden)',
    replace: '',
    catchers: ['table:node/rights'],
  },
]
