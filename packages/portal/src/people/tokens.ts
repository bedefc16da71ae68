import { createHash, randomBytes } from 'node:crypto'
import type { Db } from '../store/store.ts'
import type { Tables } from '../store/tables.ts'

export type Token = Tables['tokens']

const lifeMs = {
  signIn: 12 * 3_600_000,
  password: 3 * 86_400_000,
  program: 365 * 86_400_000,
} as const

/** A new token. Only its hash is stored, so a copy of the store opens nothing. */
export async function giveToken(
  db: Db,
  of: Pick<Token, 'kind' | 'email' | 'mark'> & { readonly nowMs: number; readonly taxId?: string | null },
): Promise<{ readonly token: string; readonly page: string }> {
  const { kind, email, mark, nowMs, taxId = null } = of
  const token = randomBytes(24).toString('base64url')
  const page = kind === 'signIn' ? randomBytes(24).toString('base64url') : ''
  await db.deleteFrom('tokens').where('endMs', '<', nowMs).execute()
  await db
    .insertInto('tokens')
    .values({
      hash: hashOf(token),
      kind,
      email,
      page,
      taxId,
      mark,
      endMs: nowMs + lifeMs[kind],
      usedMs: nowMs,
    })
    .execute()
  return { token, page }
}

export function findToken(
  db: Db,
  kind: Token['kind'],
  token: string,
  nowMs: number,
): Promise<Token | undefined> {
  return db
    .selectFrom('tokens')
    .selectAll()
    .where('hash', '=', hashOf(token))
    .where('kind', '=', kind)
    .where('endMs', '>', nowMs)
    .executeTakeFirst()
}

/** Finds the token of a link that can still choose a password. A new password ends all earlier links of its person. */
export async function findOpenLink(db: Db, token: string, nowMs: number): Promise<Token | undefined> {
  const found = await findToken(db, 'password', token, nowMs)
  if (found === undefined) return undefined
  const person = await db
    .selectFrom('people')
    .select('mark')
    .where('email', '=', found.email)
    .executeTakeFirst()
  return person?.mark === found.mark ? found : undefined
}

export const tokenIn = (link: string): string => link.split('?token=').at(-1)!

export const hashOf = (secret: string): string => createHash('sha256').update(secret).digest('base64url')
