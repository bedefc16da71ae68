import { printable } from '@tranca/tool/internal'
import { formatDuration, formatMoment } from './times.ts'
import type { TextValues, Wording } from './wording.ts'

type Fields = Readonly<Record<string, unknown>>

const HOLDERS_SHOWN = 3
/** The most holders that a refusal of a license names. */
export const LICENSE_HOLDERS_MAX = 20
const PRODUCTS_SHOWN = 6

/** Converts the detail of a refused license into the fields of its texts. */
export function licenseFields(detail: Fields, texts: Wording): TextValues {
  const tried = listOf(detail.tried)
  const { product, value, wanted = value, limit, grant, feature } = detail
  const metric = typeof limit === 'number' ? `${product} ${wanted}/${limit}` : '-'
  // Whoever has a grant that is not the asker's is named in the detail itself.
  const holders = typeof detail.owner === 'string' ? [detail] : listOf(detail.holders)
  const areHidden = holders.length === 0 && tried.some(({ used }) => Number(used) > 0)
  const names = tried.map((one) => textOf(one.name) || textOf(one.product))
  return {
    name: textOf(feature) || names[0] || textOf(product) || textOf(grant) || '?',
    products: tried.length === 0 ? metric : productsText(tried),
    rule: detail.rule === undefined ? texts.get('say.ruleHidden') : ruleText(detail.rule, texts),
    holders: areHidden ? texts.get('say.otherUsers') : licenseHoldersText(holders, texts),
    queued: typeof detail.queued === 'number' ? detail.queued : 0,
    earliest:
      typeof detail.earliestFreeMs === 'number'
        ? texts.get('say.earliest', { wait: formatDuration(detail.earliestFreeMs) })
        : '',
  }
}

/** Whether a refusal is about a license. */
export function isLicenseDetail(detail: Fields): boolean {
  return Array.isArray(detail.tried) || 'grant' in detail || 'product' in detail || 'feature' in detail
}

/** Products that the key lacks are named only if it has none of the list. */
function productsText(tried: readonly Fields[]): string {
  const inKey = tried.filter(({ outcome }) => outcome !== 'notInContract')
  const products = inKey.length > 0 ? inKey : tried
  const shown = products.slice(0, PRODUCTS_SHOWN).map((one) => {
    const { product, name, used, total, overdraft } = one
    if (inKey.length === 0 && !name) return printable(textOf(product))
    const limit = Number(total) + Number(overdraft ?? 0)
    return printable(`${textOf(name) || '?'} (${textOf(product)}) ${textOf(used)}/${limit}`)
  })
  const more = products.length - shown.length
  return more > 0 ? `${shown.join(', ')} +${more}` : shown.join(', ')
}

/** The holders of the units; only the first few are named. */
function licenseHoldersText(holders: readonly Fields[], texts: Wording): string {
  if (holders.length === 0) return texts.get('say.nobody')
  const shown = holders.slice(0, HOLDERS_SHOWN).map((holder) =>
    texts.get(holderKey(holder), {
      user: printable(textOf(holder.user) || textOf(holder.owner) || '?'),
      owner: printable(textOf(holder.owner)),
      client: printable(textOf(holder.client) || '?'),
      session: textOf(holder.session),
      since: typeof holder.sinceMs === 'number' ? formatMoment(holder.sinceMs) : '?',
      end: typeof holder.endsMs === 'number' ? formatMoment(holder.endsMs) : '?',
    }),
  )
  const more = holders.length - shown.length
  if (holders.length >= LICENSE_HOLDERS_MAX)
    return texts.get('say.atLeastMore', { shown: shown.join(', '), more })
  return more > 0 ? `${shown.join(', ')} +${more}` : shown.join(', ')
}

function holderKey({ session, endsMs }: Fields) {
  if (endsMs !== undefined) return 'say.licenseHolderSeat'
  // A holder without a session is a named user who is signed out, or the user of a borrowed or lingering unit.
  return session === 0 ? 'say.licenseHolderAway' : 'say.licenseHolder'
}

/** `max 10 for host integration (product 4001)`. */
export function ruleText(rule: unknown, texts: Wording): string {
  if (typeof rule !== 'object' || rule === null) return '-'
  const { kind, product, subject, amount, ms } = rule as Fields
  const { type, value } = (subject ?? {}) as Fields
  const measure =
    typeof amount === 'number' ? ` ${amount}` : typeof ms === 'number' ? ` ${formatDuration(ms)}` : ''
  const key = product === 0 || product === undefined ? 'say.rule' : 'say.ruleOf'
  return texts.get(key, {
    kind: `${textOf(kind)}${measure}`,
    subject: printable(`${texts.find(`word.${textOf(type)}`) ?? textOf(type)} ${textOf(value)}`.trim()),
    product: textOf(product),
  })
}

function listOf(value: unknown): readonly Fields[] {
  return Array.isArray(value) ? (value as Fields[]) : []
}

function textOf(value: unknown): string {
  return typeof value === 'string' || typeof value === 'number' ? String(value) : ''
}
