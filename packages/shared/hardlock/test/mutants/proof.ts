import type { Mutant } from '@tranca/mutants'

const src = 'packages/shared/hardlock/src/proof'
const claim = 'packages/shared/license-key/src/hardlock-claim.ts'

/** Bugs that let somebody lead without a hardlock. */
export const mutants: readonly Mutant[] = [
  {
    id: 'proof-for-every-term',
    bug: 'what was seen in one election serves in the next',
    file: claim,
    find: "'tranca hardlock', says, cluster, term, member, serial",
    replace: "'tranca hardlock', says, cluster, member, serial",
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'proof-for-every-member',
    bug: 'what one member showed serves another',
    file: claim,
    find: "'tranca hardlock', says, cluster, term, member, serial",
    replace: "'tranca hardlock', says, cluster, term, serial",
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'candidate-counts-as-leader',
    bug: 'a leader without a hardlock shows the members what a candidate had shown to it',
    file: claim,
    find: "'tranca hardlock', says, cluster, term, member, serial",
    replace: "'tranca hardlock', cluster, term, member, serial",
    catchers: ['table:hardlock/proof', 'table:ledger/hardlock'],
  },
  {
    id: 'any-clone-for-any-serial',
    bug: 'who has a clone of the family may claim the serial of any other',
    file: claim,
    find: 'enrolled.get(device.serial) === member && escrows',
    replace: 'enrolled.has(device.serial) && escrows',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'kept-answers-serve',
    bug: 'a member whose hardlock was pulled proves by answers that it had kept',
    file: claim,
    find: 'enrolled.get(device.serial) === member && escrows.length > 1 ? escrows : device.verifiers',
    replace: 'enrolled.get(device.serial) === member ? [...escrows, ...device.verifiers] : device.verifiers',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'struck-hardlock-counts',
    bug: 'a hardlock that the vendor struck still counts',
    file: claim,
    find: 'consent?.struck?.includes(serial) || ',
    replace: '',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'stolen-hardlock-counts',
    bug: 'a hardlock that an administrator struck still counts',
    file: claim,
    find: ' || struck.has(serial)',
    replace: '',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'one-hardlock-two-members',
    bug: 'two members lead by turns with one hardlock that both show',
    file: `${src}/judge.ts`,
    find: "return demand('shownTwice')",
    replace: 'return undefined',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'caretaker-at-any-time',
    bug: 'who shows no hardlock is elected though another member has one',
    file: `${src}/judge.ts`,
    find: "return demand('notNeeded')",
    replace: 'return undefined',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'answers-outlive-the-hardlock',
    bug: 'a member proves by answers of a hardlock that was pulled',
    file: `${src}/prover.ts`,
    find: '    this.#serial = serial\n    this.#answers.clear()\n',
    replace: '',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'voter-not-heard',
    bug: 'a voter whose ledger lags refuses for ever, for nobody shows what it asks for',
    file: `${src}/prover.ts`,
    find: '[...this.#own(book), ...asked]',
    replace: 'this.#own(book)',
    catchers: ['table:hardlock/proof'],
  },
  {
    id: 'meeting-for-any-serial',
    bug: 'who has met another member may claim the serial of any device, also where its own was struck',
    file: `${src}/judge.ts`,
    find: 'metLately && enrolled.get(serial) === member',
    replace: 'metLately',
    catchers: ['table:hardlock/proof'],
  },
]
