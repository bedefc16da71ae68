import type { Mutant } from '@tranca/mutants'

const src = 'packages/shared/protocol/src'

/** Bugs in what both ends of a connection share. */
export const mutants: readonly Mutant[] = [
  {
    id: 'body-hash-of-id',
    bug: 'the hash of a request depends on its acks',
    file: `${src}/frames/request.ts`,
    find: 'bodyHash(code, view, from, view.length)',
    replace: 'bodyHash(code, view, 0, view.length)',
    catchers: ['table:protocol/body-hash'],
  },
  {
    id: 'address-without-bounds',
    bug: 'an address with a port that there is not is taken',
    file: `${src}/address.ts`,
    find: 'port < portMin || port > 65_535',
    replace: 'port < 0',
    catchers: ['table:protocol/address'],
  },
]
