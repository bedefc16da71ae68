import { featureLevel } from '@tranca/protocol'
import type { Test } from 'tap'

/** Lets an operation or duty count as new in today's feature level, until the test ends. */
export function needsNewestLevel(t: Test, message: { readonly level: number }): void {
  const { level } = message
  Object.assign(message, { level: featureLevel })
  t.teardown(() => void Object.assign(message, { level }))
}
