import { printable } from '@tranca/tool/internal'
import type { Sentence } from '@tranca/tool/sentences'
import { ruleText } from './license-refusal.ts'
import { previewTexts } from './preview-texts.ts'
import type { TextValues, Wording } from './wording.ts'

const NAMES_SHOWN = 10
const WITHOUT_KEY: readonly string[] = ['expired', 'restricted', 'notLicensed']

interface Finding {
  readonly fromMs: number
  readonly untilMs?: number | undefined
  readonly product?: number | undefined
  readonly name?: string | undefined
  readonly rule?: { readonly kind: string } | undefined
  readonly units?: number | undefined
}

interface Effect extends Finding {
  readonly outcome: string
  readonly cause: string
  readonly installation: string
  readonly count: number
  readonly among: number
  readonly holders: readonly Readonly<Record<'kind' | 'user' | 'host' | 'client', string>>[]
  readonly already: boolean
  readonly seats?: string | undefined
}

interface Note extends Finding {
  readonly code: string
  readonly total?: number | undefined
  readonly left?: number | undefined
  readonly groups?: readonly string[] | undefined
}

/** The answer of `license.preview`. */
interface Preview {
  readonly nowMs: number
  readonly utcOffsetMinutes: number
  readonly checked: number
  readonly complete: boolean
  readonly effects: readonly Effect[]
  readonly notes: readonly Note[]
  readonly omitted: number
}

/** Why there is no preview. */
export type NoPreview = 'unavailable'

export interface PreviewLine {
  readonly tone: 'ok' | 'info' | 'warn' | 'bad'
  readonly text: string
}

/** What a preview says to people, in the command line and in the monitor. */
export function previewLines(preview: Preview | NoPreview, texts: Wording): PreviewLine[] {
  if (typeof preview === 'string') return [{ tone: 'warn', text: find(texts, preview)! }]
  const { effects, notes, complete, omitted, checked } = preview
  const lines: PreviewLine[] = []
  const add = (tone: PreviewLine['tone'], ...parts: (string | undefined)[]): void => {
    lines.push({ tone, text: printable(parts.filter(Boolean).join(' ')) })
  }
  const addNote = (note: Note): void =>
    add(toneOf(note), periodText(note, preview, texts), noteText(note, texts))
  const firstNotes = seriesOf(notes, noteKey).map(([first]) => first)
  // A mistake in a rule explains the effects, so it comes first.
  for (const note of firstNotes) if (note.rule !== undefined) addNote(note)
  const caused = effects.filter((each) => !each.already && !repeatsLoss(each, effects))
  for (const series of seriesOf(caused, effectKey)) {
    for (const effect of series) {
      const { outcome, count, among, fromMs } = effect
      const period = outcome === 'loses' ? undefined : periodText(effect, preview, texts)
      if (repeatsRefusal(effect, series[0])) add('bad', period, find(texts, 'again', { count, among }))
      else add('bad', period, outcomeText(effect, fromMs > preview.nowMs, texts), whyText(effect, texts))
    }
    const seats = series.find((each) => each.seats !== undefined)?.seats
    if (seats !== undefined) add('warn', find(texts, `seats.${seats}`))
  }
  for (const note of firstNotes) if (note.rule === undefined) addNote(note)
  if (omitted > 0) add('warn', find(texts, 'omitted', { count: omitted }))
  if (!complete) add('warn', find(texts, 'incomplete'))
  else if (lines.every(({ tone }) => tone !== 'bad')) add('ok', find(texts, 'nobody', { checked }))
  const anyway = effects.filter(
    ({ already, fromMs, outcome, cause }) =>
      already && (fromMs <= preview.nowMs || (outcome !== 'waits' && !WITHOUT_KEY.includes(cause))),
  )
  for (const [effect] of seriesOf(summed(anyway), ({ outcome }) => outcome)) {
    add(
      'info',
      periodText(effect, preview, texts),
      find(texts, `already.${effect.outcome}`, { count: effect.count }),
    )
  }
  return lines
}

/** Groups the findings that have the same key, the earliest first. */
function seriesOf<T extends Finding>(findings: Iterable<T>, keyOf: (finding: T) => unknown): [T, ...T[]][] {
  const all = new Map<string, [T, ...T[]]>()
  for (const finding of [...findings].sort((a, b) => a.fromMs - b.fromMs)) {
    const key = JSON.stringify(keyOf(finding))
    const series = all.get(key)
    if (series === undefined) all.set(key, [finding])
    else series.push(finding)
  }
  return [...all.values()]
}

function effectKey({ outcome, cause, product, name, installation, rule }: Effect): unknown {
  return [outcome, cause, product, name, installation, rule]
}

/** Each gap between keys is a note of its own. */
function noteKey(note: Note): unknown {
  return [note.code, note.product, note.rule, toneOf(note), note.code === 'noKey' && note.fromMs]
}

function repeatsRefusal({ outcome, fromMs, among }: Effect, first: Effect): boolean {
  return outcome === 'refused' && fromMs > first.fromMs && among === first.among
}

/** What the change does not cause is only counted, so that it does not bury the rest. */
function summed(effects: readonly Effect[]): Iterable<Effect> {
  const sums = new Map<string, Effect>()
  for (const effect of effects) {
    const outcome = effect.outcome === 'idle' || effect.outcome === 'waits' ? effect.outcome : 'refused'
    const key = `${outcome} ${effect.fromMs} ${effect.untilMs}`
    sums.set(key, { ...effect, outcome, count: effect.count + (sums.get(key)?.count ?? 0) })
  }
  return sums.values()
}

/** Those who lose their unit to a rule are refused by it too. One line says enough. */
function repeatsLoss(effect: Effect, all: readonly Effect[]): boolean {
  const keyOf = ({ rule, product, count, holders }: Effect): string =>
    JSON.stringify([rule, product, count, holders])
  return (
    effect.outcome === 'refused' &&
    all.some((each) => each.outcome === 'loses' && keyOf(each) === keyOf(effect))
  )
}

function outcomeText(
  { outcome, count, among, units, holders }: Effect,
  isLater: boolean,
  texts: Wording,
): string {
  const shown = new Set<string>()
  let rest = among
  for (const { kind, user, host, client } of holders) {
    if (shown.size === NAMES_SHOWN) break
    const name = user || host || client || '?'
    shown.add(find(texts, `kind.${kind}`, { name }) ?? name)
    rest -= 1
  }
  const names = rest > 0 ? find(texts, 'more', { names: [...shown], count: rest }) : [...shown].join(', ')
  if (outcome === 'waits' && isLater) return find(texts, 'waits.later', { count, names })!
  const code = count < among ? `${outcome}.some` : outcome
  return find(texts, code, { count, among, units, names }) ?? `${outcome}: ${names}.`
}

function whyText(effect: Effect, texts: Wording): string | undefined {
  const { cause, rule, installation } = effect
  const product = find(texts, `in.${installation}`, { product: productText(effect) }) ?? productText(effect)
  if (rule?.kind === 'include') return find(texts, 'why.include', { product })
  if (rule !== undefined)
    return find(texts, 'why.rule', { product, rule: ruleText({ ...rule, product: 0 }, texts) })
  const code = WITHOUT_KEY.includes(cause) ? 'noKey' : cause
  return find(texts, `why.${code}`, { product }) ?? find(texts, 'why.other', { cause })
}

function noteText(note: Note, texts: Wording): string {
  const { code, units, total, left, groups } = note
  const values = { units, total, left, groups, product: productText(note), rule: ruleText(note.rule, texts) }
  return find(texts, code, values) ?? code
}

function toneOf({ code, left = 0 }: Note): PreviewLine['tone'] {
  if (code === 'noKey' || code === 'siteShort') return 'bad'
  return left > 0 ? 'info' : 'warn'
}

function productText({ product, name }: Finding): string {
  return name && product ? `${name} (${product})` : name || String(product)
}

/** In the zone of the key, in which its days begin at 00:00. */
function periodText({ fromMs, untilMs }: Finding, preview: Preview, texts: Wording): string | undefined {
  const moment = (ms: number): string =>
    new Date(ms + preview.utcOffsetMinutes * 60_000).toISOString().slice(0, 16).replace('T', ' ')
  const from = fromMs > preview.nowMs ? moment(fromMs) : undefined
  if (untilMs === undefined) return from && find(texts, 'from', { from })
  return find(texts, from ? 'between' : 'until', { from, until: moment(untilMs) })
}

/** Undefined for a code without a text: a leader of a later version may send others. */
function find({ language }: Wording, code: string, values: TextValues = {}): string | undefined {
  if (!Object.hasOwn(previewTexts.texts, code)) return undefined
  const say = previewTexts.say as (code: string, values: TextValues) => Sentence
  return say(code, values).in(language, String)
}

/** Why a request for a preview failed, if the change itself may still succeed. */
export function whyNoPreview(code: string): NoPreview | undefined {
  return ['busy', 'internal', 'deadline', 'outcomeUnknown'].includes(code) ? 'unavailable' : undefined
}
