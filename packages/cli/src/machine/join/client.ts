import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { connect, type TLSSocket } from 'node:tls'
import { fingerprintOf } from '@tranca/certificates'
import type { z } from 'zod'
import { CliError } from '../../errors.ts'
import { addressOf, PORTS } from '../configuration.ts'
import { answerSchemas, type JoinRequest, joinLimits, readMessage, refusalSchema } from './messages.ts'
import type { JoinToken } from './token.ts'

/** The OID of the key usage "TLS server". The authority puts it only into the certificates of members. */
const SERVER_AUTH = '1.3.6.1.5.5.7.3.1'

/**
 * Sends one request to the member that has issued the join token.
 * The token's secret is sent only after that member has shown a certificate of the authority that the token names.
 * @throws CliError with the refusal as its code, `joinOtherCluster`, `joinUnknownHost` or `joinUnreachable`
 */
export async function askEndpoint<A extends JoinRequest['action']>(
  { host, pin, secret }: JoinToken,
  action: A,
  claim?: string,
): Promise<z.infer<(typeof answerSchemas)[A]>> {
  const address = addressOf(host, PORTS.join)
  // This machine trusts no authority yet, so `isMember` checks the certificate in place of TLS.
  const socket = connect({ host, port: PORTS.join, minVersion: 'TLSv1.3', rejectUnauthorized: false })
  const timer = setTimeout(() => socket.destroy(new Error('ETIMEDOUT')), joinLimits.connectionMs)
  try {
    await once(socket, 'secureConnect')
    if (!isMember(socket, pin)) throw new CliError('joinOtherCluster', 'another authority', { address })
    socket.write(`${JSON.stringify({ action, secret, claim })}\n`)
    const answer = await readMessage(socket, joinLimits.answerSizeMax)
    const refused = refusalSchema.safeParse(answer).data?.refused
    if (refused !== undefined) throw new CliError(refused, 'the token was refused', { address })
    const read = answerSchemas[action].safeParse(answer)
    if (!read.success) throw new Error('an answer of another version')
    return read.data as z.infer<(typeof answerSchemas)[A]>
  } catch (error) {
    if (error instanceof CliError) throw error
    const { code, message } = error as NodeJS.ErrnoException
    if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') throw new CliError('joinUnknownHost', message, { host })
    throw new CliError('joinUnreachable', message, { address, reason: code ?? message })
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}

/**
 * Returns true if the peer has a member's certificate from the authority whose fingerprint begins with `pin`.
 * Dates are not checked, so a wrong clock does not matter.
 */
function isMember(socket: TLSSocket, pin: string): boolean {
  const { issuerCertificate: issuer, raw } = socket.getPeerCertificate(true)
  if (issuer?.raw === undefined || !fingerprintOf(issuer.raw).startsWith(pin)) return false
  const shown = new X509Certificate(raw)
  return (
    shown.verify(new X509Certificate(issuer.raw).publicKey) && shown.keyUsage?.includes(SERVER_AUTH) === true
  )
}
