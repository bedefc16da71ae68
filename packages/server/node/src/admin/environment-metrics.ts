import type { LogDestination } from '../environment/log-destination.ts'
import type { Metrics } from '../parts/metrics.ts'
import type { Security } from '../security/security.ts'

/**
 * Registers the metrics for failed and lost log lines and, if the member uses TLS, for the expiry of its certificates.
 */
export function measureEnvironment(
  metrics: Metrics,
  {
    destination,
    security,
  }: { destination: Pick<LogDestination, 'errors' | 'lost'>; security: Pick<Security, 'certificateEnds'> },
): void {
  metrics.total('tranca_log_errors_total', 'Failed attempts to write log lines', () => destination.errors)
  metrics.total(
    'tranca_log_lines_lost_total',
    'Log lines for which there was no room',
    () => destination.lost,
  )
  const { certificateEnds } = security
  if (certificateEnds === undefined) return
  metrics.gaugeBy(
    'tranca_certificate_end_seconds',
    'End of the certificate in use, seconds since 1970',
    ['use'],
    () => Object.entries(certificateEnds()).map(([use, endMs]) => [{ use }, endMs / 1_000]),
  )
}
