import type { ResultOf } from '@tranca/client'
import type { Consequence } from '@tranca/web'
import type { Texts } from '../texts/index.ts'

type Installed = ResultOf<'key.install'>

/** The changes that a key has made. The history of keys records only some of the fields that `key.install` returns. */
type Changes = Pick<Installed, 'added' | 'removed' | 'quantities'> &
  Partial<Pick<Installed, 'changed' | 'reducedBelowUse'>>

/** Describes what a new license key changes, the worst change first. */
export function changesOf(
  { added, removed, changed = [], reducedBelowUse = [], quantities = [] }: Changes,
  words: Texts['authorization'],
): readonly Consequence[] {
  const names = new Map(quantities.map(({ product, name }) => [product, name]))
  const all: Consequence[] = reducedBelowUse.map(({ product, used, total }) => ({
    tone: 'bad',
    text: words.reduced(names.get(product) ?? words.product(product), used, total),
  }))
  if (removed.length > 0) all.push({ tone: 'warn', text: words.removed(removed.join(', ')) })
  for (const { name, from, to } of quantities) {
    all.push({ tone: to < from ? 'warn' : 'ok', text: `${name}: ${from}\u00a0→\u00a0${to}` })
  }
  const others = (products: readonly number[]) => products.filter((product) => !names.has(product)).join(', ')
  if (others(changed) !== '') all.push({ tone: 'info', text: words.changed(others(changed)) })
  if (others(added) !== '') all.push({ tone: 'ok', text: words.added(others(added)) })
  return all.length > 0 ? all : [{ tone: 'ok', text: words.same }]
}
