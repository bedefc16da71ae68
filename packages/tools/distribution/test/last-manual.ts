import { expectExceptions, lastManual } from '@tranca/tool/last-manual'
import type { Test } from 'tap'
import { home, kinds } from '../src/last-manual/kinds.ts'

/** The kinds whose names only the tools of another language can list. */
export const OTHER_LANGUAGES = ['python', 'java', 'dotnet']

const TYPE = /^[A-Z]\w*[a-z]\w*$/

/**
 * The taught names that today's lines lack. A program does not notice if a type gets a name, loses it or changes it, so the members
 * of such a type still count. An export of a type is a name by itself.
 */
export function goneNames(taught: readonly string[], lines: readonly string[]): string[] {
  const today = Map.groupBy(lines, (line) => line.split('\t')[0]!)
  const heads = new Set(today.keys().map((name) => name.split(' ')[0]))
  const typesOf = (name: string) =>
    today.get(name)?.flatMap((line) => line.split('\t')[1]?.match(/\w+/g) ?? []) ?? []
  const exists = (words: readonly string[], seen = new Set<string>()): boolean => {
    const name = words.join(' ')
    if (today.has(name)) return true
    if (seen.has(name)) return false
    seen.add(name)
    // `Owner lock waitMs` exists if `Owner lock` leads to a type that has `waitMs`.
    return words
      .keys()
      .drop(TYPE.test(words[0]!) ? 1 : 2)
      .some((at) =>
        typesOf(words.slice(0, at).join(' ')).some((type) => exists([type, ...words.slice(at)], seen)),
      )
  }
  const isInOtherType = ([head = '', ...rest]: readonly string[]) =>
    TYPE.test(head) &&
    !heads.has(head) &&
    rest.length > 0 &&
    today.keys().some((name) => name.endsWith(` ${rest.join(' ')}`))
  return taught.filter((name) => !exists(name.split(' ')) && !isInOtherType(name.split(' ')))
}

export async function checkNames(t: Test, kind: string): Promise<void> {
  await t.test(`${kind}: each name that the manual of ${lastManual.version} teaches exists`, async (t) => {
    const taught = lastManual.names[kind] ?? {}
    t.not(Object.keys(taught).length, 0, 'the copy has such names')
    const gone = goneNames(Object.keys(taught), await kinds[kind]!.list(home))
    expectExceptions(t, kind, new Map(gone.map((name) => [`${kind} ${name}`, taught[name]!])))
  })
}
