import type { Role } from './roles.ts'
import { type Row, row } from './schema/containers.ts'
import type { Fields, Input, Output } from './schema/schema.ts'
import type { Reader } from './wire/reader.ts'

/**
 * Who does the work: `command` = the ledger, through the log, for a session; `read` = the ledger, after a
 * ReadIndex round, no session needed; `admin` = the leader, about the cluster itself; `local` = the node that
 * was asked.
 */
export type OperationKind = 'command' | 'read' | 'admin' | 'local'

/**
 * Whose data an operation or a route reaches. It decides what a credential may ask if `access.rights` limits it to namespaces.
 * `public`: what all share, so every credential may ask. `namespace`: it needs the right to each namespace that the request
 * reaches. `cluster`: it needs the right to all namespaces.
 */
export type Scope = 'public' | 'namespace' | 'cluster'

/** A request with its answer, by the fields of both: the common part of everything in this file. */
export interface Message<
  Name extends string = string,
  Request = unknown,
  RequestInput = unknown,
  Result = unknown,
  ResultInput = unknown,
> {
  /** Unsigned and never used again for something else. Ranges: see `operations/index.ts`. */
  readonly code: number
  readonly name: Name
  readonly doc: string
  /** The feature level of the cluster from which it may be used: see `featureLevel`. */
  readonly level: number
  readonly request: Row<Request, RequestInput>
  readonly result: Row<Result, ResultInput>
  readonly example: RequestInput
  readonly exampleResult: ResultInput
}

/** One operation of the protocol, with all its facts in one place. */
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
   * The least role that may ask for it: `monitor` looks, `client` does what an ERP server needs, `keyUser` also takes units
   * back and names users, `admin` changes the cluster, the contract, or what belongs to others.
   */
  readonly role: Role
  readonly scope: Scope
  /** Whether it may wait in a queue, so that its answer comes later. */
  readonly waits: Waits
}

type WithOp<Name extends string, T> = { op: Name } & T extends infer O ? { [K in keyof O]: O[K] } : never

interface Description<Name extends string, F extends Fields, R extends Fields> {
  readonly code: number
  readonly name: Name
  readonly doc: string
  /** Default 1. One that comes later has the next level: members of the version before cannot read it. */
  readonly level?: number
  readonly fields: F
  readonly result: R
  readonly example: Input<F>
  readonly exampleResult: Input<R>
  /** Reads the fields by hand: only for the hottest operations. */
  readonly build?: (reader: Reader) => { op: Name } & Output<F>
  readonly buildResult?: (reader: Reader) => Output<R>
}

/** Describes an operation; the types of its request and result are inferred from the fields. */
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
    /** Default `cluster`. */
    readonly scope?: Scope
    readonly waits?: Waits
  },
): Operation<Name, Kind, Waits, WithOp<Name, Output<F>>, Input<F>, Output<R>, Input<R>> {
  const { kind, role, scope = 'cluster', waits = false as Waits } = description
  return { ...duty(description), kind, role, scope, waits }
}

/** Describes a command that the leader proposes by itself. No client may send it, so it has no role. */
export function duty<const Name extends string, F extends Fields, R extends Fields>(
  description: Description<Name, F, R>,
): Message<Name, WithOp<Name, Output<F>>, Input<F>, Output<R>, Input<R>> {
  const {
    code,
    name,
    doc,
    level = 1,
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
