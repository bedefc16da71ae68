import { levelMin } from './level-min.ts'
import type { Role } from './roles.ts'
import { type Row, row } from './schema/containers.ts'
import type { Fields, Input, Output } from './schema/schema.ts'
import type { Reader } from './wire/reader.ts'

/**
 * Says which part of the cluster executes an operation.
 * - `command`: the ledger executes it for a session, through the Raft log.
 * - `read`: the ledger answers it after a ReadIndex round. It needs no session.
 * - `admin`: the leader executes it. It is about the cluster itself.
 * - `local`: the node that received the request answers it.
 */
export type OperationKind = 'command' | 'read' | 'admin' | 'local'

/**
 * Says which data an operation or an HTTP route accesses. This decides whether a credential may use it when the setting
 * `access.rights` limits that credential to certain namespaces.
 * - `public`: shared data, which every credential may access.
 * - `namespace`: the credential needs the right to each namespace that the request accesses.
 * - `cluster`: the credential needs the right to all namespaces.
 */
export type Scope = 'public' | 'namespace' | 'cluster'

/**
 * The definition of a request and its response, with the fields of both. It is the common part of operations (which
 * clients send) and duties (which the leader itself proposes).
 */
export interface Message<
  Name extends string = string,
  Request = unknown,
  RequestInput = unknown,
  Result = unknown,
  ResultInput = unknown,
> {
  /**
   * The unsigned number that identifies the operation on the wire. A code is never reused for another operation.
   * `operations/index.ts` lists the ranges of codes.
   */
  readonly code: number
  readonly name: Name
  readonly doc: string
  /** The lowest feature level of the cluster at which the operation may be used: see `featureLevel`. */
  readonly level: number
  readonly request: Row<Request, RequestInput>
  readonly result: Row<Result, ResultInput>
  readonly example: RequestInput
  readonly exampleResult: ResultInput
}

/**
 * The complete definition of one operation that clients can request: its code, fields, result, required role and
 * documentation.
 */
export interface Operation<
  Name extends string = string,
  Kind extends OperationKind = OperationKind,
  Waits extends boolean = boolean,
  Request = unknown,
  RequestInput = unknown,
  Result = unknown,
  ResultInput = unknown,
> extends Message<Name, Request, RequestInput, Result, ResultInput> {
  readonly kind: Kind
  /**
   * The lowest role that may request the operation. `monitor` only reads. `client` does what an ERP server needs.
   * `keyUser` also takes license units back and assigns them to named users. `admin` changes the cluster, the license
   * contract, or what other clients hold.
   */
  readonly role: Role
  readonly scope: Scope
  /** True if the request may wait in a queue (for a lock, for example), so that its response comes later. */
  readonly waits: Waits
}

type WithOp<Name extends string, T> = { op: Name } & T extends infer O ? { [K in keyof O]: O[K] } : never

interface Description<Name extends string, F extends Fields, R extends Fields> {
  readonly code: number
  readonly name: Name
  readonly doc: string
  /**
   * The feature level that the operation needs. Default `levelMin`. An operation that is added after a release gets the next
   * level, because members of the previous version cannot decode it.
   */
  readonly level?: number
  readonly fields: F
  readonly result: R
  readonly example: Input<F>
  readonly exampleResult: Input<R>
  /** A hand-written, faster decoder for the fields of the request. Only the most frequent operations have one. */
  readonly build?: (reader: Reader) => { op: Name } & Output<F>
  readonly buildResult?: (reader: Reader) => Output<R>
}

/**
 * Defines an operation of the protocol. The types of its request and result are inferred from the schemas of the
 * fields.
 */
export function operation<
  const Name extends string,
  const Kind extends OperationKind,
  F extends Fields,
  R extends Fields,
  const Waits extends boolean = false,
>(
  description: Description<Name, F, R> & {
    readonly kind: Kind
    readonly role: Role
    /**
     * The data that the operation accesses, which decides the namespace rights that a caller needs. Default `cluster`
     * (all namespaces).
     */
    readonly scope?: Scope
    readonly waits?: Waits
  },
): Operation<Name, Kind, Waits, WithOp<Name, Output<F>>, Input<F>, Output<R>, Input<R>> {
  const { kind, role, scope = 'cluster', waits = false as Waits } = description
  return { ...duty(description), kind, role, scope, waits }
}

/** Defines a duty: a command that the leader itself proposes. No client may send a duty, so it has no required role. */
export function duty<const Name extends string, F extends Fields, R extends Fields>(
  description: Description<Name, F, R>,
): Message<Name, WithOp<Name, Output<F>>, Input<F>, Output<R>, Input<R>> {
  const {
    code,
    name,
    doc,
    level = levelMin,
    fields,
    result,
    example,
    exampleResult,
    build,
    buildResult,
  } = description
  const request = row(fields, {
    op: name,
    ...(build && { build: build as unknown as (reader: Reader) => Output<F> }),
  })
  return {
    code,
    name,
    doc,
    level,
    request: request as unknown as Row<WithOp<Name, Output<F>>, Input<F>>,
    result: row(result, buildResult && { build: buildResult }),
    example,
    exampleResult,
  }
}
