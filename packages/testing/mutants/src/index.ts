/**
 * What a package writes to have its tests tried: one bug at a time, and who catches it. See README.md.
 *
 * @example
 * // packages/server/ledger/test/mutants/ledger.ts
 * export const mutants: readonly Mutant[] = [
 *   {
 *     id: 'waiter-of-dead-session',
 *     bug: 'a lock is granted to a waiter whose session is over',
 *     file: 'packages/server/ledger/src/wait/waiters.ts',
 *     find: 'if (!session.isLive) continue',
 *     replace: '',
 *     catchers: ['table:ledger/locks', 'simulator'],
 *   },
 * ]
 */
export { type Catcher, type Mutant, mutate } from './mutant.ts'
