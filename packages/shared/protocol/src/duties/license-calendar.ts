import { duty } from '../operation.ts'
import { validityState } from '../operations/license-shapes.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command that records the median of the voting members' wall clocks. That time decides whether a license
 * key is valid.
 */
export const licenseCalendar = duty({
  code: 247,
  name: 'license.calendar',
  doc: "The median of the voters' wall clocks, which the validity of license keys goes by.",
  fields: { wallMs: documented(count, 'The median, milliseconds since 1970.') },
  result: {
    accepted: documented(boolean, 'False: it jumped too far to be believed yet.'),
    calendarMs: count,
    validity: validityState,
  },
  example: { wallMs: 1_795_262_400_000 },
  exampleResult: { accepted: true, calendarMs: 1_795_262_400_000, validity: 'valid' },
})
