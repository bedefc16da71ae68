import { readFileSync } from 'node:fs'
import type { SignedAnswer } from '@tranca/license-key/activation'
import type { Page } from '@tranca/web/server'
import type { Actions, Lists, Reads, RouteAnswer } from '../api/index.ts'

type Schema = Readonly<Record<string, unknown>>

/** The answer to a cluster, signed by the vendor. */
interface ClusterAnswer extends SignedAnswer {}

/**
 * The type of each answer.
 *
 * @public scripts/answer-schemas.mjs translates it into JSON Schema.
 */
export type Answers = { readonly [Name in keyof Reads | keyof Actions]: RouteAnswer<Name> } & {
  readonly [Name in keyof Lists as `list.${Name}`]: Page<Lists[Name]> & { readonly atMs: number }
} & { readonly cluster: ClusterAnswer }

interface AnswerSchemas {
  /** The schema of each answer, by its name in `Answers`. */
  readonly answers: Readonly<Record<string, Schema>>
  /** The schemas that the answers refer to, as `#/components/schemas/NAME`. */
  readonly named: Readonly<Record<string, Schema>>
}

export function answerSchemas(): AnswerSchemas {
  return JSON.parse(readFileSync(new URL('answer-schemas.json', import.meta.url), 'utf8')) as AnswerSchemas
}
