import type { Format } from '@tranca/web'
import type { ContractChange, History, Undistributed } from '../api/index.ts'
import type { Texts } from '../texts/index.ts'

/** The texts, formats and names with which the audit's ids and codes are turned into words. */
export interface Wording {
  readonly texts: Texts
  readonly format: Format
  readonly productName: (id: number) => string
  /** The alias of each installation, by its id. */
  readonly aliases?: ReadonlyMap<string, string>
}

type Names = Readonly<Record<string, string>>
type Difference = ContractChange['changes'][number]

interface Share {
  readonly alias: string
  readonly use?: string
  readonly name: string
  readonly from?: number
  readonly to: number
}

/** Actions whose target is the address of a person. */
const personal = new Set([
  'invite',
  'acceptInvitation',
  'declineInvitation',
  'changeRole',
  'removePerson',
  'resetSecondFactor',
  'passOnLink',
  'setDeskPerson',
])

export function actionText(action: string, texts: Texts): string {
  return wordOf({ ...texts.actions, ...texts.auditLines.actions }, action)
}

/** A person's address, or the program that acted. */
export function authorText(by: string, texts: Texts): string {
  return wordOf(texts.auditLines.authors, by)
}

/** The details of a line of the audit, in words. A field that this version does not know appears with its name. */
export function detailText(line: Pick<History, 'action' | 'target' | 'detail'>, wording: Wording): string {
  const { action, target = '', detail } = line
  const { texts } = wording
  const alias = 'alias' in detail ? undefined : wording.aliases?.get(target)
  const about = personal.has(action) ? target : alias
  if (Array.isArray(detail.moves)) return sharesText(detail.moves, wording)
  if (Array.isArray(detail.differences)) {
    return sentences(detail.differences.map((difference) => differenceText(difference, wording)))
  }
  if (Array.isArray(detail.changes)) {
    return sentences(detail.changes.map((change) => changeText(action, String(change), wording)))
  }
  const labels = { ...texts.details, ...texts.auditLines.details }
  const fields = Object.entries(detail).flatMap(([name, value]) => {
    const text = valueText(name, value, wording)
    return text === '' ? [] : [`${wordOf(labels, name)}: ${text}`]
  })
  return sentences([...(about ? [about] : []), ...fields])
}

/** Describes one changed value, such as `Full user: 20 → 10`. */
export function differenceText({ field, from, to }: Difference, wording: Wording): string {
  const { texts, productName } = wording
  const product = /^product (\d+)$/.exec(field)?.[1]
  const text = (value: string) =>
    product !== undefined && value === '0'
      ? texts.contracts.included
      : valueText(field, value, wording) || '–'
  const label = product === undefined ? fieldLabel(field, wording) : productName(Number(product))
  const after = to === undefined ? texts.contracts.removed : text(to)
  return `${label}: ${from === undefined ? '' : `${text(from)} → `}${after}`
}

function fieldLabel(field: string, { texts, format, productName }: Wording): string {
  const [name, product, from = '', until = ''] = field.split(' ')
  if (name !== 'extraUnits') return wordOf(texts.contracts.fields, field)
  return texts.extraUnits.label(
    productName(Number(product)),
    format.calendarDay(from),
    format.calendarDay(until),
  )
}

/** Describes changed shares, such as `Head office: Full user 12 → 6, Light user 30 → 15; Factory: Full user 8 → 4`. */
export function sharesText(shares: readonly Share[], { texts, format }: Wording): string {
  const places = new Map<string, string[]>()
  for (const { alias, use, name, from, to } of shares) {
    if (from === to) continue
    const place = use === 'development' ? `${alias} (${texts.uses.development})` : alias
    const units = `${from === undefined ? '' : `${format.number(from)} → `}${format.number(to)}`
    places.set(place, [...(places.get(place) ?? []), `${name} ${units}`])
  }
  return sentences([...places].map(([place, products]) => `${place}: ${products.join(', ')}`))
}

/** Formats units by product as a text such as `5 × Full user, 2 × Light user`. */
export function unitsText(
  products: readonly Pick<Undistributed, 'name' | 'units'>[],
  format: Format,
): string {
  return products.map(({ name, units }) => `${format.number(units)} × ${name}`).join(', ')
}

/**
 * Describes a change that is stored as a short text. Older lines have such texts, because the audit is never rewritten.
 */
function changeText(action: string, change: string, wording: Wording): string {
  if (action === 'publishCatalog') return wording.texts.catalog.change(change)
  const [, id, use = '', product, units] = /^(\S+) (production|development) (\d+): (\d+)$/.exec(change) ?? []
  if (id !== undefined) {
    const name = wording.productName(Number(product))
    return sharesText([{ alias: wording.aliases?.get(id) ?? id, use, name, to: Number(units) }], wording)
  }
  const [, field, to] = /^([^:]+): (.*)$/.exec(change) ?? []
  return field === undefined ? change : differenceText({ field, ...(to && { to }) }, wording)
}

function valueText(name: string, value: unknown, wording: Wording): string {
  const { texts, format, aliases } = wording
  if (typeof value === 'boolean') return value ? texts.auditLines.yes : texts.auditLines.no
  if (typeof value === 'number') return name.endsWith('Ms') ? format.exact(value) : String(value)
  if (Array.isArray(value)) return value.map((each) => valueText(name, each, wording)).join(', ')
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value)
    return members.map(([member, each]) => `${member} (${valueText(member, each, wording)})`).join(', ')
  }
  const text = String(value ?? '')
  if (/^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/.test(text) && /^day$|Until$/.test(name)) {
    return format.calendarDay(text)
  }
  // A hash identifies a cluster for the service, and says nothing to people.
  if (/^[0-9a-f]{64}$/.test(text)) return ''
  const words: Readonly<Record<string, Names>> = {
    role: { ...texts.deskRoles, ...texts.roles, none: texts.auditLines.noRole },
    type: texts.types,
    state: texts.states,
    secondFactor: texts.auditLines.factors,
    cause: texts.clusterRefusals,
    kind: { ...texts.requests.kinds, ...texts.auditLines.requests },
    modality: texts.contractPage.modalities,
  }
  return Object.hasOwn(words, name) ? wordOf(words[name]!, text) : (aliases?.get(text) ?? text)
}

/** Returns the word for a code, or the code itself. Inherited properties such as `constructor` do not count as words. */
const wordOf = (words: Names, code: string): string => (Object.hasOwn(words, code) ? words[code]! : code)

const sentences = (parts: readonly string[]): string => parts.join('; ')
