import type { Duties, DutyName } from './duties/index.ts'
import type { OperationKind } from './operation.ts'
import type { FormerName, FormerOperations } from './operations/former-names.ts'
import type { OperationName, Operations } from './operations/index.ts'

// The types of all requests and answers. The schemas are their only source: whoever asks, answers, records or
// compares takes them from here.

type Messages = Operations & Duties & FormerOperations

/** The decoded request of an operation or duty: `{ op: name, ...fields }`. */
export type RequestOf<N extends OperationName | DutyName | FormerName> = ReturnType<
  Messages[N]['request']['read']
>
/** Its result, as a reader gets it and as the answering side must provide it. */
export type ResultOf<N extends OperationName | DutyName | FormerName> = ReturnType<
  Messages[N]['result']['read']
>
/** The fields of a request as a writer takes them: those with a default may be left out. */
export type FieldsOf<N extends OperationName | FormerName> = Messages[N]['example']
/** The result as a writer takes it. */
export type ResultInputOf<N extends OperationName | FormerName> = Messages[N]['exampleResult']

type NamesOfKind<K extends OperationKind> = {
  [N in OperationName]: Operations[N]['kind'] extends K ? N : never
}[OperationName]
type RequestsOf<N extends OperationName | DutyName> = { [Name in N]: RequestOf<Name> }[N]

export type CommandName = NamesOfKind<'command'>
export type ReadName = NamesOfKind<'read'>
export type AdminName = NamesOfKind<'admin'>
export type LocalName = NamesOfKind<'local'>
/** Commands that may wait in a queue: their answer may come later. */
export type WaitingName = {
  [N in CommandName]: Operations[N]['waits'] extends true ? N : never
}[CommandName]
/** Requests that go to the ledger through the log. */
export type CommandRequest = RequestsOf<CommandName>
/** Requests that the ledger answers from memory after a ReadIndex round. */
export type ReadRequest = RequestsOf<ReadName>
/** Requests that the leader does for the cluster. */
export type AdminRequest = RequestsOf<AdminName>
/** Requests that each node answers itself. */
export type LocalRequest = RequestsOf<LocalName>
/** Commands that the leader proposes by itself. */
export type DutyRequest = RequestsOf<DutyName>
