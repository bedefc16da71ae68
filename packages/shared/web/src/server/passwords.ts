import {
  type Argon2Algorithm,
  type Argon2Parameters,
  argon2,
  randomBytes,
  timingSafeEqual,
} from 'node:crypto'
import { promisify } from 'node:util'
import { PasswordQueue } from './password-queue.ts'

export const passwordLimits = { sizeMin: 10, sizeMax: 128 } as const

/** The cost that OWASP's Password Storage Cheat Sheet recommends: 19 MiB, two passes, one lane. */
const cost = { memory: 19_456, passes: 2, parallelism: 1, tagLength: 32 }
const SALT_SIZE = 16

/** A stored hash in the PHC format: algorithm, version, memory, passes, lanes, salt and tag. */
const STORED = /^\$(argon2(?:id|i|d))\$v=19\$m=(\d+),t=(\d+),p=(\d+)\$([A-Za-z\d+/]+)\$([A-Za-z\d+/]+)$/

/** A hash that belongs to no password. Checking it takes as long as checking a real one. */
const NOBODY = storedForm(Buffer.alloc(SALT_SIZE), Buffer.alloc(cost.tagLength))

const queue = new PasswordQueue(256)

/** @returns the hash for `user.set`, in the PHC format */
export async function hashPassword(password: string): Promise<string> {
  const nonce = randomBytes(SALT_SIZE)
  return storedForm(nonce, await tagOf(password, 'argon2id', { ...cost, nonce }))
}

/** @param known the hash of the person's password, or empty for an unknown person, whose refusal takes just as long */
export async function isPassword(known: string, password: string): Promise<boolean> {
  if (password === '') return false
  const [, algorithm, memory, passes, parallelism, salt, tag] = STORED.exec(known || NOBODY) ?? []
  if (salt === undefined || tag === undefined)
    throw new Error('the stored hash of a password is damaged; expected Argon2 in the PHC format')
  const right = Buffer.from(tag, 'base64')
  const given = await tagOf(password, algorithm as Argon2Algorithm, {
    memory: Number(memory),
    passes: Number(passes),
    parallelism: Number(parallelism),
    tagLength: right.length,
    nonce: Buffer.from(salt, 'base64'),
  })
  return timingSafeEqual(given, right) && known !== ''
}

function tagOf(
  password: string,
  algorithm: Argon2Algorithm,
  parameters: Omit<Argon2Parameters, 'message'>,
): Promise<Buffer> {
  // Keyboards and systems encode the same character in different ways.
  const message = password.normalize('NFKC')
  return queue.run(() => promisify(argon2)(algorithm, { ...parameters, message }))
}

function storedForm(salt: Buffer, tag: Buffer): string {
  const encoded = [salt, tag].map((bytes) => bytes.toBase64({ omitPadding: true })).join('$')
  return `$argon2id$v=19$m=${cost.memory},t=${cost.passes},p=${cost.parallelism}$${encoded}`
}
