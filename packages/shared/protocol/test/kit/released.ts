import { duties, type FieldNode, type Message, operationList, type SchemaNode } from '../../src/index.ts'

// The requests that a released version reads from the log, as data. `npm run released` records them at each release, and
// from then on a test compares the schemas of today with the record.

/** A field, without its text for people. */
type RecordedField = Omit<FieldNode, 'doc'>

interface RecordedRequest {
  readonly code: number
  readonly level: number
  readonly fields: readonly RecordedField[]
}

export interface Released {
  /** The feature level of the release. */
  readonly level: number
  readonly requests: Readonly<Record<string, RecordedRequest>>
}

/** Only commands and duties are in the log. */
function logged(): Message[] {
  return [...operationList.filter(({ kind }) => kind === 'command'), ...Object.values(duties)] as Message[]
}

/** The record of a release with this feature level. */
export function recorded(level: number, messages: readonly Message[] = logged()): Released {
  const requests = messages.map(({ name, code, level, request }) => {
    return [name, { code, level, fields: plain(request.fields) }]
  })
  return { level, requests: Object.fromEntries(requests) }
}

/** One request on each line, so that a difference is easy to read. */
export function releasedText({ level, requests }: Released): string {
  const lines = Object.entries(requests).map(
    ([name, one]) => `  ${JSON.stringify(name)}: ${JSON.stringify(one)}`,
  )
  return `{\n "level": ${level},\n "requests": {\n${lines.join(',\n')}\n }\n}\n`
}

/** What breaks the log of the released version, in sentences that say what to do. Empty: nothing does. */
export function changesSince(released: Released, messages: readonly Message[] = logged()): string[] {
  const next = released.level + 1
  const found: string[] = []
  const names = new Set(messages.map(({ name }) => name))
  for (const name of Object.keys(released.requests)) {
    if (!names.has(name))
      found.push(`${name} is gone. Logs of the last release contain it, so it must stay readable.`)
  }
  for (const { name, code, level, request } of messages) {
    const before = released.requests[name]
    if (before === undefined) {
      if (level < next) found.push(`${name} is new. Write \`level: ${next}\` in its file: ${WHY_LEVEL}`)
      continue
    }
    if (code !== before.code) found.push(`${name} had the code ${before.code}. A code never changes.`)
    if (level !== before.level) found.push(`${name} had the level ${before.level}. A level never changes.`)
    found.push(...fieldChanges(name, before.fields, request.fields, next))
  }
  return found
}

const WHY_LEVEL =
  'members of the last release do not know it, so the cluster may use it only after all members have the new version.'

function fieldChanges(
  where: string,
  before: readonly RecordedField[],
  now: readonly FieldNode[],
  next: number,
): string[] {
  const found: string[] = []
  for (const [at, old] of before.entries()) {
    const field = now[at]
    const here = `${where}, field ${old.name}`
    if (field?.name !== old.name) {
      found.push(
        `${here}: it was field ${at + 1}, and now ${field?.name ?? 'nothing'} is there. ${FIXED_PLACES}`,
      )
      return found
    }
    const { presence, fallback, level } = plain([field])[0]!
    if (
      JSON.stringify([presence, fallback, level]) !== JSON.stringify([old.presence, old.fallback, old.level])
    ) {
      found.push(`${here}: it was ${described(old)}, and is ${described(field)} now. ${NEW_FIELD(next)}`)
    }
    found.push(...nodeChanges(here, old.node, field.node, next))
  }
  for (const field of now.slice(before.length)) {
    const here = `${where}, field ${field.name}`
    if (field.presence === 'required') {
      found.push(
        `${here}: it is new, so it must be optional or have a default: requests in the log do not have it.`,
      )
    } else if ((field.level ?? 1) < next) {
      found.push(`${here}: it is new. Write \`since(${next}, ${field.name})\` in its operation: ${WHY_LEVEL}`)
    }
  }
  return found
}

const FIXED_PLACES =
  'On the wire a field is known by its place, so fields stay where they are, and new ones come last.'
const NEW_FIELD = (next: number) =>
  `Members of the last release read it as it was. Leave it, and add a new field at the end with \`since(${next}, ...)\`.`

function nodeChanges(where: string, before: SchemaNode, now: SchemaNode, next: number): string[] {
  if (before.kind === now.kind) {
    if ((before.kind === 'struct' || before.kind === 'map') && 'fields' in now) {
      return fieldChanges(where, before.fields, now.fields, next)
    }
    if ((before.kind === 'list' || before.kind === 'dictionary') && 'item' in now) {
      const inner = nodeChanges(where, before.item, now.item, next)
      // The item may have got a later field. Its own limits must still be the same.
      if (
        inner.length > 0 ||
        JSON.stringify({ ...before, item: 0 }) === JSON.stringify({ ...plain(now), item: 0 })
      )
        return inner
    }
    if (before.kind === 'choice' && now.kind === 'choice' && before.variants.length === now.variants.length) {
      return before.variants.flatMap((one, at) => {
        const { code, name, fields } = now.variants[at]!
        if (code !== one.code || name !== one.name)
          return [`${where}: ${one.name} was there. ${FIXED_PLACES}`]
        return fieldChanges(`${where}, ${name}`, one.fields, fields, next)
      })
    }
  }
  const [was, is] = [JSON.stringify(plain(before)), JSON.stringify(plain(now))]
  return was === is ? [] : [`${where}: it accepted ${was}, and accepts ${is} now. ${NEW_FIELD(next)}`]
}

function described({ presence, fallback, level }: RecordedField): string {
  const since = level === undefined ? '' : ` since level ${level}`
  return `${presence === 'default' ? `by default ${JSON.stringify(fallback)}` : presence}${since}`
}

/** As it comes back from a file, without texts for people. */
function plain<T>(value: T): T {
  return JSON.parse(JSON.stringify(value, (key, inner) => (key === 'doc' ? undefined : inner))) as T
}
