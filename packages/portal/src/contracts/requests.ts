import { createHash } from 'node:crypto'
import { id as anyId, oneOf, record as shape } from '@tranca/license-key/shape'
import { sql } from 'kysely'
import type { OwnRequest } from '../api/index.ts'
import { record } from '../audit.ts'
import { file, line, nothing, sentence } from '../checks.ts'
import { lockInstallation } from '../installations/authorize.ts'
import { hardlocksOf, writeCloneTerm } from '../installations/hardlock.ts'
import { lockPeople } from '../people/members.ts'
import { invalid, unknown } from '../refusals.ts'
import type { ActionRoutes, ReadRoutes } from '../routes.ts'
import { companyOf, type Visit } from '../server/visit.ts'
import { total, withEarlier } from '../store/earlier.ts'
import { json } from '../store/store.ts'

const requestsMax = 200
/** Within this time, the same request of the same person is a repetition, and is not filed again. */
const REPEAT_MS = 60_000
/** The size limit of a signed term of responsibility, in characters of base64. It fits a scanned page. */
export const termFileMax = 7_000_000

export const requestReads: Pick<ReadRoutes, 'requests' | 'term' | 'signedTerm'> = {
  requests: {
    for: 'reader',
    check: nothing,
    answer: async (visit) => {
      const { db } = visit.service.store
      const { customer } = companyOf(visit)
      const { salesman } = await db
        .selectFrom('customers')
        .select('salesman')
        .where('id', '=', customer)
        .executeTakeFirstOrThrow()
      return { salesman, requests: await requestsOf(visit) }
    },
  },
  signedTerm: {
    for: 'desk.clerk',
    check: shape({ request: anyId }),
    answer: async ({ service }, { request }) => {
      const found = await service.store.db
        .selectFrom('requests')
        .select(['detail', 'file'])
        .where('id', '=', /^\d{1,9}$/.test(request) ? Number(request) : 0)
        .where('kind', '=', 'clone')
        .executeTakeFirst()
      if (found === undefined || found.file === null) throw unknown('request', request)
      const { installation = '', reference = '', signedBy = '', document = '', fileName = '' } = found.detail
      const file = Buffer.from(found.file).toString('base64')
      return { installation, reference, signedBy, document, fileName, file }
    },
  },
  term: {
    for: 'technical',
    check: shape({ installation: anyId, serial: anyId, use: oneOf(['member', 'spare']) }),
    answer: (visit, { installation: id, serial, use }) =>
      visit.service.store.change(async (tx) => {
        const found = await lockInstallation(tx, id)
        const { customer } = companyOf(visit)
        if (found?.installation.customer !== customer) throw unknown('installation', id)
        const nowMs = visit.service.now()
        const device = { serial, use: use as 'member' | 'spare' }
        const term = await writeCloneTerm(tx, { ...found, nowMs }, device)
        const detail = { serial, reference: term.reference }
        await record(tx, { by: visit.email, action: 'writeTerm', customer, target: id, detail }, nowMs)
        return term
      }),
  },
}

export const requestActions: Pick<ActionRoutes, 'sendRequest' | 'sendTerm'> = {
  sendRequest: {
    for: 'technical',
    check: shape({ kind: oneOf(['units', 'contact']), text: sentence }),
    answer: (visit, { kind, text }) => send(visit, { kind, text, detail: {}, file: null }),
  },
  sendTerm: {
    for: 'technical',
    check: shape({
      reference: anyId,
      signedBy: line,
      document: line,
      fileName: line,
      file: file(termFileMax),
    }),
    answer: async (visit, { file: text, ...detail }) => {
      const bytes = Buffer.from(text, 'base64')
      if (bytes.toString('base64') !== text) throw invalid('file', text, 'a file in base64')
      const rows = await hardlocksOf(visit.service.store.db, companyOf(visit).customer)
      const own = rows.find(({ hardlock }) =>
        hardlock.terms.some(({ reference }) => reference === detail.reference),
      )
      if (own === undefined) throw unknown('term', detail.reference)
      const fileSha256 = createHash('sha256').update(bytes).digest('hex')
      return send(visit, {
        kind: 'clone',
        text: detail.reference,
        detail: { ...detail, installation: own.id, fileSha256 },
        file: new Uint8Array(bytes),
      })
    },
  },
}

interface Sent {
  readonly kind: OwnRequest['kind']
  readonly text: string
  readonly detail: Readonly<Record<string, string>>
  readonly file: Uint8Array | null
}

async function send(visit: Visit, { kind, text, detail, file: bytes }: Sent): Promise<OwnRequest> {
  const { service, email } = visit
  const { customer } = companyOf(visit)
  const id = await service.store.change(async (tx) => {
    await lockPeople(tx, customer)
    const repeated = await tx
      .selectFrom('requests')
      .select('id')
      .where((e) => e.and({ customer, kind, text, sentBy: email, state: 'open' }))
      .where(sql<boolean>`detail = ${json(detail)}::jsonb`)
      .where('atMs', '>', service.now() - REPEAT_MS)
      .executeTakeFirst()
    if (repeated !== undefined) return repeated.id
    const row = { customer, kind, text, sentBy: email, atMs: service.now(), state: 'open' as const }
    const added = await tx
      .insertInto('requests')
      .values({ ...row, detail: json(detail), file: bytes })
      .returning('id')
      .executeTakeFirstOrThrow()
    await record(
      tx,
      { by: email, action: 'request', customer, target: String(added.id), detail: { kind } },
      service.now(),
    )
    return added.id
  })
  return (await requestsOf(visit)).find((one) => one.id === id)!
}

async function requestsOf(visit: Visit): Promise<readonly OwnRequest[]> {
  const rows = await visit.service.store.db
    .selectFrom('requests')
    .select(['id', 'kind', 'text', 'sentBy as by', 'atMs', 'state', 'answer', total])
    .where('customer', '=', companyOf(visit).customer)
    .orderBy('id', 'desc')
    .limit(requestsMax)
    .execute()
  return withEarlier(rows).map(({ answer, ...row }) => ({ ...row, ...(answer !== '' && { answer }) }))
}
