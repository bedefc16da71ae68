import { readFileSync } from 'node:fs'
import t from 'tap'
import { levelWithFields } from '../src/feature-level.ts'
import type { Message } from '../src/index.ts'
import { duty } from '../src/operation.ts'
import { list, struct } from '../src/schema/containers.ts'
import { count, text } from '../src/schema/scalars.ts'
import { byDefault, type Fields, hintSince, optional, since } from '../src/schema/schema.ts'
import { releasedPath } from './kit/files.ts'
import { changesSince, type Released, recorded } from './kit/released.ts'

t.test('members of the last release understand the log of this version', async (t) => {
  const released = JSON.parse(readFileSync(releasedPath, 'utf8')) as Released
  // Each sentence says what to do. The record itself changes only with a release.
  t.strictSame(changesSince(released), [])
})

const page = text({ max: 9 })

function message(fields: Fields, level = 1, name = 'page.print'): Message {
  const parts = { name, doc: '', fields, result: {}, example: {}, exampleResult: {} }
  return duty({ ...parts, code: 224, level } as Parameters<typeof duty>[0]) as Message
}

t.test('a request needs the level of the fields that it uses', async (t) => {
  const lines = list(struct({ page, color: since(4, optional(page)) }), { max: 9 })
  const print = message({ page, copies: since(3, byDefault(count, 1)), lines }, 2)
  for (const [request, level] of [
    [{ page: 'a', copies: 1, lines: [{ page: 'b' }] }, 2],
    [{ page: 'a', copies: 2, lines: [] }, 3],
    [{ page: 'a', copies: 2, lines: [{ page: 'b' }, { page: 'c', color: 'red' }] }, 4],
  ] as const) {
    t.equal(levelWithFields(print, request), level, JSON.stringify(request))
  }
})

t.test('a hint needs no level', async (t) => {
  const print = message({ page, color: hintSince(4, optional(page)) }, 2)
  t.equal(levelWithFields(print, { page: 'a', color: 'red' }), 2)
})

t.test(
  'each change that members of the last release do not understand is named, with what to do',
  async (t) => {
    const lines = list(struct({ page }), { max: 9 })
    const before = message({ page, copies: byDefault(count, 1), lines })
    const released = recorded(4, [before])
    const changes = (fields: Fields, level?: number) => changesSince(released, [message(fields, level)])

    t.strictSame(changes({ page, copies: byDefault(count, 1), lines }), [])
    t.strictSame(changes({ page, copies: byDefault(count, 1), lines, color: since(5, optional(page)) }), [])
    t.match(changes({ page, copies: byDefault(count, 1), lines, color: optional(page) }), [
      /^page.print, field color: it is new. Write `since\(5, color\)` in its operation: members of the last release/,
    ])
    t.match(changes({ page, copies: byDefault(count, 1), lines, color: page }), [
      /must be optional or have a default/,
    ])
    t.match(changes({ page, copies: byDefault(count, 2), lines }), [
      /copies: it was by default 1, and is by default 2/,
    ])
    t.match(changes({ page, copies: byDefault(page, 1 as never), lines }), [
      /copies: it accepted .*integer.* now/,
    ])
    t.match(changes({ page: text({ max: 10 }), copies: byDefault(count, 1), lines }), [/"max":9.*"max":10/])
    t.match(changes({ copies: byDefault(count, 1), page, lines }), [
      /field page: it was field 1, and now copies is/,
    ])
    t.match(changes({ page, copies: byDefault(count, 1) }), [
      /field lines: it was field 3, and now nothing is there/,
    ])
    const longer = list(struct({ page, color: optional(page) }), { max: 9 })
    t.match(changes({ page, copies: byDefault(count, 1), lines: longer }), [/lines, field color: it is new/])
    const later = struct({ page, color: since(5, optional(page)) })
    t.strictSame(changes({ page, copies: byDefault(count, 1), lines: list(later, { max: 9 }) }), [])
    t.match(changes({ page, copies: byDefault(count, 1), lines: list(later, { max: 10 }) }), [
      /lines: it accepted/,
    ])
    t.match(changes({ page, copies: byDefault(count, 1), lines }, 2), [/had the level 1/])
    t.match(changesSince(released, [before, message({}, 4, 'page.fold')]), [
      /^page.fold is new. Write `level: 5`/,
    ])
    t.match(changesSince(released, []), [/^page.print is gone/])
  },
)
