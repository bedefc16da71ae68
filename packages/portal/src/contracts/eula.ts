import { isDeepStrictEqual } from 'node:util'
import { id as anyId, boolean, integer, mapOf, optional, record as shape } from '@tranca/license-key/shape'
import type { EulaState, Language, Question } from '../api/index.ts'
import { record } from '../audit.ts'
import { checkLanguage, line } from '../checks.ts'
import { write } from '../mail/tell.ts'
import { lockPeople } from '../people/members.ts'
import { invalid, refusal, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import { type Db, json } from '../store/store.ts'
import type { EulaText } from '../store/tables.ts'
import { textsOf } from '../texts/index.ts'
import { digestOf, mustBeAsSeen } from '../versions.ts'
import { COMPANY_SIZE, EMPLOYEES_MAX, optionalLines } from './company-size.ts'

/** How long clusters can still refresh after new terms of use have come into force. */
const GRACE_MS = 30 * 86_400_000
const CHOICES_MAX = 32

export const eulaReads: Pick<ReadRoutes, 'eula'> = {
  eula: {
    for: 'reader',
    check: shape<{ language?: Language }>({ language: optional(checkLanguage) }),
    answer: (visit, { language = visit.person.language }) => eulaStateOf(visit, language),
  },
}

export const eulaActions: Pick<ActionRoutes, 'acceptEula' | 'declineEula'> = {
  acceptEula: {
    for: 'administrator',
    check: shape<Question<'acceptEula'>>({
      eula: anyId,
      choices: mapOf(boolean, { max: CHOICES_MAX }),
      employees: optional(integer({ min: 1, max: EMPLOYEES_MAX })),
      version: optional(line),
      language: optional(checkLanguage),
    }),
    answer: (visit, question) => answerEula(visit, true, question),
  },
  declineEula: {
    for: 'administrator',
    check: shape<Question<'declineEula'>>({
      eula: anyId,
      version: optional(line),
      language: optional(checkLanguage),
    }),
    answer: (visit, question) => answerEula(visit, false, { ...question, choices: {} }),
  },
}

/** The terms of use in force. */
export function currentEula(db: Db, nowMs: number) {
  return db
    .selectFrom('eulas')
    .selectAll()
    .where('fromMs', '<=', nowMs)
    .orderBy('fromMs', 'desc')
    .limit(1)
    .executeTakeFirst()
}

/**
 * Returns true if a customer must accept the terms of use first.
 *
 * @param hasGrace true for a running cluster, which may go on for 30 days
 */
export async function isEulaPending(
  db: Db,
  customer: string,
  nowMs: number,
  hasGrace: boolean,
): Promise<boolean> {
  const eula = await currentEula(db, nowMs)
  if (eula === undefined || (hasGrace && nowMs < eula.fromMs + GRACE_MS)) return false
  const acceptance = await db
    .selectFrom('acceptances')
    .select('accepted')
    .where('eula', '=', eula.id)
    .where('customer', '=', customer)
    .executeTakeFirst()
  return acceptance?.accepted !== true
}

/** Whether the terms that a customer has accepted require usage. Until newer terms are answered, the earlier answer holds. */
export async function needsUsage(db: Db, customer: string, nowMs: number): Promise<boolean> {
  const last = await db
    .selectFrom('acceptances')
    .innerJoin('eulas', 'eulas.id', 'acceptances.eula')
    .select(['accepted', 'needsUsage'])
    .where('customer', '=', customer)
    .where('fromMs', '<=', nowMs)
    .orderBy('fromMs', 'desc')
    .limit(1)
    .executeTakeFirst()
  return last?.accepted === true && last.needsUsage
}

/** The size of the company, while the customer agrees to tell it. */
export async function employeesOf(db: Db, customer: string): Promise<number | undefined> {
  const declared = await db
    .selectFrom('acceptances')
    .select('employees')
    .where('customer', '=', customer)
    .where('employees', 'is not', null)
    .executeTakeFirst()
  return declared?.employees ?? undefined
}

/** Returns the terms of use that a reader of this language sees on the page, and gets as a copy by e-mail. */
function textIn(texts: readonly EulaText[], language: Language): EulaText {
  return texts.find((one) => one.language === language) ?? texts[0]!
}

async function answerVersion(db: Db, eula: string, customer: string): Promise<string> {
  const answer = await db
    .selectFrom('acceptances')
    .select(['accepted', 'choices', 'employees'])
    .where('eula', '=', eula)
    .where('customer', '=', customer)
    .execute()
  return digestOf(answer)
}

async function eulaStateOf(visit: Visit, language: Language): Promise<EulaState> {
  const { service, company } = visit
  const { db } = service.store
  const { customer, role, hasContract } = companyOf(visit)
  const administrators = await db
    .selectFrom('members')
    .innerJoin('people', 'people.email', 'members.email')
    .select('people.name')
    .where('members.customer', '=', customer)
    .where('members.role', '=', 'administrator')
    .execute()
  const state = {
    mayAccept: role === 'administrator' && hasContract,
    administrators: administrators.map(({ name }) => name),
  }
  const eula = await currentEula(db, service.now())
  if (eula === undefined || company === undefined) return state
  const { text, mandatory, optional: lines } = textIn(eula.texts, language)
  const version = await answerVersion(db, eula.id, customer)
  const acceptance = await db
    .selectFrom('acceptances')
    .select(['email as by', 'atMs', 'choices', 'accepted'])
    .where('eula', '=', eula.id)
    .where('customer', '=', customer)
    .executeTakeFirst()
  const { accepted, ...answer } = acceptance ?? { accepted: false }
  const employees = await employeesOf(db, customer)
  const given = { ...answer, ...(employees !== undefined && { employees }) }
  return {
    ...state,
    version,
    eula: { id: eula.id, version: eula.version, text, mandatory, optional: lines, fromMs: eula.fromMs },
    ...(accepted && { acceptance: given as NonNullable<EulaState['acceptance']> }),
    ...(!accepted && { graceUntilMs: eula.fromMs + GRACE_MS }),
  }
}

async function answerEula(
  visit: Visit,
  accepted: boolean,
  { eula: id, choices, employees, version, language = visit.person.language }: Question<'acceptEula'>,
): Promise<EulaState> {
  const { service, email, address, agent, person } = visit
  const { store, now } = service
  const { customer, customerName, hasContract, contractsAt } = companyOf(visit)
  if (!hasContract) {
    const detail = { field: 'company', value: visit.company?.company, expected: contractsAt.join(', ') }
    throw refusal('noContract', 'only the company of the contract accepts its terms', detail)
  }
  const eula = await currentEula(store.db, now())
  const answered = await store.db.selectFrom('eulas').select('id').where('id', '=', id).executeTakeFirst()
  if (eula === undefined || answered === undefined) throw unknown('eula', id)
  mustBeAsSeen('the terms', 'seen', id, eula.id, { version: eula.version })
  const text = textIn(eula.texts, language)
  const lines = optionalLines(text.optional, textsOf(language).companySize.consent)
  const known = new Set(lines.map((line) => line.id))
  for (const choice of Object.keys(choices)) if (!known.has(choice)) throw unknown('choice', choice)
  if (employees !== undefined && choices[COMPANY_SIZE] !== true) {
    throw invalid('employees', employees, `absent, or the consent in choices.${COMPANY_SIZE}`)
  }
  await store.change(async (tx) => {
    await lockPeople(tx, customer)
    const given = { email, accepted, choices, employees: employees ?? null, language: text.language }
    const stored = await tx
      .selectFrom('acceptances')
      .select(['email', 'accepted', 'choices', 'employees', 'language'])
      .where('eula', '=', id)
      .where('customer', '=', customer)
      .executeTakeFirst()
    // The same person sends the same answer again, as with a double click: it needs no second record or copy.
    if (isDeepStrictEqual(stored, given)) return
    mustBeAsSeen('the answer to the terms', 'version', version, await answerVersion(tx, id, customer), {
      email: stored?.email,
    })
    // The number of employees is kept only in the last answer, so that withdrawn consent leaves nothing behind.
    await tx.updateTable('acceptances').set({ employees: null }).where('customer', '=', customer).execute()
    const acceptance = { ...given, atMs: now(), address, agent, choices: json(choices) }
    await tx
      .insertInto('acceptances')
      .values({ eula: id, customer, ...acceptance })
      .onConflict((conflict) => conflict.columns(['eula', 'customer']).doUpdateSet(acceptance))
      .execute()
    const action = accepted ? 'acceptEula' : 'declineEula'
    const detail = { choices, address, language: text.language }
    await record(tx, { by: email, action, customer, target: id, detail }, now())
    if (!accepted) return
    const chosen = lines.filter((line) => choices[line.id]).map((line) => line.text)
    await write(service, tx, { email, language }, 'eula', {
      name: person.name,
      customer: customerName,
      version: eula.version,
      at: new Date(now()).toISOString(),
      choices: chosen.join('; ') || '-',
      text: [text.text, ...text.mandatory].join('\n\n'),
    })
  })
  return eulaStateOf(visit, language)
}
