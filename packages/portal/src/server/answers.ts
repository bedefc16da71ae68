import type { Exchange } from '@tranca/http'
import { type Check, FieldError } from '@tranca/license-key/shape'
import { SigningError, SigningUnavailable } from '@tranca/vendor/signing'
import {
  csvOf,
  ListingError,
  pageOf,
  pageOfChunks,
  readAsked,
  select,
  selectOfChunks,
  sendCsv,
  takeExport,
} from '@tranca/web/server'
import type { Lists } from '../api/index.ts'
import { checkLanguage, checkPeriod } from '../checks.ts'
import { catalogOf } from '../contracts/catalog.ts'
import { termFileMax } from '../contracts/requests.ts'
import { invalid, invalidField, refusal } from '../refusals.ts'
import type { ListRoute, Route } from '../routes.ts'
import { accountActions, meOf } from './account.ts'
import { actions, lists, reads } from './all-routes.ts'
import { exportWords, inWords } from './export-words.ts'
import type { SignIns } from './sign-ins.ts'
import { checkAccess, type Visit } from './visit.ts'

const PATH = '/v1/portal/'
/** The size limit of a request from somebody who has not signed in. */
const ACCOUNT_SIZE_MAX = 16 * 1024

/**
 * Answers a question of the pages: see `api/index.ts`.
 *
 * @throws HttpError
 */
export async function answerPages(signIns: SignIns, exchange: Exchange): Promise<void> {
  const name = exchange.path.slice(PATH.length)
  if (exchange.method === 'POST') {
    const account = own(accountActions, name)
    if (account !== undefined) {
      const answer = await account(signIns, exchange, await exchange.json(ACCOUNT_SIZE_MAX))
      return exchange.send(200, answer ?? {})
    }
    // The sign-in is checked before the body is read, because only known people may send large requests.
    const visit = await signIns.of(exchange)
    const body = await exchange.json(name === 'sendTerm' ? termFileMax + ACCOUNT_SIZE_MAX : undefined)
    return exchange.send(200, (await run(own(actions, name), visit, body)) ?? {})
  }
  const visit = await signIns.of(exchange)
  if (name === 'me') return exchange.send(200, await meOf(visit))
  if (name.startsWith('list/')) return sendList(exchange, visit, name.slice('list/'.length))
  exchange.send(200, await run(own(reads, name), visit, Object.fromEntries(exchange.query)))
}

export const isForPages = (path: string): boolean => path.startsWith(PATH)

/** A route without its types. Its `check` returns the question that its `answer` expects. */
type AnyRoute = Pick<Route<never, unknown>, 'for' | 'answer'> & { readonly check: Check<unknown> }

async function run(route: AnyRoute | undefined, visit: Visit, question: unknown): Promise<unknown> {
  if (route === undefined)
    throw refusal('unknown', 'there is no such question', { expected: 'a name of the API' })
  checkAccess(visit, route.for)
  try {
    return await route.answer(visit, route.check(question, '') as never)
  } catch (error) {
    throw forPages(error)
  }
}

/** Converts an error of the lower layers into a problem with a type that the pages know. */
function forPages(error: unknown): unknown {
  if (error instanceof FieldError) return invalidField(error)
  if (error instanceof SigningUnavailable) return refusal('signingUnavailable', error.message)
  if (error instanceof SigningError && error.code === 'raisedTooOften') {
    return refusal('raisedTooOften', error.message)
  }
  // Another request has taken the serial number. The next attempt gets a new one.
  if (error instanceof SigningError) return refusal('changedMeanwhile', error.message)
  return error
}

async function sendList(exchange: Exchange, visit: Visit, name: string): Promise<void> {
  const route = own(lists, name) as ListRoute<object> | undefined
  if (route === undefined) throw refusal('unknown', `there is no list '${name}'`, { value: name })
  checkAccess(visit, route.for)
  const { listing } = route
  const query = new URLSearchParams(exchange.query)
  const language = query.has('language') ? checkLanguage(query.get('language'), 'language') : undefined
  query.delete('company')
  query.delete('language')
  const days =
    route.hasPeriod && query.has('days') ? Number(checkPeriod(query.get('days'), 'days')) : undefined
  if (days !== undefined) query.delete('days')
  const { isCsv, zone } = checked(() => takeExport(query))
  const asked = checked(() => readAsked(query, listing))
  const rows = await route.rows(visit, days)
  if (!isCsv) {
    const page = 'chunks' in rows ? await pageOfChunks(rows, listing, asked) : pageOf(rows, listing, asked)
    return exchange.send(200, { ...page, atMs: visit.service.now() })
  }
  const found = 'chunks' in rows ? await selectOfChunks(rows, listing, asked) : select(rows, listing, asked)
  let shown = listing
  if (language !== undefined) {
    const names = new Map(
      (await catalogOf(visit.service.store.db)).products.map(({ id, name }) => [id, name]),
    )
    const words = exportWords(language, zone, (id) => names.get(id) ?? String(id))
    shown = inWords(listing, words[name as keyof Lists] as Parameters<typeof inWords<object>>[1])
  }
  const options = { language: language ?? visit.person.language, zone }
  sendCsv(exchange.response, name, csvOf(found, shown, options))
}

function checked<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (!(error instanceof ListingError)) throw error
    throw invalid(error.field, error.value, error.expected)
  }
}

/** Looks up a name that a caller has sent. Inherited properties such as `constructor` do not count. */
function own<Table extends object>(table: Table, name: string): Table[keyof Table] | undefined {
  return Object.hasOwn(table, name) ? table[name as keyof Table] : undefined
}
