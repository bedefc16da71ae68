import { scryptSync } from 'node:crypto'
import { readSecret } from '@tranca/tool/saved-file'
import type { Context } from '../../context.ts'
import { usage } from '../../errors.ts'
import { given } from '../../given-files.ts'

const LENGTH_MIN = 32
const FILE_SIZE_MAX = 4_096
const KEY_BYTES = 32
// The fewest distinct characters in a set-up secret. A random secret has more, even in hexadecimal digits.
const CHARACTERS_MIN = 8
const TRIPLES_MIN = 22

/**
 * Derives the cluster's shared key from the secret file, in hexadecimal. The key also depends on the cluster's name.
 * @throws CliError `USAGE` if others may read the file, or if the secret is short or repeats itself
 */
export function keyOfSecret({ texts }: Pick<Context, 'texts'>, file: string, cluster: string): string {
  const secret = given('--secret-file', () =>
    readSecret(file, { ownerOnly: true, sizeMax: FILE_SIZE_MAX }),
  ).trim()
  const triples = new Set(Array.from(secret.slice(2), (_, at) => secret.slice(at, at + 3)))
  if (secret.length < LENGTH_MIN || new Set(secret).size < CHARACTERS_MIN || triples.size < TRIPLES_MIN)
    throw usage(texts.get('setup.weakSecret', { file, min: LENGTH_MIN }))
  return scryptSync(secret.normalize(), `tranca set-up ${cluster}`, KEY_BYTES).toString('hex')
}
