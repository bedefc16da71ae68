// The thread that computes Argon2 for password-queue.ts. It gets one task at a time.
import { randomBytes } from 'node:crypto'
import { parentPort } from 'node:worker_threads'
import { argon2id, argon2Verify } from 'hash-wasm'

/** With `hash`, the answer says whether the password is right. Without it, the answer is a new hash. */
export interface PasswordTask {
  readonly password: string
  readonly hash?: string
}

/** OWASP, Password Storage Cheat Sheet: Argon2id with 19 MiB, two rounds, one lane. */
const cost = { memorySize: 19_456, iterations: 2, parallelism: 1, hashLength: 32 }
const SALT_SIZE = 16

function compute({ hash, password }: PasswordTask): Promise<string | boolean> {
  if (hash !== undefined) return argon2Verify({ hash, password })
  return argon2id({ ...cost, password, salt: randomBytes(SALT_SIZE), outputType: 'encoded' })
}

const port = parentPort!
port.on('message', (task: PasswordTask) => {
  compute(task).then(
    (value) => port.postMessage({ value }),
    (error: unknown) => port.postMessage({ error }),
  )
})
