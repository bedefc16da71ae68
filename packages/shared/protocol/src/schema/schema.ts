import type { Reader } from '../wire/reader.ts'
import type { Writer } from '../wire/writer.ts'

/** Says whether a field is required, may be absent, or has a default. */
export type Presence = 'required' | 'optional' | 'default'

/**
 * The wire format of one field: how it is decoded, validated, encoded and documented, and how tests generate values for
 * it.
 *
 * `T` is the type that the decoder returns. `I` is the type that the encoder accepts, in which fields with a default
 * may be omitted and arrays may be read-only.
 */
export interface Schema<T, P extends Presence = 'required', I = T> {
  readonly presence: P
  /** The default value, which the decoder returns when the field is absent. */
  readonly fallback: T | undefined
  /** The field's description in the generated documentation, as one sentence. It may be empty. */
  readonly doc: string
  readonly node: SchemaNode
  /**
   * The feature level from which the field may be used. Absent if the field needs no higher level than its operation. See
   * {@link since}.
   */
  readonly level?: number
  /**
   * True if a cluster below the field's feature level ignores the field, instead of refusing the request. See
   * {@link hintSince}.
   */
  readonly isHint?: true
  /** @throws Malformed if the bytes are not a valid value of this schema */
  read(reader: Reader): T
  /** @throws Malformed if the value does not fit this schema */
  write(writer: Writer, value: I): void
}

/** A description of a schema as plain data, from which the documentation and test values are generated. */
export type SchemaNode =
  | { readonly kind: 'integer'; readonly min: number; readonly max: number }
  | { readonly kind: 'float' }
  | { readonly kind: 'boolean' }
  | { readonly kind: 'true' }
  | { readonly kind: 'text'; readonly min: number; readonly max: number; readonly plain: boolean }
  | { readonly kind: 'address' }
  | { readonly kind: 'oneOf'; readonly values: readonly string[] }
  | { readonly kind: 'bytes'; readonly min: number; readonly max: number }
  | {
      readonly kind: 'list'
      readonly item: SchemaNode
      readonly min: number
      readonly max: number
      readonly distinct: string | undefined
    }
  | { readonly kind: 'struct'; readonly fields: readonly FieldNode[] }
  | { readonly kind: 'map'; readonly fields: readonly FieldNode[] }
  | { readonly kind: 'free' }
  | { readonly kind: 'dictionary'; readonly item: SchemaNode }
  | { readonly kind: 'choice'; readonly variants: readonly VariantNode[] }

/**
 * The description of one alternative of a tagged union (`choice`). On the wire, the alternative's code precedes its
 * fields.
 */
export interface VariantNode {
  readonly code: number
  readonly name: string
  readonly fields: readonly FieldNode[]
}

export interface FieldNode {
  readonly name: string
  readonly presence: Presence
  readonly fallback: unknown
  readonly doc: string
  readonly node: SchemaNode
  readonly level?: number
  readonly isHint?: true
}

export type Fields = Readonly<Record<string, Schema<unknown, Presence>>>

type Flatten<T> = { [K in keyof T]: T[K] }
type InputOf<S> = S extends { write(writer: Writer, value: infer I): void } ? I : never
type OutputOf<S> = S extends { read(reader: Reader): infer T } ? T : never
type Keys<F extends Fields, P extends Presence> = {
  [K in keyof F]: F[K]['presence'] extends P ? K : never
}[keyof F]

/**
 * The type of the object that the decoder returns for the fields `F`. An absent optional field has no property in the
 * object.
 */
export type Output<F extends Fields> = Flatten<
  { -readonly [K in Keys<F, 'required' | 'default'>]: OutputOf<F[K]> } & {
    -readonly [K in Keys<F, 'optional'>]?: OutputOf<F[K]>
  }
>

/** The type of the object that the encoder accepts for the fields `F`. */
export type Input<F extends Fields> = Flatten<
  { readonly [K in Keys<F, 'required'>]: InputOf<F[K]> } & {
    readonly [K in Keys<F, 'optional' | 'default'>]?: InputOf<F[K]> | undefined
  }
>

/** Makes a field optional. On the wire, an absent field is nil, or is missing at the end of its array. */
export function optional<T, I>(schema: Schema<T, 'required', I>, doc?: string): Schema<T, 'optional', I> {
  return { ...schema, presence: 'optional', doc: doc ?? schema.doc }
}

/**
 * Gives a field a default, which applies when the field is absent. Defaults are part of the protocol, so they must
 * never change.
 */
export function byDefault<T, I>(
  schema: Schema<T, 'required', I>,
  fallback: NoInfer<T>,
  doc?: string,
): Schema<T, 'default', I> {
  return { ...schema, presence: 'default', fallback, doc: doc ?? schema.doc }
}

/**
 * Marks a field that was added to a command after a release. Members of the previous version would not see the field in
 * the log, so a request that uses it is refused (`levelTooLow`) until all members support the feature level `level`.
 */
export function since<S extends Schema<unknown, 'optional' | 'default'>>(level: number, schema: S): S {
  return { ...schema, level }
}

/**
 * Marks a field that was added to a command after a release, and without which the command is still correct. Unlike
 * with {@link since}, a request with the field is never refused, so clients need no retry. The ledger must ignore the
 * field below the feature level `level`.
 */
export function hintSince<S extends Schema<unknown, 'optional'>>(level: number, schema: S): S {
  return { ...schema, level, isHint: true }
}

/** Returns a copy of a schema with `doc` as its description in the generated documentation. */
export function documented<S extends Schema<unknown, Presence>>(schema: S, doc: string): S {
  return { ...schema, doc }
}
