import type { ResultOf } from '@tranca/client'
import { addDays, type KeyBody } from '@tranca/license-key'
import { extraUnitsOf } from '@tranca/license-key/internal'
import type { Context } from '../context.ts'

export type ScheduleShown = Pick<ResultOf<'license.validity'>, 'validUntil' | 'upcoming'>

/** Prints the license keys that begin later, the changes of their units, and any days that no key covers. */
export function sayUpcoming({ out, texts }: Context, { validUntil, upcoming = [] }: ScheduleShown): void {
  for (const [at, { serial, validFrom: from, validUntil: until, quantities = [] }] of upcoming.entries()) {
    const uncovered = addDays(upcoming[at - 1]?.validUntil ?? validUntil, 1)
    if (uncovered < from) out.line(texts.get('say.keyGap', { from: uncovered, until: addDays(from, -1) }))
    out.line(texts.get('say.keyUpcoming', { serial, from, until }))
    for (const change of quantities) out.line(`  ${texts.get('say.keyQuantity', change)}`)
  }
}

export function sayExtraUnits({ out, texts }: Context, body: KeyBody): void {
  if (body.kind !== 'license') return
  for (const product of body.products) {
    for (const { quantity, validFrom: from, validUntil: until } of extraUnitsOf(product)) {
      out.line(texts.get('say.extraUnits', { name: product.name, quantity, from, until }))
      if (until > body.validUntil) out.line(texts.get('say.extraUnitsCut', { day: body.validUntil }))
    }
  }
}

/** Prints the installed keys that have not begun yet, and whose days the new key takes over. */
export function sayReplaced({ out, texts }: Context, body: KeyBody, shown: ResultOf<'key.show'>): void {
  if (body.kind !== 'license') return
  const seen = new Set([shown.serial])
  for (const { serial, validFrom, validUntil } of shown.validity.upcoming ?? []) {
    const overlaps = validFrom <= body.validUntil && body.validFrom <= validUntil
    if (!overlaps || serial >= body.serial || seen.has(serial)) continue
    seen.add(serial)
    const from = validFrom > body.validFrom ? validFrom : body.validFrom
    out.line(texts.get('say.keyReplacesWaiting', { serial, day: from }))
  }
}
