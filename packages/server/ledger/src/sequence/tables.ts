import { strict as assert } from 'node:assert'
import type { GapRecord, SequenceSpec } from '../contract.ts'
import { nameKey, namespaceOf } from '../names.ts'
import {
  count,
  type Field,
  flag,
  list,
  ms,
  numbered,
  oneOf,
  optional,
  record,
  rowIs,
  rowOf,
  type Shape,
  type TypeOf,
  text,
  throwInvalidRow,
  tuple,
} from '../row-shape.ts'
import { byKey, type Table } from '../table.ts'
import { Attested } from './attested.ts'
import { Authorization } from './authorized.ts'
import { Doubt } from './doubts.ts'
import { failingField } from './failing-row.ts'
import { Failures, failuresField } from './failures.ts'
import { ignoredField, monthEndsField, seedsField } from './period-rows.ts'
import { Reconciliation, type ReconciliationRow } from './reconciliation.ts'
import { addReservation } from './reservations.ts'
import { Counter, Gap, Reservation, Sequence } from './sequence.ts'
import type { Sequences } from './sequences.ts'
import type { BlockRow } from './settlements.ts'
import { checkSpec } from './spec.ts'
import { Suspect } from './suspects.ts'

/** The fields that the stored row of a sequence has in addition to its definition (`spec`). */
const settings = rowOf({
  jumpMax: optional(count),
  mustFile: optional(flag),
  isChained: optional(flag),
  pastPrefixes: optional(list(text)),
  formerPrefixes: optional(list(text)),
  testDatabase: optional(count),
  ignored: optional(ignoredField),
})
type SequenceRow = SequenceSpec & TypeOf<typeof settings>

const sequenceShape: Shape<SequenceRow> = (key, value) => {
  const spec = settings(key, value) as SequenceRow
  const bad = checkSpec(spec)
  if (bad === undefined) return spec
  const { field, value: found, expected } = bad.detail
  return throwInvalidRow(key, String(field), found, String(expected))
}

export const sequenceTable: Table<'q', SequenceRow> = {
  shape: sequenceShape,
  rows: ({ sequences }) => sequences.table.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const sequence = new Sequence(key, value)
      sequence.stored = true
      sequence.jumpMax = value.jumpMax
      sequence.mustFile = value.mustFile
      sequence.isChained = value.isChained ?? false
      sequence.pastPrefixes = value.pastPrefixes ?? []
      sequence.formerPrefixes = value.formerPrefixes ?? []
      sequence.ignored = value.ignored
      sequence.testDatabase = value.testDatabase
      if (value.testDatabase !== undefined) sequences.testCopies.add(value.testDatabase, namespaceOf(key))
      sequences.table.set(key, sequence)
    }
  },
}

const counterShape = rowOf({
  last: text,
  heldFrom: optional(count),
  jumpedFrom: optional(text),
  hash: optional(text),
  first: optional(text),
  freeChangedMs: optional(ms),
  jumpGapsFrom: optional(count),
  failing: optional(failingField),
  failures: optional(failuresField),
  isStartSuspect: optional(flag),
  isUnseeded: optional(flag),
  seeds: optional(seedsField),
  movedMs: optional(ms),
  monthEnds: optional(monthEndsField),
})
export type CounterRow = TypeOf<typeof counterShape>

export const counterTable: Table<'c', CounterRow> = {
  shape: counterShape,
  rows: ({ sequences }) => sequences.counters.values(),
  restore({ sequences, core }, rows) {
    for (const { key, value } of rows) {
      const [namespace = '', name = '', company, branch, period] = key.split('\0')
      const sequence = sequences.table.get(nameKey(namespace, name))
      assert(sequence !== undefined, `there is no sequence ${name}`)
      const { last, heldFrom = 0 } = value
      const counter = new Counter(core, sequence, `${company}\0${branch}\0${period}`, last)
      counter.stored = true
      counter.heldFrom = heldFrom
      counter.jumpedFrom = value.jumpedFrom
      counter.hash = value.hash ?? ''
      counter.first = value.first
      counter.isStartSuspect = value.isStartSuspect ?? false
      counter.isUnseeded = value.isUnseeded ?? false
      counter.seeds = value.seeds
      counter.movedMs = value.movedMs
      counter.monthEnds = value.monthEnds
      counter.freeChangedMs = value.freeChangedMs
      counter.jumpGapsFrom = value.jumpGapsFrom
      counter.failures = value.failures && new Failures(counter, value.failures)
      counter.failing = value.failing
      if (counter.failing !== undefined) sequences.withFailing.add(counter)
      sequences.linkCounter(counter)
      sequences.heldCounters.update(counter)
    }
  },
}

/** The stored form of a list of number ranges: a flat list `[from, to, from, to, ...]`. */
const ranges: Field<readonly string[]> = {
  is: (value): value is readonly string[] => list(text).is(value) && value.length % 2 === 0,
  expected: 'a list of texts, two by two',
}
export type FreeRow = TypeOf<typeof ranges>

/** The stored blocks of free numbers (numbers that were given back). The row keys are `f/<counter>\0<id>`. */
export const freeTable: Table<'f', FreeRow> = {
  shape: rowIs(ranges),
  *rows({ sequences }) {
    for (const counter of sequences.counters.values()) yield* counter.free.blocks()
  },
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const [counter, id] = splitLast(key)
      counterOf(sequences, counter).free.restore(id, value)
      sequences.irregular.add(counterOf(sequences, counter))
    }
  },
}

export const gapTable: Table<'g', GapRecord> = {
  shape: rowOf({
    name: text,
    scope: record({ company: text, branch: text, period: text }),
    from: text,
    to: text,
    count,
    kind: oneOf('jump', 'declared', 'lost', 'expired', 'unauthorized'),
    reason: text,
    session: count,
    client: text,
    owner: text,
    wallMs: ms,
    wasConfirmed: optional(flag),
    recordedMs: optional(ms),
    filing: optional(
      record({
        state: oneOf('exported', 'filed', 'accepted', 'rejected', 'reopened', 'used'),
        protocol: text,
        code: text,
        client: text,
        owner: text,
        wallMs: ms,
      }),
    ),
  }),
  // Restore the gap records in the order of their ids, so that each one is simply appended. A counter may have too many
  // records to search for the position of each.
  order: ({ key }) => splitLast(key)[1],
  *rows({ sequences }) {
    for (const counter of sequences.counters.values()) yield* counter.gaps
  },
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const [counter, id] = splitLast(key)
      const gap = new Gap(counter, id, value)
      gap.stored = true
      sequences.gaps.add(counterOf(sequences, counter), gap)
    }
  },
}

const authorizationShape = rowOf({
  ranges: list(
    record({
      prefix: text,
      from: text,
      to: text,
      validFrom: text,
      validUntil: text,
      attachment: text,
      site: optional(text),
      cluster: optional(text),
    }),
  ),
  begun: optional(record({ value: text, wallMs: ms })),
})
type AuthorizationRow = TypeOf<typeof authorizationShape>

/** The stored authorized ranges of numbers, by the key of their counter. The counter may not exist yet. */
export const authorizationTable: Table<'R', AuthorizationRow> = {
  shape: authorizationShape,
  rows: ({ sequences }) => sequences.authorized.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const authorization = new Authorization(key, value)
      authorization.stored = true
      sequences.authorized.set(key, authorization)
    }
  },
}

const attestedShape = rowOf({
  order: count,
  name: text,
  by: text,
  wallMs: ms,
  namespace: optional(text),
  isRemoval: optional(flag),
})

/** The stored digests of audit reports. The digest is the row key. */
export const attestedTable: Table<'Q', TypeOf<typeof attestedShape>> = {
  shape: attestedShape,
  order: ({ value }) => value.order,
  rows: ({ sequences }) => sequences.attested.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const attested = new Attested(key, value)
      attested.stored = true
      sequences.attested.link(attested)
    }
  },
}

export const reconciliationTable: Table<'C', ReconciliationRow> = {
  shape: rowOf({
    order: count,
    documents: count,
    differences: count,
    span: optional(record({ from: text, to: text })),
    onDocuments: optional(list(record({ from: text, to: text }))),
    inFlight: count,
    client: text,
    wallMs: ms,
    position: text,
  }),
  order: ({ value }) => value.order,
  rows: ({ sequences }) => sequences.reconciliations.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const [namespace = '', name = ''] = key.split('\0')
      assert(sequences.table.has(nameKey(namespace, name)), `there is no sequence ${name}`)
      const reconciliation = new Reconciliation(key, value)
      reconciliation.stored = true
      sequences.reconciliations.set(key, reconciliation)
    }
  },
}

const binding = optional(record({ database: count, reservedMs: ms }))

const reservationShape = rowOf({
  counter: text,
  value: text,
  session: count,
  owner: text,
  deadlineMs: ms,
  prefix: optional(text),
  binding,
  failures: optional(count),
  isInUse: optional(flag),
  doubts: optional(flag),
})
export type ReservationRow = TypeOf<typeof reservationShape>

export const reservationTable: Table<'r', ReservationRow> = {
  shape: reservationShape,
  *rows({ sequences }) {
    for (const counter of sequences.counters.values()) yield* counter.reserved.values()
  },
  restore({ sequences }, rows, { ownerOf, link }) {
    for (const { key, value } of rows) {
      const order = Number(key)
      const counter = counterOf(sequences, value.counter)
      const owner = ownerOf(value.session, value.owner)
      const reservation = new Reservation(owner, order, counter, value.value, value.deadlineMs)
      reservation.stored = true
      reservation.prefix = value.prefix
      reservation.binding = value.binding
      reservation.failures = value.failures
      reservation.isInUse = value.isInUse ?? false
      reservation.doubts = value.doubts === true
      link(order, () => addReservation(sequences, reservation))
    }
  },
}

const doubtShape = numbered(
  rowOf({
    counter: text,
    value: text,
    id: count,
    session: count,
    client: text,
    owner: text,
    document: text,
    sinceMs: ms,
    isRestored: flag,
    prefix: optional(text),
    binding,
    isSetAside: optional(flag),
    failures: optional(count),
  }),
)
export type DoubtRow = TypeOf<typeof doubtShape>

export const doubtTable: Table<'D', DoubtRow> = {
  shape: doubtShape,
  rows: ({ sequences }) => sequences.doubts.all(),
  restore({ sequences }, rows) {
    for (const { value } of rows) {
      const doubt = new Doubt(counterOf(sequences, value.counter), value, value.id)
      doubt.stored = true
      sequences.doubts.link(doubt)
    }
  },
}

const suspectShape = rowOf({ failures: count })

export const suspectTable: Table<'T', TypeOf<typeof suspectShape>> = {
  shape: suspectShape,
  rows: ({ sequences }) => sequences.suspects.all(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) {
      const at = key.lastIndexOf('\0')
      const suspect = new Suspect(
        counterOf(sequences, key.slice(0, at)).key,
        key.slice(at + 1),
        value.failures,
      )
      suspect.stored = true
      sequences.suspects.link(suspect)
    }
  },
}

const settlements = list(tuple(count, text, text, flag, count, text, text, ms, text, optional(count)))
export type SettlementRow = BlockRow

export const settlementTable: Table<'z', SettlementRow> = {
  shape: rowIs(settlements),
  order: byKey,
  rows: ({ sequences }) => sequences.settlements.blocks(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) sequences.settlements.restore(Number(key), value)
  },
}

function counterOf(sequences: Sequences, key: string): Counter {
  const counter = sequences.counters.get(key)
  assert(counter !== undefined, `there is no counter ${JSON.stringify(key)}`)
  return counter
}

function splitLast(key: string): [string, number] {
  const at = key.lastIndexOf('\0')
  return [key.slice(0, at), Number(key.slice(at + 1))]
}
