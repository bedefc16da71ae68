import { list, struct } from '../schema/containers.ts'
import { boolean, count, signed, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { grant, rule } from './license-shapes.ts'
import { installation, many } from './shapes.ts'

const period = {
  fromMs: documented(count, 'From when, by the calendar of the licenses; `nowMs`: at once.'),
  untilMs: optional(count, 'Until when, exclusive. Absent: no end is known.'),
}

const holder = struct({
  kind: documented(word, '`grant`, `lease`, `loan`, `site`, `named` or `waiter`.'),
  user: documented(word, 'Of kind `site`: the name of the site.'),
  host: word,
  client: word,
})

const effect = struct({
  outcome: documented(
    word,
    '`loses`: the grant ends. `idle`: it shows too little activity, and an idle rule will end it. `refused`: at the next sign-in. `reduced`: the next lease is smaller. `notLentAgain`: a loan lasts to its end only. `waits`: a waiter gets no unit yet.',
  ),
  cause: documented(word, 'As in the refusal of a check-out, or `idle`.'),
  product: documented(count, '0: the cause is not that of one product.'),
  name: documented(word, 'Of the product, or of the unknown feature.'),
  installation,
  rule: optional(rule, 'The rule that decides.'),
  ...period,
  count: documented(count, 'How many holders it hits. Grants that share a unit are one holder.'),
  among: documented(count, 'How many it may hit. If more than `count`, the order of sign-ins decides.'),
  units: documented(count, 'Units that they lose or do not get.'),
  holders: documented(many(holder), 'The first 50 of those whom it may hit.'),
  already: documented(boolean, 'It also happens without the change.'),
  seats: optional(
    word,
    'Only if some of these holders have seats. `end`: the seats are extended for at most 24 more hours. `stay`: they can be extended without limit.',
  ),
})

const note = struct({
  code: documented(
    word,
    '`noKey`, `unknownProduct`, `unknownGroup`, `unseenGroup`, `sharedMax`, `shortIdle`, `reserveBeyondTotal`, `reserved`, `siteTakes` or `siteShort`.',
  ),
  ...period,
  rule: optional(rule, 'The rule that it is about.'),
  product: optional(count, 'The product that it is about.'),
  name: optional(word, 'Of the product.'),
  units: optional(count, 'Units that are reserved, or that the site may have.'),
  total: optional(count, 'Units of the product; of `siteShort`, those in use at the site.'),
  left: optional(count, 'Units that are left for all others.'),
  groups: optional(many(word), 'The first groups that the key has.'),
})

/**
 * The result fields of a preview, which shows the effects of a license change before it is made. The change is a new
 * license key, new license rules, or another share of units for a site (a secondary cluster).
 */
export const previewFields = {
  nowMs: documented(count, 'The calendar of the licenses.'),
  utcOffsetMinutes: documented(signed, 'The zone in which the days of the key begin.'),
  checked: documented(count, 'Grants, loans, named users and waiters that were tried.'),
  complete: documented(
    boolean,
    'False: the preview reached a limit of its work, and there may be more effects.',
  ),
  effects: documented(many(effect), 'At most 20, the worst first.'),
  notes: documented(many(note), 'At most 20 remarks that do not depend on who is signed in.'),
  omitted: documented(count, 'Effects and notes beyond these limits.'),
  ended: documented(count, 'How many grants would end at once.'),
  grants: documented(list(grant, { max: 20 }), 'The first of them.'),
}
