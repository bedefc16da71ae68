import { count, flag, ms, oneOf, optional, rowOf, type Shape, text } from '../row-shape.ts'
import { byKey, type Table } from '../table.ts'
import { Job, type JobRow, type Work, type WorkOf } from './jobs.ts'

const ofDatabase = rowOf({ namespace: text, after: text, database: count })

const shapes: { readonly [K in Work['kind']]: Shape<Omit<WorkOf<K>, 'kind'>> } = {
  endSession: rowOf({ session: count, delayMs: ms, reason: text }),
  endSessions: rowOf({ upTo: count }),
  releaseNumbers: rowOf({ session: count, owner: text, upTo: count, isGone: optional(flag) }),
  upgrade: rowOf({ after: text }),
  gapReasons: rowOf({ after: text }),
  hold: rowOf({ namespace: text, after: text, marked: text, index: count, by: text }),
  accept: rowOf({ prefix: text, after: text, index: count }),
  copy: rowOf({ namespace: text, after: text, from: text, database: count }),
  expire: ofDatabase,
  recount: ofDatabase,
}

const anyJob = rowOf({ kind: oneOf(...(Object.keys(shapes) as Work['kind'][])), dueMs: ms })

export const jobTable: Table<'Y', JobRow> = {
  shape: (key, value) => shapes[anyJob(key, value).kind](key, value) as JobRow,
  order: byKey,
  rows: ({ core }) => core.jobs.queue,
  restore({ core }, rows) {
    for (const { key, value } of rows) {
      const job = new Job(Number(key), value)
      job.stored = true
      core.jobs.queue.push(job)
    }
  },
}
