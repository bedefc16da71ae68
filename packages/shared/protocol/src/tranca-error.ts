export type Detail = Readonly<Record<string, unknown>>

/** An error with a stable `code` for programs to check. `detail` has the values that belong to that code. */
export class TrancaError extends Error {
  readonly code: string
  readonly detail: Detail

  constructor(code: string, message: string, options: { detail?: Detail; cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = new.target.name
    this.code = code
    this.detail = options.detail ?? {}
  }
}

/**
 * Makes error classes survive a bundler, which may minify their names, and may put several copies of this code into one
 * process. Each class gets its key in `classes` as its name, and its `instanceof` accepts the errors of every copy.
 */
export function markErrorClasses(classes: Readonly<Record<string, { readonly prototype: Error }>>): void {
  for (const [name, marked] of Object.entries(classes)) {
    const mark = Symbol.for(`tranca.${name}`)
    Object.defineProperty(marked.prototype, mark, { value: true })
    Object.defineProperty(marked, 'name', { value: name })
    Object.defineProperty(marked, Symbol.hasInstance, {
      value(this: object, error: unknown) {
        // A program's own subclass inherits this method, and must get the ordinary test.
        if (this !== marked) return Function.prototype[Symbol.hasInstance].call(this, error)
        return error !== marked.prototype && Object(error)[mark] === true
      },
    })
  }
}

markErrorClasses({ TrancaError })
