import type { Mutant } from '@tranca/mutants'

/** Bugs by which a revoked client gets in, or stays. */
export const mutants: readonly Mutant[] = [
  {
    id: 'unknown-serial-passes',
    bug: 'a revoked name is accepted with a certificate that the list does not have',
    file: 'packages/server/ledger/src/credential/client.ts',
    find: 'known.length === 0 ? revocation !== undefined :',
    replace: 'known.length === 0 ? false :',
    catchers: ['table:ledger/credentials'],
  },
  {
    id: 'late-session-of-a-revoked-client',
    bug: 'a session that was proposed just before the revocation was applied lives on',
    file: 'packages/server/ledger/src/credential/duties.ts',
    find: 'if (credentials.isRefused(name, request))',
    replace: 'if (false)',
    catchers: ['table:ledger/credentials'],
  },
  {
    id: 'restore-forgets-revocations',
    bug: 'an older backup lets a client in again although the machine knows of its revocation',
    file: 'packages/server/ledger/src/credential/client.ts',
    find: 'return count > otherCount ? one : other',
    replace: 'return one',
    catchers: ['table:ledger/credentials'],
  },
]
