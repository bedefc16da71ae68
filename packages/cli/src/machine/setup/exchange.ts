import { once } from 'node:events'
import { connect, type TLSSocket } from 'node:tls'
import { z } from 'zod'
import { addressOf, type MemberLocation, PORTS } from '../configuration.ts'
import { joinLimits, readMessage } from '../join/messages.ts'
import { type Report, reportSchema, type Silence } from './decision.ts'

// The name of the TLS 1.3 pre-shared key (RFC 8446, 2.2) that is derived from the set-up secret.
// With it, two machines prove the secret to each other without sending it.

export const PSK_IDENTITY = 'tranca-setup-1'
/** The cipher for the set-up's connections. OpenSSL uses a pre-shared key only with SHA-256. */
const CIPHER = 'TLS_AES_128_GCM_SHA256'
const REPORT_MS = 5_000
/** Matches the TLS alerts that mean a wrong pre-shared key. Which one is sent depends on the version of OpenSSL. */
const WRONG_KEY = /ALERT_(ILLEGAL_PARAMETER|DECRYPT_ERROR)/

export const setupRequestSchema = z.discriminatedUnion('action', [
  z.object({ action: z.literal('report') }),
  z.object({ action: z.literal('admit'), name: z.string(), machine: z.string() }),
])

const admissionSchema = z.union([
  z.object({ token: z.string() }),
  z.object({ refused: z.string(), message: z.string(), detail: z.record(z.string(), z.unknown()) }),
])

export type SetupRequest = z.infer<typeof setupRequestSchema>
export type Admission = z.infer<typeof admissionSchema>

/**
 * Returns true if the TLS handshake has used the pre-shared key, and not a certificate. TLS reports that as a resumed
 * session. No real resumption can happen, because each connection has its own context on both sides.
 */
export function hasProvedKey(socket: TLSSocket): boolean {
  return socket.isSessionReused()
}

export async function askReport(
  key: string,
  { host, name }: Omit<MemberLocation, 'id'>,
): Promise<Report | Silence> {
  const address = addressOf(host, PORTS.join)
  try {
    const report = reportSchema.parse(await ask(key, host, { action: 'report' }, REPORT_MS))
    // A report under another name counts as silence, because the host may resolve to the wrong machine.
    return report.name === name ? report : { name, state: 'silent', why: `${address} = ${report.name}` }
  } catch (error) {
    const code = codeOf(error)
    return { name, state: WRONG_KEY.test(code) ? 'otherSecret' : 'silent', why: `${address}, ${code}` }
  }
}

/** Asks a member for a join token, proving the set-up secret. */
export async function askAdmission(
  key: string,
  host: string,
  { machine, name }: Pick<Report, 'machine' | 'name'>,
): Promise<Admission> {
  try {
    return admissionSchema.parse(
      await ask(key, host, { action: 'admit', name, machine }, joinLimits.connectionMs),
    )
  } catch (error) {
    const reason = codeOf(error)
    return {
      refused: 'joinUnreachable',
      message: reason,
      detail: { address: addressOf(host, PORTS.join), reason },
    }
  }
}

async function ask(key: string, host: string, request: SetupRequest, timeoutMs: number): Promise<unknown> {
  const socket = connect({
    host,
    port: PORTS.join,
    minVersion: 'TLSv1.3',
    ciphers: CIPHER,
    pskCallback: () => ({ psk: Buffer.from(key, 'hex'), identity: PSK_IDENTITY }),
    // The pre-shared key authenticates the peer, so no certificate is checked.
    rejectUnauthorized: false,
  })
  const timer = setTimeout(() => socket.destroy(failure('ETIMEDOUT')), timeoutMs)
  try {
    await once(socket, 'secureConnect')
    if (!hasProvedKey(socket)) throw failure('NO_SECRET')
    socket.write(`${JSON.stringify(request)}\n`)
    return await readMessage(socket, joinLimits.answerSizeMax)
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}

const failure = (code: string): Error => Object.assign(new Error(code), { code })
const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'EPROTO'
