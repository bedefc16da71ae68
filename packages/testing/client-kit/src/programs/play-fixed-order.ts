import { describeOutcome } from '../driver.ts'
import { type Entered, excludes, isInAssumedCycle } from './assumed-cycle.ts'
import { type Block, type FixedOrderProgram, lockNames } from './fixed-order.ts'
import { ProgramFailure, type ProgramStage } from './play.ts'
import { clientOf, type OwnerName } from './program.ts'

const clients = [...new Set(Object.values(clientOf))]
const checkEveryMs = 500

/**
 * Runs a generated test program that takes its locks in one fixed order. The program must end, and no call may fail
 * with `deadlock`, except as `assumed-cycle.ts` allows. Does nothing if the client under test does not list
 * `fixedOrder` among its features.
 *
 * @throws ProgramFailure
 */
export function playFixedOrder(program: FixedOrderProgram, stage: ProgramStage): Promise<void> {
  return new FixedOrderPlayer(stage).play(program)
}

class FixedOrderPlayer {
  readonly #stage: ProgramStage
  readonly #lines: string[] = []
  readonly #entered: Entered[] = []
  readonly #waiting = new Set<Entered>()
  readonly #holding = new Set<Entered>()
  #canFork = false
  #handles = 0
  #lastAnswerMs: number
  #complaint: string | undefined

  constructor(stage: ProgramStage) {
    this.#stage = stage
    this.#lastAnswerMs = stage.nowMs()
  }

  async play(program: FixedOrderProgram): Promise<void> {
    const stage = this.#stage
    let hasEnded = false
    const ended = this.#run(program).then(() => {
      hasEnded = true
    })
    while (!hasEnded && this.#complaint === undefined) {
      await Promise.race([ended, stage.pause(checkEveryMs)])
      this.#complaint ??= stage.complaint()
      if (stage.nowMs() - this.#lastAnswerMs > stage.patienceMs)
        this.#complaint ??= `the program hangs: ${[...this.#waiting].map(({ text }) => text).join('; ')}`
    }
    if (this.#complaint === undefined) return
    const failure = new ProgramFailure([...this.#lines, `WRONG: ${this.#complaint}`].join('\n'))
    // Close the clients, but limit the wait, because a client that has failed may never answer.
    await Promise.race([this.#closeClients(), stage.pause(checkEveryMs)])
    throw failure
  }

  async #run({ tasks, failoverMs }: FixedOrderProgram): Promise<void> {
    const stage = this.#stage
    const features = await stage.ask('begin', {})
    if (features.kind !== 'ok' || features.value.fixedOrder !== true) return
    this.#canFork = features.value.forks === true
    await Promise.all(clients.map((client) => this.#ask('open', { client, emergency: false })))
    const running = tasks.map(async ({ owner, startMs, block }, at) => {
      await stage.pause(startMs)
      await this.#enter(block, owner, `${owner}/${at}`, undefined)
    })
    if (failoverMs !== undefined) {
      await stage.pause(failoverMs)
      this.#lines.push('the leader fails')
      await stage.failover()
    }
    await Promise.all(running)
    await this.#closeClients()
  }

  async #enter(block: Block, owner: OwnerName, task: string, outer: Entered | undefined): Promise<void> {
    if (this.#complaint !== undefined) return
    const { call, mode } = block
    const allowed = outer?.allowed ?? lockNames
    const names = block.picks.flatMap((pick) => allowed[pick % allowed.length] ?? [])
    const asked = [...names, ...(block.reenters && outer && canReenter(block, outer) ? outer.names : [])]
    const entered: Entered = {
      call,
      mode,
      owner,
      names,
      outer,
      askedMs: this.#stage.nowMs(),
      text: `${task}: ${mode} [${asked.join(', ')}] (${call})`,
      allowed: allowed.filter((later) => names.every((name) => name < later)),
    }
    if (!(await this.#take(entered, task, asked))) return
    await this.#stage.pause(block.workMs)
    if (block.isParallel && this.#canFork) {
      const children = block.inner.map((inner) => ({ inner, child: `${task}.${++this.#handles}` }))
      for (const { child } of children) await this.#ask('fork', { task, child })
      await Promise.all(children.map(({ inner, child }) => this.#enter(inner, owner, child, entered)))
    } else {
      for (const inner of block.inner) await this.#enter(inner, owner, task, entered)
    }
    this.#holding.delete(entered)
    entered.leftMs = this.#stage.nowMs()
    this.#lines.push(`${entered.text} is left`)
    await this.#ask('leave', { task, throws: false })
  }

  /** Requests the locks of one `withLock` call of the test program, and returns true if they were granted. */
  async #take(entered: Entered, task: string, names: readonly string[]): Promise<boolean> {
    const { call, mode, owner, text } = entered
    const caller = call === 'connector' ? { user: owner } : { owner, reentrant: call === 'reentrant' }
    const take = { kind: 'lock', block: true, bundle: false, waitMs: -1, handle: ++this.#handles }
    const fields = { ...take, ...caller, client: clientOf[owner], task, names, mode }
    // All tasks of an owner hold its re-entrant locks together. So if one task holds a lock in shared mode, another
    // task's exclusive request for it counts as an upgrade, which is refused at once. The test allows those errors.
    const refusals = call === 'reentrant' && mode === 'exclusive' ? ['upgrade', 'held'] : []
    const isAllowed = (code: string) =>
      code === 'deadlock'
        ? isInAssumedCycle(entered, this.#entered, this.#stage.nowMs())
        : refusals.includes(code)
    this.#lines.push(`${text} is asked for`)
    this.#entered.push(entered)
    this.#waiting.add(entered)
    const isGranted = await this.#ask('take', fields, text, isAllowed)
    entered.answeredMs = this.#stage.nowMs()
    entered.isRefused = !isGranted
    this.#waiting.delete(entered)
    this.#lines.push(`${text} is ${isGranted ? 'granted' : 'refused'}`)
    if (!isGranted) return false
    const rival = [...this.#holding].find((other) => excludes(other, entered))
    if (rival !== undefined) this.#complaint ??= `${text} is granted, although this is held: ${rival.text}`
    this.#holding.add(entered)
    return true
  }

  /**
   * Sends a request to the driver (the program that operates the client under test), and returns true if it succeeds.
   * An error code that `isAllowed` rejects fails the test.
   */
  async #ask(op: string, fields: object, text = op, isAllowed = (_code: string) => false): Promise<boolean> {
    const outcome = await this.#stage.ask(op, fields)
    this.#lastAnswerMs = this.#stage.nowMs()
    if (outcome.kind === 'ok') return true
    const code = outcome.kind === 'failed' ? outcome.reason : describeOutcome(outcome)
    if (!isAllowed(code)) this.#complaint ??= `${text} fails with ${code}`
    return false
  }

  #closeClients(): Promise<unknown> {
    return Promise.all(clients.map((client) => this.#ask('close', { client })))
  }
}

function canReenter({ call, mode }: Block, outer: Entered): boolean {
  return call === outer.call && call !== 'alone' && (mode === 'shared' || outer.mode === 'exclusive')
}
