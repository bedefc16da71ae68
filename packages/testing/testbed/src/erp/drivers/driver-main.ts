// The test driver in TypeScript: see protocol.ts. Its argument is its way to draw numbers.
import { createInterface } from 'node:readline'
import { setTimeout as delay } from 'node:timers/promises'
import { TrancaError } from '@tranca/client'
import type { Act, DriverAnswer, Step } from './protocol.ts'
import { type Drawn, type Erp, type Tools, type Way, ways } from './ways.ts'

/** A deadlock or a serialization failure, after which an application repeats its transaction. */
const CONFLICTS = ['40001', '40P01', 'ER_LOCK_DEADLOCK']

function failure(error: Error & { code?: string }): DriverAnswer {
  const other = CONFLICTS.includes(error.code ?? '') ? 'conflict' : 'driver'
  return { error: error instanceof TrancaError ? error.code : other, message: error.message }
}

async function play(erp: Erp, act: Act): Promise<DriverAnswer> {
  const drawn: Drawn[] = []
  let rows = ''
  let hasHiddenConflict = false as boolean
  let late: (() => Promise<void>) | undefined
  const run = async (steps: readonly Step[], tools: Tools): Promise<void> => {
    for (const step of steps) await runStep(step, tools)
  }
  const runStep = async (step: Step, tools: Tools): Promise<unknown> => {
    switch (step[0]) {
      case 'draw':
        return drawn.push(await tools.draw())
      case 'many': {
        const many = await tools.many!(step[1])
        rows = many.map(({ text }) => `('${text}', ${act.id})`).join()
        return drawn.push(...many)
      }
      case 'fail':
        throw new TrancaError('failed', 'the user gives up')
      case 'sql': {
        const { text = '', isEmergency = false } = drawn.at(-1) ?? {}
        return tools.query(
          step[1]
            .replace('{number}', text)
            .replace('{rows}', rows)
            .replace('{emergency}', String(isEmergency)),
        )
      }
      case 'lock':
        return tools.lock!(step[1])
      case 'sleep':
        return delay(step[1])
      case 'try':
        return run(step[1], tools).catch((error: Error) => {
          if (failure(error).error === 'conflict') hasHiddenConflict = true
        })
      case 'savepoint':
        await tools.query('SAVEPOINT own')
        return run(step[1], tools).catch(async (error: unknown) => {
          // A deadlock on MariaDB takes the savepoint with it, and its error says more.
          await tools.query('ROLLBACK TO SAVEPOINT own').catch((second: unknown) => {
            if (failure(error as Error).error !== 'conflict') throw second
          })
          throw error
        })
      case 'nested':
        return erp.play({ ...act, form: 'transaction' }, (inner) => run(step[1], inner))
      case 'batch':
        return run(step[1], tools)
      case 'beside': {
        const task = run(step[1], tools)
        task.catch(() => undefined)
        late = () => task
        return undefined
      }
      case 'late':
        late = () => run(step[1], tools)
        return undefined
    }
  }
  const [settled, beganMs] = [[] as string[], performance.now()]
  const end = await erp.play(act, (tools) => run(act.steps, tools), settled).then(() => ({}), failure)
  const ms = performance.now() - beganMs
  const lateError = await late?.().catch((error: Error) => failure(error).error)
  const numbers = drawn.map(({ text }) => text)
  return {
    id: act.id,
    ...end,
    numbers,
    settled,
    ms,
    isLost: erp.isLost(),
    ...(lateError && { late: lateError }),
    ...(hasHiddenConflict && { hasHiddenConflict }),
  }
}

const say = (answer: DriverAnswer): void => console.log(JSON.stringify(answer))
const erp = await ways[process.argv[2] as Way]().catch((error: Error) => say(failure(error)))
if (erp !== undefined) {
  say({})
  const running = new Set<Promise<unknown>>()
  for await (const line of createInterface(process.stdin)) {
    const act: Promise<unknown> = play(erp, JSON.parse(line) as Act)
      .then(say)
      .finally(() => running.delete(act))
    running.add(act)
  }
  await Promise.all(running)
  await erp.close()
}
process.exit(0)
