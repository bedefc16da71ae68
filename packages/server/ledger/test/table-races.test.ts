// Needs: time
// Programs post and check in a seeded order, one statement at a time, while their database has ordinary days and losses.

import type { ResultOf } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { type Client, GAPLESS, granted, SCOPE, World } from './kit.ts'
import type { Drawn, Table } from './table-kit.ts'

type Answer = ResultOf<'sequence.checkTable'>

interface Server {
  readonly timeline: string
  rows: Table
  id: number
}

interface Program {
  readonly client: Client
  readonly database: number
  readonly tasks: Generator<void>[]
  server: Server
}

const firstSeed = testSeed()
const seeds = Number(process.env.TRANCA_SEEDS ?? 6)

function play(seed: number): string[] {
  const random = new Random(seed)
  const world = new World()
  const admin = world.open('admin')
  admin.do({ op: 'sequence.define', name: 'nf', spec: GAPLESS } as never)
  const [faults, days, committed]: [string[], string[], string[]] = [[], [], []]
  let server: Server = { timeline: 'first', rows: new Set(), id: 1 }
  let programs: Program[] = []
  let isPosting = true

  function* check(program: Program, fields: object): Generator<void> {
    const ask = (more: object) =>
      granted(
        program.client.do({ op: 'sequence.checkTable', database: program.database, ...fields, ...more }),
      ) as Answer
    const { server: connected } = program
    let answer = ask({})
    for (let inserted = ''; answer.task !== undefined;) {
      const { task } = answer
      const mark = `${task.counter} ${task.mark}`
      yield* wait(task.waitMs)
      if (inserted !== mark) connected.rows.add(mark)
      inserted = mark
      const counts: number[] = []
      for (const { counter, from, to } of task.spans) {
        if (random.chance(0.2)) yield
        if (!connected.rows.has(mark)) break
        counts.push(
          [...connected.rows].filter((row) => row >= `${counter} ${from}` && row <= `${counter} ${to}`)
            .length,
        )
      }
      yield
      answer = ask({ task, counts, timeline: connected.timeline })
    }
    const { prune, verdict } = answer
    if (verdict === 'copy') faults.push('a program is refused')
    yield
    for (const row of connected.rows)
      if (prune && row.startsWith(prune.counter) && row < `${prune.counter} ${prune.mark}`)
        connected.rows.delete(row)
  }

  function* wait(ms: number): Generator<void> {
    const endMs = world.wallMs + ms
    do yield
    while (world.wallMs < endMs)
  }

  function* post(program: Program): Generator<void> {
    const { client, database } = program
    for (; ; yield* wait(random.pick([500, 4_000]))) {
      if (!isPosting) continue
      const { value, id, row } = granted(client.reserve('u', 'nf', { database })) as unknown as Drawn
      program.server.rows.add(`${row!.counter} ${value}`)
      committed.push(value)
      yield
      client.do({ op: 'sequence.confirm', owner: 'u', name: 'nf', scope: SCOPE, value, id } as never)
    }
  }

  function* live(program: Program, posts: boolean): Generator<void> {
    const details = random.chance(0.5) ? { catalog: 'erp' } : {}
    const asked = {
      op: 'sequence.inDoubt',
      namespace: 'erp',
      prefix: '',
      limit: 1,
      database: program.database,
    } as const
    yield* check(program, { ...details, start: 'samePlace' })
    if (posts) program.tasks.push(post(program))
    for (; ; yield* wait(2_000)) if (granted(world.query(asked)).checkDue) yield* check(program, details)
  }

  const start = (posts = true): Program => {
    const program: Program = { client: world.open('erp'), database: server.id, server, tasks: [] }
    program.tasks.push(live(program, posts))
    programs.push(program)
    return program
  }
  const stop = (program: Program): void => {
    programs = programs.filter((one) => one !== program)
    program.client.do({ op: 'session.close' } as never)
  }
  const views = () => world.ledger.numbers.troubledDatabases(world.wallMs)
  const run = (ms: number, isOrdinary = true): void => {
    for (const endMs = world.wallMs + ms; world.wallMs < endMs; world.pass(random.pick([1, 7, 150]))) {
      for (const task of programs.flatMap(({ tasks }) => tasks)) if (random.chance(0.7)) task.next()
      const bad = views().find(
        ({ missing, other, aheadMs }) => missing.length > 0 || other?.numbers.length || aheadMs,
      )
      if (isOrdinary && bad) faults.push(JSON.stringify(bad))
    }
  }
  const move = (rows: Table, staying?: Program): void => {
    server = { ...server, timeline: `server ${days.length}`, rows }
    for (const program of programs) if (program !== staying) program.server = server
  }
  const lose = (goBack: (rows: Table) => void): void => {
    const [backup, before] = [new Set(server.rows), committed.length]
    run(random.pick([500, 8_000]))
    const lost = committed.slice(before)
    goBack(backup)
    run(20_000, false)
    const ranges = views().flatMap(({ missing }) => missing)
    const named = committed.filter((value) => ranges.some(({ from, to }) => from <= value && value <= to))
    if (`${named}` !== `${lost}`) faults.push(`lost ${lost}, named ${named}: ${JSON.stringify(views())}`)
    for (const { from, to } of ranges)
      granted(
        admin.do({
          op: 'sequence.declareLost',
          owner: 'u',
          name: 'nf',
          scope: SCOPE,
          from,
          to,
          reason: 'lost by the database',
        }),
      )
  }
  const events: Record<string, () => void> = {
    deploy: () => {
      start()
      stop(programs[0]!)
    },
    migration: () => {
      Object.assign(server, { rows: new Set(), id: server.id + 1 })
      run(random.pick([0, 3_000]))
      events.deploy!()
    },
    cleanUp: () => {
      server.rows = new Set([...server.rows].filter((row) => row.startsWith('#')))
    },
    switchover: () => move(new Set(server.rows)),
    move: () => {
      const worker = start(false)
      run(3_000)
      move(new Set(server.rows), worker)
      run(8_000)
      events.deploy!()
      isPosting = false
      run(8_000)
      isPosting = true
      stop(worker)
    },
    failover: () => lose(move),
    restore: () => lose((rows) => Object.assign(server, { rows })),
  }

  for (let count = 0; count < 3; count++) start()
  for (run(10_000); days.length < 8 && faults.length === 0; run(20_000)) {
    days.push(random.pick(Object.keys(events)))
    events[days.at(-1)!]!()
    world.failOver()
  }
  return faults.slice(0, 1).map((fault) => `${days.join(' ')}: ${fault}`)
}

for (let seed = firstSeed; seed < firstSeed + seeds; seed++)
  t.strictSame(play(seed), [], `TRANCA_SEED=${seed}`)
