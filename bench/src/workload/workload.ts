import { rankOf } from '@tranca/observe'
import { readSettings } from '@tranca/tool/settings'
import { z } from 'zod'
import { limits } from '../limits.ts'
import { licensesPlan } from './license-plan.ts'
import { taskPlan } from './task-plan.ts'
import { different, milliseconds, named, percent, range, text, weights, whole } from './values.ts'

/** The content of a workload file. `bench/demonstration.md` explains each field. */
export type Workload = z.output<typeof fields>
export type ServerPlan = z.output<typeof server>

/** One application server: one connection, many users. */
const server = z.strictObject({ name: text, company: text, branch: text, users: whole(1, limits.usersMax) })

const sequence = z
  .strictObject({
    kind: z.enum(['gapless', 'fast']),
    digits: z.enum(['decimal', 'soma1']),
    width: whole(1, limits.widthMax),
    prefix: z.string(),
    start: text,
    reservationTtlMs: milliseconds,
    /** The largest value in use when the counter is made. */
    seed: text.optional(),
    /** The users who share a counter: all of them, those of a company, or those of a branch. */
    scope: z.enum(['all', 'company', 'branch']),
  })
  .transform(({ seed, scope, ...given }, context) => {
    const spec = { ...given, reset: 'never', utcOffsetMinutes: -180, warnBelow: 0 } as const
    for (const [field, value] of Object.entries({ start: spec.start, seed })) {
      try {
        if (value !== undefined) rankOf(value, spec)
      } catch {
        refuse(context, [field], `a ${spec.digits} value of ${spec.width} characters`)
      }
    }
    return { spec, seed, scope }
  })

const phase = z.strictObject({
  name: text,
  tasksPerUser: whole(1, limits.tasksPerUserMax),
  thinkMs: range(),
  mix: weights,
})

/** A process is killed when the share `at` of all tasks is done, and starts again later. */
const kill = z.strictObject({ at: z.number().gt(0).lt(1), restartAfterMs: milliseconds })

const fields = z.strictObject({
  name: text,
  description: text.optional(),
  seed: z.int().min(0),
  namespace: text,
  session: z.strictObject({
    ttlMs: whole(2_000, 600_000),
    lockDelayMs: whole(0, 60_000),
    codesMax: whole(1, 100_000),
  }),
  servers: z.array(server).min(1).max(limits.serversMax).superRefine(different('name')),
  sequences: named(sequence),
  login: z.strictObject({
    /** The users log in at different moments within this time. */
    spreadMs: milliseconds,
    /** The name of the lock that each user holds until it leaves. */
    lock: z.string().includes('{user}', 'expected a name with {user} in it'),
    /** Percentage of users who share a name. Only one user of a name may be logged in. */
    sharedPercent: percent,
  }),
  /** Without licenses, the cluster needs no license key. */
  licenses: licensesPlan.optional(),
  tasks: named(taskPlan),
  phases: z.array(phase).min(1).max(100),
  crashes: z.array(kill.extend({ server: text })).max(limits.serversMax),
  failover: kill.optional(),
})

export const workloadSchema = fields.superRefine(checkReferences, {
  when: ({ issues }) => issues.length === 0,
})

/** @throws FileError that names the line, the field, its value and what was expected */
export function loadWorkload(file: string): Workload {
  return readSettings(file, workloadSchema)
}

/** How many tasks a whole run has, log-ins not counted. */
export function tasksOf(workload: Workload): number {
  const users = workload.servers.reduce((sum, server) => sum + server.users, 0)
  return users * workload.phases.reduce((sum, phase) => sum + phase.tasksPerUser, 0)
}

/** Checks the values that depend on other fields. Each field must be valid by itself. */
function checkReferences(workload: Workload, context: z.RefinementCtx): void {
  const { servers, sequences, licenses, tasks, phases, crashes } = workload
  const expect = (isMet: boolean, path: PropertyKey[], expected: string): void => {
    if (!isMet) refuse(context, path, expected)
  }
  for (const [at, { name }] of servers.entries())
    expect(
      name !== licenses?.dbaccess?.name,
      ['servers', at, 'name'],
      "another name than the DBAccess master's",
    )
  for (const [at, { server }] of crashes.entries())
    expect(
      servers.some(({ name }) => name === server),
      ['crashes', at, 'server'],
      'the name of a server',
    )
  for (const [at, { mix }] of phases.entries())
    for (const task of mix.keys())
      expect(
        tasks.has(task),
        ['phases', at, 'mix', task],
        `only names of tasks: ${[...tasks.keys()].join(', ')}`,
      )
  for (const [name, task] of tasks) {
    const at = (...field: PropertyKey[]) => ['tasks', name, ...field]
    if (task.kind === 'code') expect(task.hot <= task.codes, at('hot'), `at most the ${task.codes} codes`)
    if (task.kind === 'lock')
      expect(task.count.max <= task.names.length, at('count', 1), `at most the ${task.names.length} names`)
    if (task.kind === 'request')
      expect(licenses !== undefined, at('kind'), 'another kind: the workload has no licenses')
    if (!('sequence' in task)) continue
    const kind = task.kind === 'fast' ? 'fast' : 'gapless'
    expect(sequences.get(task.sequence)?.spec.kind === kind, at('sequence'), `the name of a ${kind} sequence`)
  }
}

function refuse(context: z.RefinementCtx, path: PropertyKey[], expected: string): void {
  context.addIssue({ code: 'custom', path, message: `expected ${expected}` })
}
