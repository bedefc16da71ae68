import { hintSince, optional, type Schema } from '../schema/schema.ts'

/**
 * Returns the schema of the field `seen`, with which a dialog or command says what it has shown to the person who decides.
 * It is a hint, so that administrators can still act during a rolling upgrade.
 */
export function seen<T, I>(schema: Schema<T, 'required', I>, doc: string) {
  return hintSince(10, optional(schema, `${doc} Otherwise: \`changedMeanwhile\`.`))
}
