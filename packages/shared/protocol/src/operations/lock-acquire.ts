import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, readField, readOptional } from '../schema/containers.ts'
import { boolean, count, integer, name } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { lockRequests, owner, token, waitMs } from './shapes.ts'

const wait = byDefault(waitMs, 0)
const priority = byDefault(
  integer(-limits.priorityMax, limits.priorityMax),
  0,
  'The request with the lowest priority becomes the victim of a deadlock.',
)
const ofTask = optional(
  boolean,
  'True: the lock belongs to one task of the owner. In the search for deadlocks, its release waits only for requests that name it in `within`, and not for every request of the owner.',
)
const within = optional(
  list(token, { max: limits.withinMax }),
  'Tokens of the locks, taken with `ofTask`, that the asking task holds while it waits. An empty list says that it certainly holds none. Otherwise, a request without a time limit counts after 10 s as within all older locks of its owner that are not `scoped`.',
)
const scoped = optional(
  boolean,
  'With `ofTask`: the client follows the task that holds this lock, and names the lock in `within` of its requests. So no other request ever counts as within it. Without `ofTask`: the client names this re-entrant lock in `inside` of the requests of that task.',
)
const inside = optional(
  list(name, { max: limits.locksPerRequestMax }),
  'Names of all locks, of any owner, that the asking task holds while it waits. In the search for deadlocks, the request delays the release of a re-entrant lock whose grants are all `scoped` only if it names that lock. If the list is not empty, the request is checked once a second, and passes the queues if the requests ahead wait for its task.',
)
const unsure = optional(
  boolean,
  'True: the holder of a re-entrant lock that `inside` omits may be waiting for this request, as for a worker thread. After 10 s, or when a time limit ends, the request counts as inside all re-entrant locks of its owner.',
)
const counts = documented(
  list(count, { max: limits.locksPerRequestMax }),
  'How many times the owner holds each name now, in the order of `locks`.',
)

/** Acquires one or several locks atomically: all of them or none. */
export const lockAcquire = operation({
  code: 32,
  name: 'lock.acquire',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  waits: true,
  doc: 'Takes all locks or none. It holds none of them while it waits. Each name has a queue: first come, first served. A lock of one company or branch has the name `NAME@COMPANY/BRANCH`, for example `MATA410@01/0101`; clients in all languages use this form.',
  fields: { owner, locks: lockRequests, waitMs: wait, priority, ofTask, within, scoped, inside, unsure },
  result: { token, counts },
  example: { owner: 'u1', locks: [{ name: 'SA1000001' }], waitMs: 5_000 },
  exampleResult: { token: 42, counts: [1] },
  build: (reader) => {
    const request = {
      op: 'lock.acquire',
      owner: readField(reader, owner),
      locks: readField(reader, lockRequests),
      waitMs: readField(reader, wait),
      priority: readField(reader, priority),
    } as const
    const isOfTask = readOptional(reader, ofTask)
    const tokens = readOptional(reader, within)
    const isScoped = readOptional(reader, scoped)
    const names = readOptional(reader, inside)
    const isUnsure = readOptional(reader, unsure)
    if ((isOfTask ?? tokens ?? isScoped ?? names ?? isUnsure) === undefined) return request
    return {
      ...request,
      ...(isOfTask !== undefined && { ofTask: isOfTask }),
      ...(tokens && { within: tokens }),
      ...(isScoped !== undefined && { scoped: isScoped }),
      ...(names && { inside: names }),
      ...(isUnsure !== undefined && { unsure: isUnsure }),
    }
  },
  buildResult: (reader) => ({ token: readField(reader, token), counts: readField(reader, counts) }),
})
