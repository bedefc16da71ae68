import { type Day, utcOffsetLimits } from './calendar.ts'
import { EMERGENCY_NUMBER_MAX, SERIAL_MAX } from './limits.ts'
import { day, id, integer, oneOf, record } from './shape.ts'

/** A key that opens an installation for the single day on which it was issued. */
export interface EmergencyKey {
  readonly format: 1
  readonly kind: 'emergency'
  /** From the same sequence of serials as the installation's licenses. */
  readonly serial: number
  readonly installationId: string
  readonly day: Day
  readonly utcOffsetMinutes: number
  /** Its number within three rolling months: 1 to 5, and more only where the vendor has raised the quota. */
  readonly number: number
}

/** Shape of an emergency key; throws a `FieldError`. */
export const checkEmergency = record<EmergencyKey>({
  format: oneOf([1]),
  kind: oneOf(['emergency']),
  serial: integer({ min: 1, max: SERIAL_MAX }),
  installationId: id,
  day,
  utcOffsetMinutes: integer(utcOffsetLimits),
  number: integer({ min: 1, max: EMERGENCY_NUMBER_MAX }),
})
