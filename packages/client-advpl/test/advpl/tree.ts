// What a program in AdvPL is made of, and the reader that builds it.
import { type Token, tokensOf } from './tokens.ts'

export type Expression =
  | { readonly kind: 'value'; readonly value: string | number | boolean | null }
  | { readonly kind: 'array'; readonly items: readonly Expression[] }
  | { readonly kind: 'name'; readonly name: string; readonly line: number }
  | { readonly kind: 'reference'; readonly name: string; readonly line: number }
  | {
      readonly kind: 'call'
      readonly name: string
      readonly given: readonly Expression[]
      readonly line: number
    }
  | {
      readonly kind: 'method'
      readonly of: Expression
      readonly name: string
      readonly given: readonly Expression[]
    }
  | { readonly kind: 'item'; readonly of: Expression; readonly at: Expression; readonly line: number }
  | { readonly kind: 'not' | 'minus'; readonly of: Expression }
  | { readonly kind: 'both'; readonly sign: string; readonly left: Expression; readonly right: Expression }

export type Statement =
  | { readonly kind: 'declare' | 'default'; readonly name: string; readonly value: Expression }
  | { readonly kind: 'set'; readonly to: Expression; readonly value: Expression }
  | { readonly kind: 'do'; readonly what: Expression }
  | { readonly kind: 'if'; readonly cases: readonly { readonly when: Expression; readonly body: Body }[] }
  | { readonly kind: 'while'; readonly when: Expression; readonly body: Body }
  | {
      readonly kind: 'for'
      readonly name: string
      readonly from: Expression
      readonly to: Expression
      readonly body: Body
    }
  | { readonly kind: 'return'; readonly value: Expression }
  | { readonly kind: 'loop' | 'exit' }

type Body = readonly Statement[]

export interface Program {
  readonly statics: readonly Statement[]
  /** By their names in lower case; those for others begin with `u_`. */
  readonly functions: ReadonlyMap<string, { readonly parameters: readonly string[]; readonly body: Body }>
}

const nothing: Expression = { kind: 'value', value: null }
const isTrue: Expression = { kind: 'value', value: true }
/** From what binds least to what binds most. */
const ranks = [
  ['.or.'],
  ['.and.'],
  ['==', '=', '<>', '!=', '<', '>', '<=', '>=', '$'],
  ['+', '-'],
  ['*', '/', '%'],
]

/** @throws SyntaxError with the line */
export function readProgram(source: string): Program {
  const tokens = tokensOf(source)
  let at = 0
  const peek = (): Token => tokens[at] ?? { kind: 'end', text: 'the end', line: 0 }
  const isNext = (text: string) => peek().kind !== 'text' && peek().text.toLowerCase() === text
  const take = (text: string): boolean => {
    if (!isNext(text)) return false
    at++
    return true
  }
  const must = (text: string) => {
    if (!take(text)) throw new SyntaxError(`line ${peek().line}: expected '${text}', found '${peek().text}'`)
  }
  const name = (): string => {
    const token = peek()
    if (token.kind !== 'name')
      throw new SyntaxError(`line ${token.line}: expected a name, found '${token.text}'`)
    at++
    return token.text.toLowerCase()
  }
  const endLine = () => {
    if (at < tokens.length && peek().kind !== 'end')
      throw new SyntaxError(`line ${peek().line}: '${peek().text}' is too much`)
    while (at < tokens.length && peek().kind === 'end') at++
  }

  const statics: Statement[] = []
  const functions = new Map<string, { parameters: readonly string[]; body: Body }>()
  while (peek().kind === 'end' && at < tokens.length) at++
  while (at < tokens.length) {
    const isOwn = take('static')
    if (isOwn && !isNext('function')) {
      statics.push(declaration('declare'))
      endLine()
      continue
    }
    if (!isOwn) must('user')
    must('function')
    const own = name()
    must('(')
    const parameters = listUntil(')', name)
    endLine()
    const body = statements(['static', 'user'])
    if (body.at(-1)?.kind !== 'return') throw new SyntaxError(`${own} does not end with Return`)
    functions.set(isOwn ? own : `u_${own}`, { parameters, body })
  }
  return { statics, functions }

  function listUntil<T>(end: string, one: () => T): T[] {
    const list: T[] = []
    while (!take(end)) {
      if (list.length > 0) must(',')
      list.push(one())
    }
    return list
  }

  function declaration(kind: 'declare' | 'default'): Statement {
    const own = name()
    return { kind, name: own, value: take(':=') ? expression() : nothing }
  }

  function statements(ends: readonly string[]): Statement[] {
    const list: Statement[] = []
    while (at < tokens.length && !ends.some(isNext)) {
      list.push(statement())
      endLine()
    }
    return list
  }

  function statement(): Statement {
    if (take('local')) return declaration('declare')
    if (take('default')) return declaration('default')
    if (take('return')) return { kind: 'return', value: peek().kind === 'end' ? nothing : expression() }
    if (take('loop')) return { kind: 'loop' }
    if (take('exit')) return { kind: 'exit' }
    if (take('if')) return choice()
    // The ERP's include file turns both commands into calls.
    for (const word of ['begin', 'end']) {
      const { line } = peek()
      if (!take(word)) continue
      must('transaction')
      return { kind: 'do', what: { kind: 'call', name: `${word}tran`, given: [], line } }
    }
    if (take('while')) {
      const when = expression()
      endLine()
      const body = statements(['enddo'])
      must('enddo')
      return { kind: 'while', when, body }
    }
    if (take('for')) {
      const own = name()
      must(':=')
      const from = expression()
      must('to')
      const to = expression()
      endLine()
      const body = statements(['next'])
      must('next')
      if (peek().kind === 'name') name()
      return { kind: 'for', name: own, from, to, body }
    }
    const what = expression()
    return take(':=') ? { kind: 'set', to: what, value: expression() } : { kind: 'do', what }
  }

  function choice(): Statement {
    const cases: { when: Expression; body: Body }[] = []
    let when = expression()
    for (;;) {
      endLine()
      cases.push({ when, body: statements(['elseif', 'else', 'endif']) })
      if (take('endif')) return { kind: 'if', cases }
      when = take('elseif') ? expression() : isTrue
      if (when === isTrue) must('else')
    }
  }

  function expression(rank = 0): Expression {
    const signs = ranks[rank]
    if (signs === undefined) return unary()
    let left = expression(rank + 1)
    for (let sign = signs.find(isNext); sign !== undefined; sign = signs.find(isNext)) {
      at++
      left = { kind: 'both', sign, left, right: expression(rank + 1) }
    }
    return left
  }

  function unary(): Expression {
    if (take('!') || take('.not.')) return { kind: 'not', of: unary() }
    if (take('-')) return { kind: 'minus', of: unary() }
    let value = primary()
    for (;;) {
      const { line } = peek()
      if (take('[')) {
        value = { kind: 'item', of: value, at: expression(), line }
        must(']')
      } else if (take(':')) {
        const own = name()
        must('(')
        value = { kind: 'method', of: value, name: own, given: listUntil(')', expression0) }
      } else return value
    }
  }

  function expression0(): Expression {
    return isNext(',') ? nothing : expression()
  }

  function primary(): Expression {
    const token = peek()
    const { line } = token
    at++
    if (token.kind === 'number') return { kind: 'value', value: Number(token.text) }
    if (token.kind === 'text') return { kind: 'value', value: token.text }
    if (token.text === '.t.') return isTrue
    if (token.text === '.f.') return { kind: 'value', value: false }
    if (token.text === '@') return { kind: 'reference', name: name(), line }
    if (token.text === '{') return { kind: 'array', items: listUntil('}', expression0) }
    if (token.text === '(') {
      const inside = expression()
      must(')')
      return inside
    }
    if (token.kind !== 'name') throw new SyntaxError(`line ${line}: '${token.text}' is no value`)
    const own = token.text.toLowerCase()
    if (own === 'nil') return nothing
    return take('(')
      ? { kind: 'call', name: own, given: listUntil(')', expression0), line }
      : { kind: 'name', name: own, line }
  }
}
