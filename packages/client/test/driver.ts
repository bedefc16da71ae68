import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { AbortedError, connect, RefusedError, type Session, SessionLostError } from '../src/index.ts'

// This library as a driver of the client kit (packages/testing/client-kit/README.md).

let session: Session | undefined
const cancelers = new Map<number, AbortController>()

interface Request {
  readonly id: number
  readonly op: string
  readonly cancelable?: boolean
  readonly request?: number
}

/** The event loop always has work. */
function keepBusy(): void {
  setImmediate(keepBusy)
}

async function perform({ id, op, cancelable, ...fields }: Request): Promise<object> {
  if (op === 'open') {
    session = await connect({ ...fields, deadlineMs: 50_000 } as never)
    return { parallel: true, session: session.id }
  }
  if (session === undefined) throw new Error(`${op} before open`)
  if (cancelable) cancelers.set(id, new AbortController())
  if (op === 'cancel') cancelers.get(fields.request!)!.abort()
  else if (op === 'busy') keepBusy()
  else if (op === 'whenLost') await once(session, 'lost')
  else if (op === 'close') await session.close()
  else return session.request({ op, ...fields } as never, { signal: cancelers.get(id)?.signal })
  return {}
}

function told(error: unknown): object {
  if (error instanceof RefusedError) return { refused: error.code, detail: error.detail }
  if (error instanceof AbortedError) return { failed: 'canceled' }
  return { failed: error instanceof SessionLostError ? 'sessionLost' : String(error) }
}

const requests = createInterface({ input: process.stdin })
requests.on('close', () => process.exit())
requests.on('line', (line) => {
  const request: Request = JSON.parse(line)
  perform(request)
    .then((ok) => ({ ok }), told)
    .then((outcome) => process.stdout.write(`${JSON.stringify({ id: request.id, ...outcome })}\n`))
    .catch(() => process.exit(1))
})
