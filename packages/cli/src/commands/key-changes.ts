import type { ResultOf } from '@tranca/client'
import { diffKeys, type FieldChange, type KeyBody, type LicenseKey } from '@tranca/license-key'
import { withExtraUnits } from '@tranca/license-key/internal'
import type { Context } from '../context.ts'
import { sayExtraUnits } from './key-schedule.ts'

/** The most characters of a changed value that are shown. Longer values, such as lists of hosts, are cut. */
const VALUE_MAX = 60
/** The most products that one line names. The others are only counted. */
const LISTED_MAX = 20

/** The fields of a license key that list hardlocks. They differ in every key, so only their serials are compared. */
const OF_HARDLOCKS = ['hardlock', 'clones']

/** A new license key, with what is needed to show what it would change. */
export interface KeyNews {
  /** The cluster's answer to a dry run of the key's installation. */
  readonly preview: ResultOf<'key.install'>
  /** The license key that is installed now, if any. */
  readonly before: KeyBody | undefined
  readonly body: KeyBody
}

/** Prints what a new license key would change: products, units in use above the new limits, fields and validity. */
export function sayChanges(context: Context, news: KeyNews): void {
  const { out, texts } = context
  const { added, removed, changed, reducedBelowUse, validity, quantities = [] } = news.preview
  const { serial, startsOn: day } = news.preview
  if (day !== undefined) out.line(texts.get('say.keyWaits', { serial, day }))
  const names = namesOf(news)
  const listed = (products: readonly number[]) => {
    const shown = products.slice(0, LISTED_MAX).map((id) => `${id} ${names.get(id) ?? ''}`.trim())
    const left = products.length - shown.length
    return [...shown, ...(left > 0 ? [`... (+${left})`] : [])].join(', ')
  }
  const lines = [
    ['say.keyAdded', added],
    ['say.keyRemoved', removed],
    ['say.keyChanged', changed],
  ] as const
  for (const [key, products] of lines) {
    if (products.length > 0) out.line(texts.get(key, { products: listed(products) }))
  }
  for (const { name, from, to } of quantities) out.line(texts.get('say.keyQuantity', { name, from, to }))
  for (const { product, installation, used, total } of reducedBelowUse) {
    const values = { product: listed([product]), installation: out.word(installation), used, total }
    out.line(
      day === undefined
        ? texts.get('say.keyReduced', values)
        : texts.get('say.keyReducedLater', { ...values, day }),
    )
  }
  if (
    added.length + removed.length + changed.length + reducedBelowUse.length === 0 &&
    !hasOtherProducts(news)
  ) {
    out.line(texts.get('say.keySame'))
  }
  if (day !== undefined && news.before) out.line(texts.get('say.keyCompared', { serial: news.before.serial }))
  for (const line of fieldLines(news)) out.line(`  ${line}`)
  sayExtraUnits(context, news.body)
  sayHardlocks(context, news)
  out.line(texts.get('say.keyThen', { state: out.word(validity) }))
}

/** Prints one line for each hardlock that the new license key adds, strikes or drops. */
function sayHardlocks({ out, texts }: Context, { before, body }: KeyNews): void {
  if (body.kind !== 'license') return
  const old = before?.kind === 'license' ? before.hardlock : undefined
  const { devices = [], struck = [], softUntil } = body.hardlock ?? {}
  for (const { serial, tpmClone } of devices) {
    const known = old?.devices.find((each) => each.serial === serial)
    if (known === undefined) out.line(texts.get('say.keyHardlockAdded', { serial }))
    else if (tpmClone !== undefined && tpmClone !== known.tpmClone)
      out.line(texts.get('say.keyHardlockClone', { serial }))
  }
  for (const { serial } of old?.devices ?? []) {
    if (devices.some((each) => each.serial === serial)) continue
    out.line(
      texts.get(struck.includes(serial) ? 'say.keyHardlockStruck' : 'say.keyHardlockRemoved', { serial }),
    )
  }
  if (softUntil !== old?.softUntil) out.line(`  softUntil: ${shown(old?.softUntil)} -> ${shown(softUntil)}`)
}

/**
 * Returns true if the products of the two keys differ.
 * The cluster's preview compares the units of only one day, so it misses differences such as later extra units.
 */
function hasOtherProducts({ before, body }: KeyNews): boolean {
  return (
    before?.kind === 'license' && body.kind === 'license' && diffKeys(before, body, []).changed.length > 0
  )
}

function namesOf({ before, body }: KeyNews): ReadonlyMap<number, string> {
  const products = [before, body].flatMap((each) => (each?.kind === 'license' ? each.products : []))
  return new Map(products.map(({ id, name }) => [id, name]))
}

/** Returns a line such as `4000 quantity: 10 -> 5` for each changed field. An emergency key has no such fields. */
function fieldLines({ before, body }: KeyNews): string[] {
  if (before?.kind !== 'license' || body.kind !== 'license') return []
  const { changed, features, general } = diffKeys(withoutExtraUnits(before), withoutExtraUnits(body), [])
  return [
    ...changed.map((each) => lineOf(`${each.product} ${each.field}`, each)),
    ...features.added.map((id) =>
      lineOf(`feature ${id}`, { to: body.features.find((each) => each.id === id)!.name }),
    ),
    ...features.removed.map((id) => lineOf(`feature ${id}`, { from: id })),
    ...features.changed.map((each) => lineOf(`feature ${each.feature} ${each.field}`, each)),
    ...general.filter(({ field }) => !OF_HARDLOCKS.includes(field)).map((each) => lineOf(each.field, each)),
  ]
}

/** Removes the extra units from a license key before it is compared, because they are printed separately. */
function withoutExtraUnits(key: LicenseKey): LicenseKey {
  return { ...key, products: key.products.map((product) => withExtraUnits(product, [])) }
}

function lineOf(what: string, { from, to }: Pick<FieldChange, 'from' | 'to'>): string {
  return `${what}: ${shown(from)} -> ${shown(to)}`
}

/** Formats a field's JSON value for one line: without the quotes of a string, and cut if it is long. */
function shown(value: string | undefined): string {
  if (value === undefined) return '-'
  const text = value.replace(/^"(.*)"$/, '$1')
  const characters = [...text]
  return characters.length > VALUE_MAX ? `${characters.slice(0, VALUE_MAX).join('')}...` : text
}
