import { periodOf, type Spec } from './cells.ts'
import type { ReconcileOptions } from './types.ts'

const PLACEHOLDER = /\{(year|month|day)\}/

/** The prefixes that name their period, such as `INV/{year}/`: that of the sequence, and those that it had in the past. */
export class PeriodPrefixes {
  readonly #spec: Spec
  readonly #forms: readonly RegExp[]

  constructor(spec: Spec, past: ReconcileOptions['prefix'] = []) {
    this.#spec = spec
    this.#forms = [spec.prefix, past]
      .flat()
      .filter((prefix) => PLACEHOLDER.test(prefix))
      .sort((a, b) => b.length - a.length)
      .map(formOf)
  }

  /** Undefined: the text has no such prefix. Its `period` is undefined if the prefix names too little of it. */
  split(text: string): { readonly period: string | undefined; readonly rest: string } | undefined {
    for (const form of this.#forms) {
      const found = form.exec(text)
      const rest = found === null ? '' : text.slice(found[0].length).trim()
      // Only the length tells a prefix of digits from a bare number.
      if (found === null || (/^\d+$/.test(text) && rest.length !== this.#spec.width)) continue
      const { year, month, day } = found.groups!
      const named = [year, month, month && day].filter(Boolean).join('-')
      return { period: year === undefined ? undefined : periodOf(named, this.#spec), rest }
    }
    return undefined
  }
}

function formOf(prefix: string): RegExp {
  const parts = prefix.trim().split(PLACEHOLDER)
  const source = parts.map((part, at) => {
    if (at % 2 === 0) return part.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    const isRepeated = parts.some((other, before) => before % 2 === 1 && before < at && other === part)
    return isRepeated ? `\\k<${part}>` : `(?<${part}>\\d{${part === 'year' ? 4 : 2}})`
  })
  return new RegExp(`^${source.join('')}`)
}
