import type { Duties, DutyName } from './duties/index.ts'
import type { OperationKind } from './operation.ts'
import type { OperationName, Operations } from './operations/index.ts'

// This file infers the types of all requests and responses from the schemas, which are their only source. All code that
// sends, answers, records or compares requests imports the types from this file.

type Messages = Operations & Duties

/**
 * The decoded request of an operation or a duty (a command that the leader itself proposes): `{ op: name, ...fields }`.
 */
export type RequestOf<N extends OperationName | DutyName> = ReturnType<Messages[N]['request']['read']>
/**
 * The result of the operation `N`, as the decoder returns it. The handler of the operation must return this type too.
 */
export type ResultOf<N extends OperationName | DutyName> = ReturnType<Messages[N]['result']['read']>
/** The fields of a request, as the encoder accepts them: fields with a default may be omitted. */
export type FieldsOf<N extends OperationName> = Messages[N]['example']
/** The result of the operation `N`, as the encoder accepts it: fields with a default may be omitted. */
export type ResultInputOf<N extends OperationName> = Messages[N]['exampleResult']

type NamesOfKind<K extends OperationKind> = {
  [N in OperationName]: Operations[N]['kind'] extends K ? N : never
}[OperationName]
type RequestsOf<N extends OperationName | DutyName> = { [Name in N]: RequestOf<Name> }[N]

export type CommandName = NamesOfKind<'command'>
export type ReadName = NamesOfKind<'read'>
export type AdminName = NamesOfKind<'admin'>
export type LocalName = NamesOfKind<'local'>
/**
 * The names of the commands that may wait in a queue (for a lock, for example), so that their response may come later.
 */
export type WaitingName = {
  [N in CommandName]: Operations[N]['waits'] extends true ? N : never
}[CommandName]
/** A request that is written to the Raft log and then applied to the ledger. */
export type CommandRequest = RequestsOf<CommandName>
/** A read-only request, which the ledger answers from memory after a Raft ReadIndex round. */
export type ReadRequest = RequestsOf<ReadName>
/** An administrative request about the cluster itself (to add a member, for example), which the leader executes. */
export type AdminRequest = RequestsOf<AdminName>
/** A request that the receiving node answers itself, even if it is not the leader. */
export type LocalRequest = RequestsOf<LocalName>
/** A duty: a command that the leader itself proposes, such as the expiry of a session. */
export type DutyRequest = RequestsOf<DutyName>
