import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { hasOldAnswers, takeOldAnswers } from '../session/kept-answers.ts'

export const memoryMeasured: Duty<'memory.measured'> = ({ core }, { heapBytes }) => {
  core.namespaces.measure(heapBytes)
  return DONE
}

export const memoryLimited: Duty<'memory.limited'> = ({ core }, { limits }) => {
  core.namespaces.limits = limits.map(({ kind, bytes, roomBytes, namespace }) => ({
    kind,
    bytes,
    roomBytes,
    ...(namespace !== undefined && { namespace }),
  }))
  return DONE
}

export const answersExpire: Duty<'answers.expire'> = ({ core, sessions }, { max }) => {
  const due = [...sessions.table.values()].filter((session) => hasOldAnswers(session, core.timeMs))
  let count = 0
  for (const session of due.sort((a, b) => a.id - b.id)) {
    if (count >= max) break
    const old = takeOldAnswers(session, core.timeMs)
    for (const { id } of old) sessions.forget(session, id)
    count += old.length
  }
  return DONE
}
