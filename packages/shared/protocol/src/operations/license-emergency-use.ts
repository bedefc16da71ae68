import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { feature, module, plainText, productAsked } from './license-shapes.ts'

/**
 * Lets a program report the licenses that it granted by itself, in emergency mode, while the cluster was unreachable.
 */
export const licenseEmergencyUse = operation({
  code: 141,
  name: 'license.emergencyUse',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reports the licenses that a program gave while no member answered. They become part of the usage log, and go to the vendor with it. The same report again changes nothing.',
  fields: {
    journal: documented(
      plainText,
      'Which program gave them, and since when: the same for every report about this outage.',
    ),
    hours: list(
      struct({
        feature,
        product: productAsked,
        module,
        hourMs: documented(count, 'Begin of the hour, milliseconds since 1970.'),
        unitMs: documented(count, 'Units x milliseconds in use.'),
        checkouts: count,
        peak: documented(count, 'The most units at a time.'),
      }),
      { max: limits.emergencyHoursMax },
    ),
  },
  result: {
    kept: documented(
      count,
      'How many of them are in the usage log: not those of unknown products, or of days that it does not keep.',
    ),
  },
  example: {
    journal: 'gateway-7 2026-12-24T03:10:00.000Z',
    hours: [{ product: 4_000, hourMs: 1_795_262_400_000, unitMs: 5_400_000, checkouts: 3, peak: 2 }],
  },
  exampleResult: { kept: 1 },
})
