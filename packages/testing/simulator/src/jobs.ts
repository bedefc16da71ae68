import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { cpuSecondsOf, isRunnable } from '@tranca/tool'
import type { RunVerdict } from './run.ts'

const main = fileURLToPath(new URL('main.js', import.meta.url))
/** Time between two lines of progress. */
const progressMs = 15_000

/**
 * Runs seeds in child processes, each for itself, and says which failed. A child that hangs or dies is
 * replaced, and its seed has failed.
 *
 * @returns the exit code: 0 if all passed
 */
export async function runInJobs(options: {
  from: number
  to: number
  jobs: number
  hungMs: number
}): Promise<number> {
  const { from, to, hungMs } = options
  const beginMs = performance.now()
  let next = from
  let passed = 0
  const failed: number[] = []
  let undecided = 0
  const rate = () => Math.round(((passed + failed.length) * 60_000) / (performance.now() - beginMs))
  const note = (seed: number, { failure, isUndecided }: Fate) => {
    if (isUndecided) undecided++
    if (failure === undefined) passed++
    else {
      failed.push(seed)
      process.stdout.write(`seed ${seed} FAILED: ${failure.split('\n').slice(0, 3).join(' | ')}\n`)
    }
  }
  const progress = setInterval(() => {
    process.stdout.write(`... ${passed + failed.length} of ${to - from + 1} seeds, ${rate()} a minute\n`)
  }, progressMs)
  const job = async (): Promise<void> => {
    let child: ChildProcess | undefined
    while (next <= to) {
      const seed = next++
      child ??= fork(main, ['--worker'])
      const fate = await ask(child, seed, hungMs)
      note(seed, fate)
      if (fate.isOver) child = undefined
    }
    child?.disconnect()
  }
  await Promise.all(Array.from({ length: Math.max(1, options.jobs) }, job))
  clearInterval(progress)
  const seconds = ((performance.now() - beginMs) / 1_000).toFixed(1)
  process.stdout.write(`${seconds} s, ${rate()} seeds a minute\n`)
  if (undecided > 0) process.stdout.write(`${undecided} with a history that is undecided\n`)
  process.stdout.write(`${passed} passed, ${failed.length} failed\n`)
  return failed.length === 0 ? 0 : 1
}

interface Fate {
  readonly failure: string | undefined
  /** What clients saw could not be judged in time. */
  readonly isUndecided: boolean
  /** The child is of no more use. */
  readonly isOver: boolean
}

function ask(child: ChildProcess, seed: number, hungMs: number): Promise<Fate> {
  return new Promise((resolve) => {
    const end = (failure: string | undefined, { isOver = false, isUndecided = false }) => {
      clearInterval(timer)
      child.removeAllListeners('message')
      child.removeAllListeners('exit')
      resolve({ failure, isOver, isUndecided })
    }
    const before = cpuSecondsOf(child.pid) ?? 0
    let last = before
    const timer = setInterval(() => {
      const now = cpuSecondsOf(child.pid) ?? Number.POSITIVE_INFINITY
      // On a busy machine, a run that is well waits for the processor. It is not hung.
      const isWaiting = now > last || isRunnable(child.pid)
      last = now
      if ((now - before) * 1_000 < hungMs && isWaiting) return
      child.kill('SIGKILL')
      end(`hung: no end within ${hungMs / 1_000} s of processor time`, { isOver: true })
    }, hungMs)
    child.on('message', (verdict: RunVerdict) => end(verdict.failure, { isUndecided: verdict.undecided > 0 }))
    child.on('exit', (code, signal) => end(`the process died: ${signal ?? code}`, { isOver: true }))
    child.send(seed)
  })
}
