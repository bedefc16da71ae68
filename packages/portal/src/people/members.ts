import type { CustomerRole, PortalPerson } from '../api/index.ts'
import { write } from '../mail/tell.ts'
import { unknown } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Db, Tx } from '../store/store.ts'
import { digestOf } from '../versions.ts'
import { giveToken } from './tokens.ts'

export interface Membership {
  readonly email: string
  readonly name: string
  readonly role: CustomerRole
  readonly customer: string
}

/** Makes somebody a member of a customer, or changes the role. An open invitation ends. */
export async function addMember(service: Service, tx: Tx, membership: Membership): Promise<void> {
  const { email, name, role, customer } = membership
  await addAccount(service, tx, membership)
  // An unused account gets this name, because its present one may come from another customer's invitation.
  await tx
    .updateTable('people')
    .set({ name })
    .where('email', '=', email)
    .where('password', '=', '')
    .where('desk', 'is', null)
    .where((e) => e.not(e.exists(e.selectFrom('members').select('email').where('email', '=', email))))
    .execute()
  await tx
    .insertInto('members')
    .values({ email, customer, role })
    .onConflict((conflict) => conflict.columns(['email', 'customer']).doUpdateSet({ role }))
    .execute()
  await tx.deleteFrom('invitations').where('email', '=', email).where('customer', '=', customer).execute()
}

/** Creates an account without a password, unless the address has one. */
export async function addAccount(
  { settings: { language } }: Service,
  tx: Tx,
  { email, name }: Pick<Membership, 'email' | 'name'>,
): Promise<void> {
  await tx
    .insertInto('people')
    .values({ email, name, language, desk: null, lastSignInMs: null })
    .onConflict((conflict) => conflict.column('email').doNothing())
    .execute()
}

/** Ends a membership or an invitation. An account that then belongs to nobody is deleted. */
export async function removeMember(tx: Tx, customer: string, email: string): Promise<void> {
  for (const table of ['members', 'invitations'] as const) {
    await tx.deleteFrom(table).where('email', '=', email).where('customer', '=', customer).execute()
  }
  await deleteUnusedAccount(tx, email)
}

/** Deletes an account, with its links, if it belongs neither to a customer nor to the desk. */
export async function deleteUnusedAccount(tx: Tx, email: string): Promise<void> {
  await tx
    .deleteFrom('people')
    .where('email', '=', email)
    .where('desk', 'is', null)
    .where((e) => e.not(e.exists(e.selectFrom('members').select('email').where('email', '=', email))))
    .where((e) => e.not(e.exists(e.selectFrom('invitations').select('email').where('email', '=', email))))
    .execute()
}

/** Returns an id that distinguishes a second factor from a later one, without revealing its secret. */
export const factorIdOf = (totp: string): string => digestOf(['second factor', totp])

/** Removes a person's second factor and signs them out. The next sign-in needs only the password. */
export async function resetSecondFactor(tx: Tx, email: string): Promise<void> {
  await tx.updateTable('people').set({ totp: '', totpDraft: '' }).where('email', '=', email).execute()
  await tx.deleteFrom('tokens').where('email', '=', email).where('kind', '=', 'signIn').execute()
}

/**
 * Queues an e-mail with a link for choosing a password.
 *
 * @param of `customer` is the inviting customer, or empty for the desk. With `taxId`, the link also accepts the
 * invitation of that company's customer.
 * @returns the link
 */
export async function sendLink(
  service: Service,
  tx: Tx,
  email: string,
  template: 'invitation' | 'password',
  data: Readonly<Record<string, string>>,
  { customer, taxId = null }: { readonly customer?: string; readonly taxId?: string | null } = {},
): Promise<string> {
  const person = await tx
    .selectFrom('people')
    .selectAll()
    .where('email', '=', email)
    .executeTakeFirstOrThrow()
  const { name, mark } = person
  const { token } = await giveToken(tx, { kind: 'password', email, mark, taxId, nowMs: service.now() })
  const link = `${service.settings.url}/portal/password?token=${token}`
  await write(service, tx, { ...person, customer }, template, { name, link, ...data })
  return link
}

/** Members and invited people. Of an invited person, a customer sees only what it has typed itself. */
export async function peopleOf(db: Db, customer: string): Promise<readonly PortalPerson[]> {
  const members = await db
    .selectFrom('members')
    .innerJoin('people', 'people.email', 'members.email')
    .select([
      'people.email',
      'people.name',
      'members.role',
      'people.password',
      'people.lastSignInMs',
      'people.totp',
    ])
    .where('members.customer', '=', customer)
    .orderBy('people.name')
    .execute()
  const invited = await db
    .selectFrom('invitations')
    .select(['email', 'name', 'role'])
    .where('customer', '=', customer)
    .orderBy('name')
    .execute()
  return [
    ...members.map(
      ({ password, lastSignInMs, totp, ...person }): PortalPerson => ({
        ...person,
        state: password === '' ? 'invited' : 'active',
        secondFactor: totp !== '',
        ...(totp !== '' && { factor: factorIdOf(totp) }),
        ...(lastSignInMs !== null && { lastSignInMs }),
      }),
    ),
    ...invited.map((person): PortalPerson => ({ ...person, state: 'invited', secondFactor: false })),
  ]
}

/** @throws HttpError `unknown` */
export async function personOf(db: Db, customer: string, email: string): Promise<PortalPerson> {
  const found = (await peopleOf(db, customer)).find((person) => person.email === email)
  if (found === undefined) throw unknown('person', email)
  return found
}

/** Locks a customer's people, so that changes of them run one at a time. */
export async function lockPeople(tx: Tx, customer: string): Promise<void> {
  await tx.selectFrom('customers').select('id').where('id', '=', customer).forUpdate().execute()
}
