/** JSON Schema of what a check asks for. */
export type Schema = Readonly<Record<string, unknown>>

const schemas = new WeakMap<object, Schema>()

/** Says what a check asks for, for documents that are made from it. */
export function described<C extends object>(check: C, schema: Schema): C {
  schemas.set(check, schema)
  return check
}

/** Of a check that says nothing: any value. */
export const schemaOf = (check: object): Schema => schemas.get(check) ?? {}
