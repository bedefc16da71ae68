import { createInterface } from 'node:readline'
import { setTimeout as after } from 'node:timers/promises'
import type { Act, Step } from '@tranca/testbed/erp/drivers/protocol'
import { Connection, type Engine } from './advpl/database.ts'
import { ApplicationServer } from './advpl/server.ts'
import type { Thread } from './advpl/thread.ts'
import { readProgram } from './advpl/tree.ts'
import { source } from './source.ts'

// The library as a test driver of the drills, in the interpreter of this folder. Each act is a thread with a connection.

const { env } = process
const roundMs = 2_000
const engine = env.ERP_ENGINE as Engine
const address = {
  host: env.ERP_HOST!,
  port: Number(env.ERP_PORT),
  user: env.ERP_USER!,
  password: env.ERP_PASSWORD!,
  database: env.ERP_DATABASE!,
}
const server = new ApplicationServer(
  // The names of the drills' sequences are no ALIAS.FIELD.
  readProgram(source.replace('cAlias + "." + cField', 'cAlias')),
  env.TRANCA_URL!,
  { namespace: env.TRANCA_NAMESPACE!, token: env.TRANCA_TOKEN ?? '' },
)
const say = (answer: object) => process.stdout.write(`${JSON.stringify(answer)}\n`)

/** The settler has one of the connections. */
let free = Number(env.ERP_POOL) - 1
const waiting: (() => void)[] = []

class Failure extends Error {
  readonly code: string

  constructor(code: string, message: string) {
    super(message)
    this.code = code
  }
}

function answerOf(error: unknown): { error: string; message: string } {
  // Like DBAccess, the connection gives only the text of an error.
  const other = String(error).includes('could not serialize access') ? 'conflict' : 'driver'
  return { error: error instanceof Failure ? error.code : other, message: String(error) }
}

async function failureOf(thread: Thread): Promise<Failure> {
  return new Failure(String(await thread.run('U_TrCode')), String(await thread.run('U_TrError')))
}

async function inThread(
  user: string,
  id: number,
  { sequence, at }: Partial<Act>,
  work: (thread: Thread) => Promise<void>,
): Promise<void> {
  const connection = await Connection.open(engine, { ...address, ...at })
  const functions = { ...connection.functions, tamsx3: () => [sequence?.width ?? 0, 0] }
  try {
    await work(server.thread(user, { id, company: sequence?.company ?? '', branch: '', functions }))
  } finally {
    server.threads.delete(id)
    await connection.close()
  }
}

/** What the steps of one act share. */
interface Work {
  readonly thread: Thread
  readonly name: string
  readonly numbers: string[]
  late?: readonly Step[]
}

async function play(work: Work, steps: readonly Step[]): Promise<void> {
  const { thread, name, numbers } = work
  for (const step of steps) {
    if (step[0] === 'draw') {
      const number = String(await thread.run('U_TrDraw', name, name))
      if (number === '') throw await failureOf(thread)
      numbers.push(number)
    } else if (step[0] === 'sql') {
      const sql = step[1].replace('{number}', numbers.at(-1) ?? '').replace('{emergency}', 'false')
      if ((await thread.run('TCSqlExec', sql)) !== 0) throw new Error(String(await thread.run('TCSqlError')))
    } else if (step[0] === 'sleep') await after(step[1])
    else if (step[0] === 'fail') throw new Failure('failed', 'the user gives up')
    else if (step[0] === 'try') await play(work, step[1]).catch(() => undefined)
    else if (step[0] === 'nested') await transaction(work, step[1])
    else if (step[0] === 'batch') await play(work, step[1])
    else if (step[0] === 'late') work.late = step[1]
    else throw new Error(`AdvPL has no step ${step[0]}`)
  }
}

/** As the README shows it. */
async function transaction(work: Work, steps: readonly Step[]): Promise<void> {
  const { thread } = work
  await thread.run('BeginTran')
  let failure: unknown
  try {
    await play(work, steps)
    if ((await thread.run('U_TrVerify')) === false) throw await failureOf(thread)
  } catch (error) {
    failure = error
    await thread.run('DisarmTransaction')
  }
  if ((await thread.run('EndTran')) === -19) failure ??= new Error(String(await thread.run('TCSqlError')))
  await thread.run('U_TrSettle', failure === undefined)
  if (failure !== undefined) throw failure
}

async function perform(act: Act): Promise<void> {
  if (--free < 0) await new Promise<void>((resolve) => waiting.push(resolve))
  const { id, form, sequence, steps } = act
  const answer = { id, numbers: [] }
  const note = (error: unknown): void => void Object.assign(answer, answerOf(error))
  await inThread(`u${id}`, id + 2, act, async (thread) => {
    const work: Work = { thread, name: sequence.name, numbers: answer.numbers }
    await (form === 'autocommit' ? play : transaction)(work, steps).catch(note)
    await play(work, work.late ?? []).catch((error) => Object.assign(answer, { late: answerOf(error).error }))
  }).catch(note)
  say(answer)
  free++
  waiting.shift()?.()
}

/** One round of the settler and the keeper. */
function round(): Promise<void> {
  return inThread('job', 1, {}, async (thread) => {
    await thread.run('U_TrKeep')
    if ((await thread.run('U_TrSettleDoubts')) === false) throw await failureOf(thread)
  })
}

try {
  await round()
} catch (error) {
  say(answerOf(error))
  process.exit()
}
say({})
void (async () => {
  for (;;) await after(roundMs).then(round).catch(console.error)
})()
const acts = []
for await (const line of createInterface({ input: process.stdin })) acts.push(perform(JSON.parse(line)))
await Promise.all(acts)
process.exit()
