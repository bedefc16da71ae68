import { readSecret } from '@tranca/tool/saved-file'
import type { Context } from './context.ts'
import { usage } from './errors.ts'

/**
 * Returns the hash of a password that is read from a file, or typed twice at the terminal. A password is never an
 * argument, because other users can read the arguments of a process.
 */
export async function newHash({ io, texts }: Context, file: string | undefined): Promise<string> {
  // The monitor is loaded only here, so that other commands start faster.
  const { hashPassword, passwordLimits } = await import('@tranca/monitor')
  const { sizeMin: min, sizeMax: max } = passwordLimits
  const check = (password: string) => {
    if (password.length < min || password.length > max)
      throw usage(texts.get('say.passwordSize', { min, max }))
    return password
  }
  if (file !== undefined) return hashPassword(check(readSecret(file)))
  if (io.askSecret === undefined) throw usage(texts.get('say.needPasswordFile'))
  const password = check(await io.askSecret(texts.get('say.typePassword')))
  if ((await io.askSecret(texts.get('say.typeAgain'))) !== password)
    throw usage(texts.get('say.passwordsDiffer'))
  return hashPassword(password)
}
