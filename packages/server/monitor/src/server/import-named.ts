import { InvalidRequestError, RefusedError, type Session } from '@tranca/client'

/** The limit on the users of one import. It is more than the largest contract has of one named product. */
export const importMax = 5_000
const atOnce = 100

/** The result of an import: the users who got no unit, each with the code of the refusal. */
export interface Imported {
  readonly refused: readonly { readonly user: string; readonly code: string }[]
}

/**
 * Gives each user a unit of a named product. Whoever is refused does not stop the others.
 *
 * @throws TrancaError if the next ones would fail for the same reason, such as a cluster without a leader
 */
export async function importNamed(
  session: Session,
  product: number,
  users: readonly string[],
): Promise<Imported> {
  const refused: { user: string; code: string }[] = []
  for (let from = 0; from < users.length; from += atOnce) {
    const asked = users.slice(from, from + atOnce).map((user) =>
      session.request({ op: 'license.assign', product, user }).catch((error: unknown) => {
        const isAboutUser = error instanceof RefusedError || error instanceof InvalidRequestError
        if (!isAboutUser || error.code === 'denied') throw error
        refused.push({ user, code: error.code })
      }),
    )
    await Promise.all(asked)
  }
  return { refused }
}
