import {
  Composer,
  CST,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  Parser,
} from 'yaml'
import { FileError, type FileProblem } from './file-error.ts'

const DEPTH_MAX = 32
const VALUES_MAX = 200_000
const ALIASES_MAX = 10_000
/** Limit on the tokens of a file, because the YAML parser keeps an object in memory for each one. */
const TOKENS_MAX = 700_000

/** The content of a YAML or JSON file. */
export interface Parsed {
  readonly value: unknown
  /** The line of a field, such as `products[2].id`, or of the nearest field around it if it is absent. */
  lineOf(path: string | readonly PropertyKey[]): number | undefined
}

type Refuse = (offset: number, problem: FileProblem) => never

/** Parses YAML, of which JSON is a part. @throws FileError */
export function parseYaml(text: string, file: string): Parsed {
  const source = text.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n')
  const lines = new LineCounter()
  const lineAt = (offset: number) => lines.linePos(offset).line
  const refuse: Refuse = (offset, problem) => {
    throw new FileError(file, [{ ...problem, line: lineAt(offset) }])
  }
  checkTokens(source, file)
  const [first, second] = compose(tokensOf(source, lines, refuse), source.length)
  const document = first!
  const [broken] = document.errors
  if (broken !== undefined) {
    const [offset] = broken.pos
    if (broken.code === 'TAB_AS_INDENT') refuse(offset, { code: 'tab' })
    if (broken.code === 'BAD_DQ_ESCAPE') refuse(offset, { code: 'backslash' })
    // Cut the parser's message before it quotes the file (after a colon, or as a tag), because that text may be a
    // secret.
    const reason = broken.message.split(/: |[!*&]\S/)[0]!.slice(0, 100)
    refuse(offset, { code: 'syntax', values: { column: lines.linePos(offset).col, reason } })
  }
  if (second !== undefined) refuse(second.range[0], { code: 'secondDocument' })
  checkNodes(document, lineAt, refuse)
  try {
    return {
      value: document.toJS({ maxAliasCount: -1 }),
      lineOf(path) {
        const offset = offsetOf(document, typeof path === 'string' ? (path.match(/[^.[\]]+/g) ?? []) : path)
        return offset === undefined ? undefined : lineAt(offset)
      },
    }
  } catch (error) {
    return refuse(0, { code: 'syntax', values: { column: 1, reason: (error as Error).message } })
  }
}

/**
 * Refuses a file with too many tokens or values before it is parsed. Counting them with the lexer is fast, and takes no
 * memory.
 */
function checkTokens(source: string, file: string): void {
  if (source.length < VALUES_MAX) return
  let tokens = 0
  let values = 0
  for (const lexeme of new Lexer().lex(source)) {
    if (++tokens > TOKENS_MAX)
      throw new FileError(file, [{ code: 'tooManyTokens', values: { limit: TOKENS_MAX } }])
    if (valueStarts.has(lexeme[0]!) && ++values > VALUES_MAX) throw new FileError(file, [tooManyValues])
  }
}

const valueStarts = new Set([CST.SCALAR, '"', "'", '[', '{'])
const tooManyValues: FileProblem = { code: 'tooManyValues', values: { limit: VALUES_MAX } }

/** Builds the first two YAML documents from the tokens. The second is undefined in a valid file. */
function compose(tokens: Iterable<CST.Token>, length: number): (Document.Parsed | undefined)[] {
  // A wrong file may have an error at each token, and their stack traces would fill the memory.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    // The YAML library's check for duplicate keys takes quadratic time, so `checkNodes` does that check.
    const [first, second] = new Composer({ uniqueKeys: false, logLevel: 'error' }).compose(
      tokens,
      true,
      length,
    )
    return [first, second]
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}

/**
 * Yields the parsed tokens. It refuses nesting that is too deep before the parser has built a tree that fills the
 * memory or the stack.
 */
function* tokensOf(source: string, lines: LineCounter, refuse: Refuse): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine)
  lines.addNewLine(0)
  for (const lexeme of new Lexer().lex(source)) {
    for (const token of parser.next(lexeme)) {
      yield token
      if (token.type === 'error') return
    }
    // Besides the nested collections, the parser's stack holds the document and the current scalar.
    if (parser.stack.length > DEPTH_MAX + 2) refuse(parser.offset - 1, tooDeep)
  }
  yield* parser.end()
}

const tooDeep: FileProblem = { code: 'tooDeep', values: { limit: DEPTH_MAX } }

/** The count of values and the depth that a YAML node has when its aliases are expanded. */
interface Extent {
  readonly count: number
  readonly depth: number
}

/** Refuses a field that is there twice, and aliases that are unknown, circular, or expand beyond the limits. */
function checkNodes(document: Document, lineAt: (offset: number) => number, refuse: Refuse): void {
  const anchors = new Map<string, Extent>()
  let aliases = 0
  const measure = (node: unknown): Extent => {
    if (!isNode(node)) return { count: 0, depth: 0 }
    const offset = startOf(node) ?? 0
    if (isAlias(node)) {
      if (++aliases > ALIASES_MAX) refuse(offset, { code: 'tooManyAliases', values: { limit: ALIASES_MAX } })
      return anchors.get(node.source) ?? refuse(offset, unknownAlias(node.source))
    }
    if (node.anchor) anchors.set(node.anchor, { count: 1, depth: Number.POSITIVE_INFINITY })
    const extent = { count: 1, depth: isCollection(node) ? 1 : 0 }
    const add = (child: unknown) => {
      const { count, depth } = measure(child)
      extent.count += count
      extent.depth = Math.max(extent.depth, depth + 1)
      const at = startOf(child) ?? offset
      if (extent.depth > DEPTH_MAX) refuse(at, tooDeep)
      if (extent.count > VALUES_MAX) refuse(at, tooManyValues)
    }
    if (isSeq(node)) for (const item of node.items) add(item)
    if (isMap(node)) {
      const seen = new Map<string, number>()
      for (const { key, value } of node.items) {
        add(key)
        add(value)
        if (!isScalar(key)) continue
        const field = String(key.value)
        const at = startOf(key) ?? offset
        const first = seen.get(field)
        if (first !== undefined) {
          refuse(at, { code: 'duplicateField', field: field.slice(0, 80), values: { first: lineAt(first) } })
        }
        seen.set(field, at)
      }
    }
    if (node.anchor) anchors.set(node.anchor, extent)
    return extent
  }
  measure(document.contents)
}

/**
 * Returns the problem of an alias without an anchor. Only a name such as `*:5555` is shown, because any other may be a
 * password that begins with a star.
 */
function unknownAlias(name: string): FileProblem {
  return /^:\d{1,5}$/.test(name) ? { code: 'starAddress', values: { port: name } } : { code: 'unknownAlias' }
}

const startOf = (node: unknown): number | undefined => (isNode(node) ? node.range?.[0] : undefined)

function offsetOf(document: Document, path: readonly PropertyKey[]): number | undefined {
  let node: unknown = document.contents
  let offset = startOf(node)
  for (const step of path) {
    if (isMap(node)) {
      const pair = node.items.find(({ key }) => isScalar(key) && String(key.value) === String(step))
      offset = startOf(pair?.key) ?? offset
      node = pair?.value
    } else {
      node = isSeq(node) ? node.items[Number(step)] : undefined
      offset = startOf(node) ?? offset
    }
  }
  return offset
}
