import { Agent, request } from 'node:http'
import type { Socket } from 'node:net'
import { openSocket } from './open-socket.ts'
import {
  type Health,
  judgeLicense,
  type ProbeOptions,
  type ProbeResult,
  SESSION_TTL_MS,
  StepError,
  Steps,
  systemFailure,
} from './steps.ts'

const ANSWER_SIZE_MAX = 1024 * 1024

type JsonAnswer = Readonly<Record<string, unknown>>

/** Probes one HTTP gateway, once. All requests use one connection, unless the server closes it. */
export function probeHttpPort(options: ProbeOptions): Promise<ProbeResult> {
  const { as, client } = options
  const steps = new Steps(options)
  return steps.run(async () => {
    const agent = agentFor(await openSocket(steps, options), steps.signal, options)
    const ask = (method: string, path: string, body?: object): Promise<JsonAnswer> =>
      exchange(agent, options, { method, path, body })
    if (as.kind === 'member' && !as.canLogIn) return expectNotFound(ask)
    await steps.step('login', async () => {
      // A member's probe requests the license validity, because the gateway must contact the leader to answer that.
      if (as.kind === 'member') requireField(await ask('GET', '/v1/licenses/validity'), 'state')
      else requireField(await ask('GET', '/v1/me'), 'role')
    })
    if (as.kind === 'member') return
    const { namespace, feature } = as
    const session = await steps.step('session', async () =>
      requireField(
        await ask('POST', '/v1/sessions', { namespace, client, ttlMs: SESSION_TTL_MS }),
        'session',
      ),
    )
    await steps.step('write', () => ask('DELETE', `/v1/sessions/${encodeURIComponent(session)}`))
    const query = new URLSearchParams(
      Object.entries(feature ?? {}).filter(([, value]) => value) as [string, string][],
    )
    const path = feature ? `/v1/licenses/explain?${query}` : '/v1/licenses/validity'
    const { health } = await ask('GET', '/v1/health')
    if (health) steps.found.health = health as Health
    await steps.step('license', async () => judgeLicense(steps, await ask('GET', path)))
  })
}

/**
 * Creates the one HTTP agent that sends all requests of a probe, starting with the open socket `first`. Several agents
 * could not share the socket, because an agent destroys its idle socket when any data arrives on it.
 */
function agentFor(first: Socket, signal: AbortSignal, options: ProbeOptions): Agent {
  const unused = [first]
  const unrecorded = { signal, step: <T>(_: string, work: () => Promise<T>) => work() }
  return Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), {
    createConnection(_: unknown, done: (error: Error | null, socket?: Socket) => void): Socket | undefined {
      // Open a new socket if the first one has been used, because a proxy may close the connection after each response.
      if (unused.length === 0) openSocket(unrecorded, options).then((socket) => done(null, socket), done)
      return unused.pop()
    },
  })
}

function requireField(answer: JsonAnswer, field: string): string {
  const value = answer[field]
  if (typeof value !== 'string') throw new StepError('otherProgram')
  return value
}

/**
 * Checks that a Tranca gateway answers, by requesting a path that does not exist. A gateway replies `notFound` without
 * needing a login or the cluster.
 */
async function expectNotFound(ask: (method: string, path: string) => Promise<JsonAnswer>): Promise<void> {
  try {
    await ask('GET', '/v1/probe')
  } catch (error) {
    if (error instanceof StepError && error.code === 'notFound') return
    throw error
  }
  throw new StepError('otherProgram')
}

function exchange(
  agent: Agent,
  { address, token }: ProbeOptions,
  { method, path, body }: { method: string; path: string; body: object | undefined },
): Promise<JsonAnswer> {
  const headers = {
    host: address,
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(body && { 'content-type': 'application/json' }),
  }
  return new Promise((resolve, reject) => {
    const sent = request({ agent, method, path, headers }, (response) => {
      let text = ''
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk
        if (text.length > ANSWER_SIZE_MAX) sent.destroy(new StepError('otherProgram'))
      })
      response.on('error', (error) => reject(systemFailure(error)))
      response.on('end', () => {
        const answer = answerOf(response.statusCode ?? 0, text)
        if (answer instanceof StepError) reject(answer)
        else resolve(answer)
      })
    })
    sent.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.code?.startsWith('HPE_') ? new StepError('otherProgram') : systemFailure(error)),
    )
    sent.end(body && JSON.stringify(body))
  })
}

function answerOf(status: number, text: string): JsonAnswer | StepError {
  if (status === 204) return {}
  let answer: JsonAnswer | undefined
  try {
    answer = JSON.parse(text)
  } catch {
    // The body is not JSON. It is probably a page from a proxy or from another program.
  }
  if (status < 300) return answer ?? new StepError('otherProgram')
  if (status === 401 && answer?.reason === 'CERT_HAS_EXPIRED') return new StepError('certificateEnded')
  return new StepError(typeof answer?.type === 'string' ? answer.type.slice(0, 64) : `HTTP ${status}`)
}
