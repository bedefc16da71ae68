import { RefusedError, type ResultOf } from '@tranca/client'
import { addDays, type KeyBody, type LicenseKey } from '@tranca/license-key'
import { displacesEarly, extraUnitsOf } from '@tranca/license-key/internal'
import type { Context } from '../context.ts'

export type ScheduleShown = Pick<ResultOf<'license.validity'>, 'validUntil' | 'upcoming'>

/** The keys that will take over, the changes of their units, and the gaps between them. */
export function sayUpcoming({ out, texts }: Context, { validUntil, upcoming = [] }: ScheduleShown): void {
  for (const [at, { serial, validFrom: from, validUntil: until, quantities = [] }] of upcoming.entries()) {
    const uncovered = addDays(upcoming[at - 1]?.validUntil ?? validUntil, 1)
    if (uncovered < from) out.line(texts.get('say.keyGap', { from: uncovered, until: addDays(from, -1) }))
    out.line(texts.get('say.keyUpcoming', { serial, from, until }))
    for (const change of quantities) out.line(`  ${texts.get('say.keyQuantity', change)}`)
  }
}

export function sayExtraUnits({ out, texts }: Context, body: KeyBody): void {
  for (const product of body.kind === 'license' ? body.products : []) {
    for (const { quantity, validFrom: from, validUntil: until } of extraUnitsOf(product))
      out.line(texts.get('say.extraUnits', { name: product.name, quantity, from, until }))
  }
}

/** A leader of an older release would put a key that begins later in force at once. Its dry run names no day. */
export function refuseEarlyKey(
  body: KeyBody,
  dryRun: ResultOf<'key.install'>,
  shown: ResultOf<'key.show'>,
): void {
  if (body.kind !== 'license' || shown.body === '' || dryRun.startsOn !== undefined) return
  if (!displacesEarly(body, JSON.parse(shown.body) as LicenseKey, shown.validity.calendarMs)) return
  throw new RefusedError('key.install', 'levelTooLow', { validFrom: body.validFrom })
}
