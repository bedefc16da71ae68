/**
 * The replicated state machine of Tranca: sessions and owners, licenses, mutexes, semaphores, code reservations,
 * sequences and the gap ledger. Pure and deterministic: the same entries give the same rows, answers
 * and events on every member.
 *
 * @example
 * const ledger = new Ledger({
 *   sink: { answer: (session, id, result) => {}, event: (event) => {} },
 * })
 * ledger.begin({ index: 1, term: 1, timeMs: 0, wallMs: 1_795_262_400_000 })
 * ledger.apply({
 *   session: 0, generation: 0, id: 1, acks: [], body: 0,
 *   operation: {
 *     op: 'session.open', key: new Uint8Array(16), namespace: 'erp', client: 'appserver-1',
 *     installation: 'production', ttlMs: 30_000, lockDelayMs: 0, codesMax: 20,
 *   },
 * })
 * const result = ledger.apply({
 *   session: 1, generation: 1, id: 1, acks: [], body: 7,
 *   operation: {
 *     op: 'lock.acquire', owner: 'u1', locks: [{ name: 'SA1', mode: 'exclusive' }], waitMs: 0, priority: 0,
 *   },
 * })
 * // { ok: true, value: { token: 1, counts: [1] } }
 * const changes = ledger.takeChanges() // rows for a checkpoint
 */

export type { Loss, Sink } from './core.ts'
export type { CredentialsView } from './credential/credentials.ts'
export type { Call, ClientCommand, Stamp } from './entry.ts'
export type { LedgerEvent } from './events.ts'
export { Ledger, type LedgerOptions } from './ledger.ts'
export { LevelError } from './level-error.ts'
export type { DelegatedRow, KeyRow, RulesRow, SeatRow } from './license/row-shapes.ts'
export { defaultLimits, type Limits } from './limits.ts'
export type { MemberRow } from './member/tables.ts'
export type { OtherHistory } from './recovery/copies.ts'
export { compareIncarnations, nextIncarnation } from './recovery/incarnation.ts'
export { ENTRY_GAP_MS_MAX } from './recovery/interruptions.ts'
export { isClockBehind, type KnownState, RESTORE_SECOND_MAX, restoreSecond } from './recovery/jumps.ts'
export { type LastNumber, lastNumbers } from './recovery/last-numbers.ts'
export type { Position } from './recovery/lineage.ts'
export { type Restoration, type Restored, restored } from './recovery/restored.ts'
export type { Refusal, Result, Value } from './result.ts'
export { LedgerError, type RowComplaint } from './row-shape.ts'
export type { Change, RowEntry } from './rows.ts'
export type { Unfiled } from './sequence/filing.ts'
export type { Counts } from './state.ts'
