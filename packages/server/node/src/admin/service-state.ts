// The services whose state (working, partly stopped or stopped) is reported. The members' metric and `@tranca/health`
// share the definitions in this file.

export const services = ['numbers', 'locks', 'licenses'] as const
export type Service = (typeof services)[number]

/**
 * The longest time without a leader that is treated as a normal election, during which clients just wait. After this
 * time, the service is reported as stopped.
 */
export const ELECTION_MS_MAX = 5_000

export function stateOf(stops: readonly { readonly isTotal: boolean }[]): 'works' | 'partly' | 'stopped' {
  if (stops.length === 0) return 'works'
  return stops.some(({ isTotal }) => isTotal) ? 'stopped' : 'partly'
}
