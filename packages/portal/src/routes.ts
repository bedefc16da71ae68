import type { Check } from '@tranca/license-key/shape'
import type { Actions, Lists, Reads } from './api/index.ts'
import type { Access, Visit } from './server/visit.ts'

/** How one question of the pages is answered. */
export interface Route<Question, Answer> {
  readonly for: Access
  /** Shape of the question; throws a `FieldError`. */
  readonly check: Check<Question>
  readonly answer: (visit: Visit, question: Question) => Promise<Answer>
}

type RoutesOf<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends {
    readonly question: infer Question
    readonly answer: infer Answer
  }
    ? Route<Question, Answer>
    : never
}

/** The routes of all reads. The compiler checks that none of the API's reads is missing. */
export type ReadRoutes = RoutesOf<Omit<Reads, 'me'>>
/** The routes of all actions, except those that change the sign-in, which `server/account.ts` answers. */
export type ActionRoutes = RoutesOf<Omit<Actions, AccountAction>>
export type AccountAction =
  | 'signIn'
  | 'signOut'
  | 'switchCompany'
  | 'confirmSecondFactor'
  | 'forgotPassword'
  | 'checkLink'
  | 'setPassword'

export type ListRoutes = {
  readonly [Name in keyof Lists]: ListRoute<Lists[Name]>
}

export interface ListRoute<Row> {
  readonly for: Access
  readonly listing: import('@tranca/web/server').Listing<Row>
  /** True if the list takes the query `days`. */
  readonly hasPeriod?: boolean
  readonly rows: (
    visit: Visit,
    days?: number,
  ) => Promise<readonly Row[] | import('@tranca/web/server').Chunks<Row>>
}
