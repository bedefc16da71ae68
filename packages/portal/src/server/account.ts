import type { Exchange } from '@tranca/http'
import { record as shape } from '@tranca/license-key/shape'
import { hashPassword, passwordLimits } from '@tranca/web/server'
import type { Me } from '../api/index.ts'
import { record } from '../audit.ts'
import { address, line } from '../checks.ts'
import { endingContracts } from '../contracts/ends.ts'
import { isEulaPending } from '../contracts/eula.ts'
import { answerInvitation, invitationsOf } from '../people/invitations.ts'
import { sendLink } from '../people/members.ts'
import { stepOfCode } from '../people/second-factor.ts'
import { findOpenLink } from '../people/tokens.ts'
import { invalid, refusal } from '../refusals.ts'
import type { AccountAction } from '../routes.ts'
import type { Service } from '../service.ts'
import type { SignIns } from './sign-ins.ts'
import { factorOf, type Visit } from './visit.ts'

/** The limit on the password links that may be open for one person at a time. */
const linksMax = 5

/** The actions that change the sign-in itself. Unlike others, they see the HTTP request with its cookies. */
export const accountActions: Readonly<
  Record<
    AccountAction,
    (signIns: SignIns, exchange: Exchange, body: Readonly<Record<string, unknown>>) => Promise<unknown>
  >
> = {
  signIn: async (signIns, exchange, body) => meOf(await signIns.begin(exchange, body)),
  signOut: (signIns, exchange) => signIns.end(exchange),
  switchCompany: async (signIns, exchange, body) => {
    const { taxId } = shape<{ taxId: string }>({ taxId: line })(body, '')
    return meOf(await signIns.switchTo(exchange, await signIns.of(exchange), taxId))
  },
  confirmSecondFactor: async (signIns, exchange, body) => {
    const { code } = shape<{ code: string }>({ code: line })(body, '')
    const visit = await signIns.of(exchange)
    const { service, email } = visit
    signIns.attempts.begin(email, exchange.remote)
    const { totpDraft } = await service.store.db
      .selectFrom('people')
      .select('totpDraft')
      .where('email', '=', email)
      .executeTakeFirstOrThrow()
    const step = totpDraft === '' ? undefined : stepOfCode(totpDraft, code, service.now(), 0)
    if (step === undefined) throw refusal('wrongCode', 'the code is wrong', { field: 'code' })
    signIns.attempts.succeed(email, exchange.remote)
    await service.store.change(async (tx) => {
      const factor = { totp: totpDraft, totpDraft: '', totpStep: step }
      await tx.updateTable('people').set(factor).where('email', '=', email).execute()
      await record(tx, { by: email, action: 'secondFactor', target: email }, service.now())
    })
    return meOf(await signIns.of(exchange))
  },
  forgotPassword: async ({ service }, _exchange, body) => {
    const { email } = shape<{ email: string }>({ email: address })(body, '')
    await service.store.change(async (tx) => {
      const person = await tx
        .selectFrom('people')
        .select('mark')
        .where('email', '=', email)
        .executeTakeFirst()
      if (person === undefined) return
      const { waiting } = await tx
        .selectFrom('tokens')
        .select((e) => e.fn.countAll<string>().as('waiting'))
        .where('email', '=', email)
        .where('kind', '=', 'password')
        // Links that were made before the last change of the password are void, and do not count.
        .where('mark', '=', person.mark)
        .where('endMs', '>', service.now())
        .executeTakeFirstOrThrow()
      if (Number(waiting) < linksMax) await sendLink(service, tx, email, 'password', {})
    })
    return service.settings.lacksMail ? { lacksMail: true } : {}
  },
  checkLink: async ({ service }, _exchange, { token }) => {
    if (typeof token !== 'string') throw invalid('token', undefined, 'the token of the link')
    if ((await findOpenLink(service.store.db, token, service.now())) === undefined) throw usedLink()
  },
  setPassword: async ({ service }, _exchange, body) => {
    const { token, password } = body
    if (typeof token !== 'string') throw invalid('token', undefined, 'the token of the link')
    const { sizeMin, sizeMax } = passwordLimits
    if (typeof password !== 'string' || password.length < sizeMin || password.length > sizeMax) {
      // An error names only the length of the password, never its value.
      const size = typeof password === 'string' ? password.length : undefined
      throw invalid('password', size, `${sizeMin} to ${sizeMax} characters`)
    }
    const found = await findOpenLink(service.store.db, token, service.now())
    // The link is checked before the password is hashed, because hashing is slow and anybody can send a request.
    if (found === undefined) throw usedLink()
    const hash = await hashPassword(password)
    return service.store.change(async (tx) => {
      const { email, mark, taxId } = found
      // The link of an invitation accepts that invitation, and no other.
      const company =
        taxId === null
          ? undefined
          : await tx.selectFrom('companies').select('customer').where('taxId', '=', taxId).executeTakeFirst()
      if (company !== undefined) await answerInvitation(service, tx, { ...company, email, accept: true })
      // The new password raises the person's mark, which ends all earlier sign-ins and links.
      const { numUpdatedRows } = await tx
        .updateTable('people')
        .set({ password: hash, mark: mark + 1 })
        .where('email', '=', email)
        .where('mark', '=', mark)
        .executeTakeFirst()
      if (numUpdatedRows === 0n) throw usedLink()
      await record(tx, { by: email, action: 'setPassword', target: email }, service.now())
      return { email }
    })
  },
}

const usedLink = () =>
  refusal('unknown', 'the link was used already, or is too old', {
    field: 'token',
    expected: 'a new link: forgotPassword',
  })

export async function meOf(visit: Visit): Promise<Me> {
  const { service, person, companies, company, page } = visit
  const { phone } = service.settings
  const ending = company === undefined ? [] : await endingContracts(service, company.customer)
  const contractEnds = ending.map(({ contract, until, days }) => ({ contract, until, days, phone }))
  return {
    email: person.email,
    name: person.name,
    language: person.language,
    atMs: service.now(),
    page,
    secondFactor: factorOf(visit),
    ...(person.desk && { desk: person.desk }),
    companies,
    ...(company && { company }),
    invitations: await invitationsOf(service.store.db, person.email),
    eulaPending: company !== undefined && (await pending(service, company.customer)),
    ...(contractEnds.length > 0 && { contractEnds }),
    ...(service.settings.lacksMail && { lacksMail: true }),
  }
}

const pending = ({ store, now }: Service, customer: string) => isEulaPending(store.db, customer, now(), false)
