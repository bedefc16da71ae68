import { mustFit } from './signatures.ts'
import type { Expression, Program, Statement } from './tree.ts'

export type Value = string | number | boolean | null | Value[] | Json | CodeBlock
/** The library has no code block of its own, so a test passes a function for one. */
export type CodeBlock = (...given: Value[]) => Value
/** What `@name` gives to a function, so that it can change the variable. */
export interface Box {
  value: Value
}
export type BuiltIn = (...given: never[]) => Value | Promise<Value>
/** The variables that an ERP has in each thread, and the functions of the language, by their names in lower case. */
export interface Surroundings {
  readonly variables: Readonly<Record<string, Value>>
  readonly functions: Readonly<Record<string, BuiltIn>>
}

type Scope = Map<string, Box>
/** How a body ended before its end. */
type Leap =
  { readonly kind: 'loop' | 'exit' } | { readonly kind: 'return'; readonly value: Value } | undefined

/** JsonObject */
export class Json {
  fields: Record<string, Value> = {}

  tojson(): string {
    return JSON.stringify(this.fields, (_, value) => (value instanceof Json ? value.fields : value))
  }

  /** What is wrong with the text, or nothing. */
  fromjson(text: string): string | null {
    try {
      const parsed = JSON.parse(text, (_, fields) =>
        typeof fields === 'object' && fields !== null && !Array.isArray(fields)
          ? Object.assign(new Json(), { fields })
          : fields,
      )
      this.fields = parsed.fields
      return null
    } catch (error) {
      return String(error)
    }
  }

  hasproperty(name: string): boolean {
    return name in this.fields
  }
}

/** One thread of an application server that runs a program. Whatever AdvPL would refuse throws, with the line. */
export class Thread {
  readonly #program: Program
  readonly #around: Surroundings
  readonly #statics: Scope = new Map()
  #isReady = false

  constructor(program: Program, around: Surroundings) {
    this.#program = program
    this.#around = around
  }

  async run(name: string, ...given: Value[]): Promise<Value> {
    if (!this.#isReady) {
      this.#isReady = true
      await this.#body(this.#program.statics, this.#statics)
    }
    return this.#call(name.toLowerCase(), given, 0)
  }

  async #call(name: string, given: readonly (Value | Box)[], line: number): Promise<Value> {
    const own = this.#program.functions.get(name)
    if (own === undefined) {
      const builtIn = this.#around.functions[name]
      if (builtIn === undefined) throw new ReferenceError(`line ${line}: there is no function ${name}`)
      mustFit(name, given, line)
      return (await builtIn(...(given as never[]))) ?? null
    }
    if (given.length > own.parameters.length) throw new TypeError(`line ${line}: ${name} gets too much`)
    const scope: Scope = new Map()
    for (const [at, parameter] of own.parameters.entries()) {
      const value = given[at] ?? null
      scope.set(parameter, isBox(value) ? value : { value })
    }
    const leap = await this.#body(own.body, scope)
    return leap?.kind === 'return' ? leap.value : null
  }

  async #body(body: readonly Statement[], scope: Scope): Promise<Leap> {
    for (const statement of body) {
      const leap = await this.#do(statement, scope)
      if (leap !== undefined) return leap
    }
    return undefined
  }

  async #do(statement: Statement, scope: Scope): Promise<Leap> {
    const of = (expression: Expression) => this.#value(expression, scope)
    switch (statement.kind) {
      case 'declare':
        if (scope.has(statement.name)) throw new SyntaxError(`${statement.name} is declared twice`)
        scope.set(statement.name, { value: await of(statement.value) })
        return undefined
      case 'default': {
        const box = this.#variable(statement.name, scope, 0)
        box.value ??= await of(statement.value)
        return undefined
      }
      case 'set':
        await this.#set(statement.to, await of(statement.value), scope)
        return undefined
      case 'do':
        await of(statement.what)
        return undefined
      case 'if':
        for (const { when, body } of statement.cases)
          if (logical(await of(when))) return this.#body(body, scope)
        return undefined
      case 'while':
        while (logical(await of(statement.when))) {
          const leap = await this.#body(statement.body, scope)
          if (leap?.kind === 'exit') break
          if (leap?.kind === 'return') return leap
        }
        return undefined
      case 'for': {
        const box = this.#variable(statement.name, scope, 0)
        const last = Number(await of(statement.to))
        for (let at = Number(await of(statement.from)); at <= last; at++) {
          box.value = at
          const leap = await this.#body(statement.body, scope)
          if (leap?.kind === 'exit') break
          if (leap?.kind === 'return') return leap
        }
        return undefined
      }
      case 'return':
        return { kind: 'return', value: await of(statement.value) }
      default:
        return statement
    }
  }

  async #set(to: Expression, value: Value, scope: Scope): Promise<void> {
    if (to.kind === 'name') this.#variable(to.name, scope, to.line).value = value
    else if (to.kind === 'item') {
      const [of, at] = [await this.#value(to.of, scope), await this.#value(to.at, scope)]
      if (of instanceof Json) of.fields[String(at)] = value
      else (of as Value[])[Number(at) - 1] = value
    } else throw new SyntaxError(`nothing can be put into a ${to.kind}`)
  }

  async #value(expression: Expression, scope: Scope): Promise<Value> {
    const of = (inside: Expression) => this.#value(inside, scope)
    switch (expression.kind) {
      case 'value':
        return expression.value
      case 'array':
        return this.#all(expression.items, scope) as Promise<Value[]>
      case 'name':
        return this.#variable(expression.name, scope, expression.line).value
      case 'call':
        return this.#call(expression.name, await this.#all(expression.given, scope), expression.line)
      case 'method': {
        const on = expression.of
        // JsonObject():New()
        if (on.kind === 'call' && on.name === 'jsonobject') return new Json()
        const object = (await of(on)) as unknown as Record<string, (...given: unknown[]) => Value>
        return object[expression.name]!(...(await this.#all(expression.given, scope)))
      }
      case 'item': {
        const [from, at] = [await of(expression.of), await of(expression.at)]
        if (from instanceof Json) return from.fields[String(at)] ?? null
        const item = (from as Value[])[Number(at) - 1]
        if (item === undefined) throw new RangeError(`line ${expression.line}: array out of bounds [${at}]`)
        return item
      }
      case 'not':
        return !logical(await of(expression.of))
      case 'minus':
        return -Number(await of(expression.of))
      case 'both':
        return this.#both(expression, scope)
      default:
        throw new SyntaxError('a reference can only be given to a function')
    }
  }

  async #both(expression: Extract<Expression, { kind: 'both' }>, scope: Scope): Promise<Value> {
    const { sign } = expression
    const left = await this.#value(expression.left, scope)
    if (sign === '.and.' && !logical(left)) return false
    if (sign === '.or.' && logical(left)) return true
    const right = await this.#value(expression.right, scope)
    if (sign === '.and.' || sign === '.or.') return logical(right)
    if (sign === '==') return left === right
    if (sign === '<>' || sign === '!=') return left !== right
    if (typeof left !== typeof right) throw new TypeError(`type mismatch on ${sign}: ${left}, ${right}`)
    if (sign === '$') return String(right).includes(String(left))
    if (sign === '+' && typeof left === 'string') return left + String(right)
    const [a, b] = [left as number, right as number]
    const sums: Readonly<Record<string, () => Value>> = {
      '+': () => a + b,
      '-': () => a - b,
      '*': () => a * b,
      '/': () => a / b,
      '%': () => a % b,
      '<': () => a < b,
      '>': () => a > b,
      '<=': () => a <= b,
      '>=': () => a >= b,
    }
    return sums[sign]!()
  }

  async #all(expressions: readonly Expression[], scope: Scope): Promise<(Value | Box)[]> {
    const values: (Value | Box)[] = []
    for (const one of expressions) {
      values.push(
        one.kind === 'reference' ? this.#variable(one.name, scope, one.line) : await this.#value(one, scope),
      )
    }
    return values
  }

  #variable(name: string, scope: Scope, line: number): Box {
    const box = scope.get(name) ?? this.#statics.get(name)
    if (box !== undefined) return box
    const value = this.#around.variables[name]
    if (value === undefined) throw new ReferenceError(`line ${line}: variable does not exist ${name}`)
    return { value }
  }
}

function isBox(value: Value | Box): value is Box {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Json)
}

function logical(value: Value): boolean {
  if (typeof value !== 'boolean') throw new TypeError(`${value} is not logical`)
  return value
}
