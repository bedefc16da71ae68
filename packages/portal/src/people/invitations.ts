import type { CompanyChoice, Invitation } from '../api/index.ts'
import { record } from '../audit.ts'
import { write } from '../mail/tell.ts'
import { invalid } from '../refusals.ts'
import type { Service } from '../service.ts'
import type { Db, Tx } from '../store/store.ts'
import { addAccount, addMember, lockPeople, type Membership, removeMember, sendLink } from './members.ts'

/** The limit on the open invitations of one customer. */
const INVITATIONS_MAX = 500

/**
 * Invites somebody who is no member. Until the person accepts, the customer learns nothing about the account, and the account
 * does not change.
 *
 * @param by the name of the person who invites
 */
export async function invite(
  service: Service,
  tx: Tx,
  { customer, customerName, taxId }: CompanyChoice,
  { email, name, role, by }: Omit<Membership, 'customer'> & { readonly by: string },
): Promise<void> {
  const open = await tx.selectFrom('invitations').select('email').where('customer', '=', customer).execute()
  if (open.filter((one) => one.email !== email).length >= INVITATIONS_MAX) {
    throw invalid('email', email, `at most ${INVITATIONS_MAX} open invitations: remove one first`)
  }
  await addAccount(service, tx, { email, name })
  const invitation = { name, role, invitedBy: by, atMs: service.now() }
  await tx
    .insertInto('invitations')
    .values({ customer, email, ...invitation })
    .onConflict((conflict) => conflict.columns(['customer', 'email']).doUpdateSet(invitation))
    .execute()
  const person = await tx
    .selectFrom('people')
    .selectAll()
    .where('email', '=', email)
    .executeTakeFirstOrThrow()
  const data = { name, by, customer: customerName }
  if (person.password === '') await sendLink(service, tx, email, 'invitation', data, { customer, taxId })
  else await write(service, tx, { ...person, customer }, 'invitationToAccept', data)
}

/**
 * Accepts or declines an invitation.
 *
 * @returns false if there is no such invitation
 */
export async function answerInvitation(
  service: Service,
  tx: Tx,
  {
    email,
    customer,
    accept,
  }: { readonly email: string; readonly customer: string; readonly accept: boolean },
): Promise<boolean> {
  await lockPeople(tx, customer)
  const found = await tx
    .selectFrom('invitations')
    .select(['name', 'role'])
    .where('email', '=', email)
    .where('customer', '=', customer)
    .executeTakeFirst()
  if (found === undefined) return false
  if (accept) await addMember(service, tx, { email, customer, ...found })
  else await removeMember(tx, customer, email)
  const action = accept ? 'acceptInvitation' : 'declineInvitation'
  await record(
    tx,
    { by: email, action, customer, target: email, detail: { role: found.role } },
    service.now(),
  )
  return true
}

export function invitationsOf(db: Db, email: string): Promise<readonly Invitation[]> {
  return db
    .selectFrom('invitations')
    .innerJoin('customers', 'customers.id', 'invitations.customer')
    .select(['customer', 'customers.name as customerName', 'role', 'invitedBy as by'])
    .where('email', '=', email)
    .orderBy('atMs')
    .execute()
}
