// This file exports the names of earlier releases, so that programs written for those releases keep working.

import { duties } from './duties/index.ts'
import { type EventKind, eventContents } from './frames/event-kinds.ts'
import { type DecodedDuty, writeDuty } from './frames/request.ts'
import { duty, type Message } from './operation.ts'
import { type FormerOperations, formerNames } from './operations/former-names.ts'
import { operations as currentOperations, type Operations } from './operations/index.ts'
import { memberId } from './operations/shapes.ts'
import { boolean } from './schema/scalars.ts'
import type { Writer } from './wire/writer.ts'

/**
 * All operations by name, such as `operations['lock.acquire']`. The former name of a renamed operation works too, but
 * is not enumerable.
 */
export const operations = Object.defineProperties(
  { ...currentOperations },
  Object.fromEntries(
    Object.entries(formerNames).map(([former, name]) => [former, { value: currentOperations[name] }]),
  ),
) as Operations & FormerOperations

/** @deprecated Use the keys of `eventContents`. */
export const eventKinds = Object.keys(eventContents) as readonly EventKind[]

const noResult = { result: {}, exampleResult: {} }

/** @deprecated Use `duties`. */
export const internalOperations = {
  'leader.start': duty({
    ...duties['leader.start'],
    ...noResult,
    fields: { node: memberId },
    example: { node: 1 },
  }),
  'session.expire': duties['session.expire'],
  'member.set': duties['member.set'],
  'member.remove': duty({
    ...duties['member.removed'],
    ...noResult,
    name: 'member.remove',
    fields: { id: memberId },
    example: { id: 4 },
  }),
  'member.drain': duty({
    ...duties['member.drained'],
    ...noResult,
    name: 'member.drain',
    fields: { id: memberId, drained: boolean },
    example: { id: 2, drained: true },
  }),
  'member.seen': duties['member.seen'],
  'key.install': duties['key.installed'],
  'license.calendar': duties['license.calendar'],
  'license.validated': duties['license.validated'],
  'license.restrict': duties['license.restrict'],
} as const

/** @deprecated Use `Duties`. */
export type InternalOperations = typeof internalOperations
/** @deprecated Use `DutyName`. */
export type InternalName = keyof InternalOperations
/** @deprecated Use `DutyRequest`. */
export type InternalRequest = {
  [N in InternalName]: { op: N } & Omit<ReturnType<InternalOperations[N]['request']['read']>, 'op'>
}[InternalName]
/** @deprecated Use `DecodedDuty`. */
export type DecodedInternal = DecodedDuty

/** @deprecated Use `encodeDuty`. */
export function encodeInternal(writer: Writer, command: InternalRequest): void {
  writeDuty(writer, internalOperations[command.op] as Message, command)
}
