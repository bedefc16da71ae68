import type { Attempts, Exchange } from '@tranca/http'
import { ACTIVATION_SIZE_MAX, activationPaths } from '@tranca/license-key/activation'
import { MORE_UNITS_PARAMETER, SUCCESSIONS_PATH, UNDISTRIBUTED_PARAMETER } from '@tranca/license-key/internal'
import { SigningUnavailable } from '@tranca/vendor/signing'
import { signersOf } from '../installations/signers.ts'
import { refusal } from '../refusals.ts'
import type { Service } from '../service.ts'
import { answerCluster, requestIn } from './answer.ts'

const paths: ReadonlyMap<string, string> = new Map(
  Object.entries(activationPaths).map(([kind, path]) => [`/${path}`, kind]),
)

export const isForClusters = (path: string): boolean => paths.has(path) || path === `/${SUCCESSIONS_PATH}`

/**
 * Answers a cluster. Its one-time code is short, so an address may try it only a few times.
 *
 * @throws HttpError for what is not signed: an unreadable request, or a service that cannot answer now
 */
export async function answerOverHttp(
  service: Service,
  attempts: Attempts,
  exchange: Exchange,
): Promise<void> {
  if (exchange.method !== 'POST') throw refusal('unknown', 'expected POST')
  const text = await exchange.text(ACTIVATION_SIZE_MAX)
  try {
    if (!paths.has(exchange.path)) return exchange.send(200, (await signersOf(service))[0]!.successions)
    const { kind, installationId } = requestIn(text).body
    if (kind !== paths.get(exchange.path)) throw refusal('unknown', `this path is not for '${kind}'`)
    if (kind === 'activate') attempts.begin(installationId, exchange.remote)
    const readsUndistributed = exchange.query.has(UNDISTRIBUTED_PARAMETER)
    const readsMoreUnits = exchange.query.has(MORE_UNITS_PARAMETER)
    const { status, answer } = await answerCluster(service, text, {
      isOffline: false,
      readsUndistributed,
      readsMoreUnits,
    })
    const { refusal: refused } = answer.body
    if (kind === 'activate' && refused?.cause !== 'codeInvalid')
      attempts.succeed(installationId, exchange.remote)
    exchange.send(status, answer)
  } catch (error) {
    if (error instanceof SigningUnavailable) throw refusal('signingUnavailable', error.message)
    throw error
  }
}
