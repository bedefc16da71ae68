import { createInterface } from 'node:readline'
import { connect, RefusedError, type Session, SessionLostError } from '../src/index.ts'

// This library as a driver of the client kit (packages/testing/client-kit/README.md).

let session: Session | undefined

async function perform({ op, ...fields }: { readonly op: string }): Promise<object> {
  if (op === 'open') {
    session = await connect({ ...fields, deadlineMs: 50_000 } as never)
    return { parallel: true, session: session.id }
  }
  if (session === undefined) throw new Error(`${op} before open`)
  if (op !== 'close') return session.request({ op, ...fields } as never)
  await session.close()
  return {}
}

function told(error: unknown): object {
  if (error instanceof RefusedError) return { refused: error.code, detail: error.detail }
  return { failed: error instanceof SessionLostError ? 'sessionLost' : String(error) }
}

const requests = createInterface({ input: process.stdin })
requests.on('close', () => process.exit())
requests.on('line', (line) => {
  const { id, ...request } = JSON.parse(line)
  perform(request)
    .then((ok) => ({ ok }), told)
    .then((outcome) => process.stdout.write(`${JSON.stringify({ id, ...outcome })}\n`))
    .catch(() => process.exit(1))
})
