import type { ClientCommand, LedgerEvent, Result } from '@tranca/ledger'
import type { CommandRequest, DutyRequest } from '@tranca/protocol'
import type { Checker, Happening, Step, Who } from '../../src/check/checker.ts'

// What checkers see of a cluster, written by hand.

/** What the members' clocks show. */
export const clock = { nowMs: 0 }
export const n1: Who = { id: 1, name: 'n1', nowMs: () => clock.nowMs }
export const n2: Who = { id: 2, name: 'n2', nowMs: () => clock.nowMs }
export const OK: Result = { ok: true, value: {} }

export function step(index: number, log: readonly Happening[], more: Partial<Step> = {}): Step {
  const query = (() => OK) as Step['ledger']['query']
  const ledger = { query, checkInvariants: () => {}, revision: 0, timeMs: 0 }
  return { index, term: 1, bytes: 1, outcome: 1, log, ledger, ...more }
}

export function event(kind: LedgerEvent['kind'], more: Partial<LedgerEvent> = {}): Happening {
  const event = { revision: 1, kind, namespace: 'erp', name: 'x', session: 1, owner: 'u', ...more }
  return { kind: 'event', event }
}

export function asked(id: number, result: Result | undefined, more: Partial<ClientCommand> = {}): Happening {
  const operation: CommandRequest = { op: 'owner.release', owner: 'u' }
  return {
    kind: 'executed',
    command: { session: 1, generation: 1, id, acks: [], body: 0, operation, ...more },
    result,
  }
}

export function duty(command: DutyRequest): Happening {
  return { kind: 'executed', command, result: OK }
}

/** What a checker says of what is shown to it. */
export function complaints<C>(
  make: (complain: (reason: string) => void) => C,
  show: (checker: C) => void,
): string[] {
  const said: string[] = []
  show(make((reason) => said.push(reason)))
  return said
}

export function happened(checker: Checker, ...logs: Happening[][]): void {
  logs.forEach((log, at) => void checker.happened?.(n1, step(at + 1, log)))
}
