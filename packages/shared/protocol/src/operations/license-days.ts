import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { installation, many } from './shapes.ts'

const figures = {
  peak: documented(count, 'Most units in use at one time.'),
  needed: documented(count, 'Most units in use and lacked at one time.'),
  missing: documented(
    count,
    'Most units that were needed beyond the contract and the overdraft of that time.',
  ),
}

const summary = struct({
  product,
  installation,
  ...figures,
  knownDays: count,
  fullDays: documented(count, 'Days on which the whole contract was in use, or somebody lacked a unit.'),
  isCut: documented(boolean, 'On some day, too many consumers lacked a unit to count them all.'),
})

const day = struct({
  day: documented(word, 'YYYY-MM-DD, in the time zone of the key.'),
  total: documented(count, 'Units of the contract at the end of the day.'),
  ...figures,
  refused: documented(count, 'Consumers who were refused or had to wait for lack of a unit.'),
})

/** Compares the daily peaks of license use with the contract, to show whether the contract had enough units. */
export const licenseDays = operation({
  code: 106,
  name: 'license.days',
  kind: 'read',
  role: 'monitor',
  scope: 'cluster',
  doc: 'Use against the contract for 13 months. A consumer who lacks a unit counts once, until it gets one or the day ends.',
  fields: { product: optional(product), installation: optional(installation, 'Absent: production.') },
  result: {
    from: documented(word, 'First day of the period.'),
    to: documented(word, 'Today.'),
    products: many(summary),
    days: documented(many(day), 'Of `product`, the oldest first. Days without data are left out.'),
  },
  example: { product: 4_000 },
  exampleResult: {
    from: '2025-10-21',
    to: '2026-11-21',
    products: [
      {
        product: 4_000,
        installation: 'production',
        peak: 50,
        needed: 53,
        missing: 3,
        knownDays: 1,
        fullDays: 1,
        isCut: false,
      },
    ],
    days: [{ day: '2026-11-21', total: 50, peak: 50, needed: 53, missing: 3, refused: 4 }],
  },
})
