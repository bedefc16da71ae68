import { PasswordQueue } from './password-queue.ts'

export const passwordLimits = { sizeMin: 10, sizeMax: 128 } as const

/** It has the cost of a real hash, and belongs to no password. */
const NOBODY = `$argon2id$v=19$m=19456,t=2,p=1$${'A'.repeat(22)}$${'A'.repeat(43)}`

const queue = new PasswordQueue({ waitingMax: 256, idleMs: 10_000 })

/** One password in all ways in which keyboards and systems write its characters. */
const normal = (password: string) => password.normalize('NFKC')

/** @returns the hash for `user.set`, in the PHC format */
export function hashPassword(password: string): Promise<string> {
  return queue.run<string>({ password: normal(password) })
}

/** @param known hash of the person's password; empty: there is no such person, which takes as long to find out */
export async function isPassword(known: string, password: string): Promise<boolean> {
  // The library refuses an empty password, and nobody has one.
  if (password === '') return false
  const isRight = await queue.run<boolean>({ hash: known || NOBODY, password: normal(password) })
  return isRight && known !== ''
}
