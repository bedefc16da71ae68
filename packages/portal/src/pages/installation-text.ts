import type { Format } from '@tranca/web'
import type { Installation } from '../api/index.ts'
import type { Wording } from './history-text.ts'

/** Lists an installation's units, such as `Full user: 12; Cores: 8`. Units of different products are never added up. */
export function unitsText({ products }: Installation, format: Format, shownMax = products.length): string {
  const shown = products.slice(0, shownMax).map(({ name, units }) => `${name}: ${format.number(units)}`)
  const more = products.length - shown.length
  return `${shown.join('; ') || '0'}${more > 0 ? ` (+${more})` : ''}`
}

const urgency = { production: 0, shared: 0, development: 1, homologation: 2 } as const

/** Returns the installation that a form offers first. Production is preferred, because people work there. */
export function mostImportant<One extends Pick<Installation, 'type'>>(all: readonly One[]): One | undefined {
  return all.toSorted((a, b) => urgency[a.type] - urgency[b.type])[0]
}

/** Today in the time zone of the installation's contract, in which its keys begin and end. */
export function todayOf({ utcOffsetMinutes }: Pick<Installation, 'utcOffsetMinutes'>, nowMs: number): string {
  return new Date(nowMs + utcOffsetMinutes * 60_000).toISOString().slice(0, 10)
}

/** What an action on an installation would hit: its id, its cluster, and its units. */
export function sizeText(one: Installation, { texts, format }: Pick<Wording, 'texts' | 'format'>): string {
  const words = texts.installations
  return `${one.id} · ${words.cluster}: ${one.cluster ?? words.noCluster} · ${words.units}: ${unitsText(one, format, 5)}`
}
