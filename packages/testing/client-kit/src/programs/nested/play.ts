import type { ResultOf } from '@tranca/protocol'
import { describeOutcome } from '../../driver.ts'
import { lossCodes } from '../model.ts'
import { ProgramFailure, type ProgramStage } from '../play.ts'
import { clientOf, clients, type OwnerName } from '../program.ts'
import { Counters } from './counters.ts'
import { judgePasses } from './passes.ts'
import { type Block, lockNames, type NestedProgram, type Task } from './program.ts'
import { Work, withLenders } from './work.ts'

/** Where a block begins. */
interface Place {
  readonly owner: OwnerName
  readonly task: string
  /** The blocks of the task's context. */
  readonly around: readonly Work[]
  /** The block that waits for this one, if there is one. */
  readonly outer?: Outer
  /** Starts the next run of a chain of jobs, from the innermost block of this run. */
  readonly startNext?: ((from: Place) => Promise<void>) | undefined
}

interface Outer {
  readonly work: Work
  readonly task: string
  /** This block, and those that it has proof for and that certainly wait for it. */
  readonly lenders: readonly Work[]
  /** The names that a nested block may take. */
  readonly allowed: readonly string[]
}

const lookEveryMs = 500
/** A request is usually in its queue after this time. */
const arrivalMs = 5

/**
 * Runs a program of nested blocks. Does nothing if the driver does not answer `fixedOrder` and `forks`.
 *
 * @throws ProgramFailure
 */
export function playNested(program: NestedProgram, stage: ProgramStage): Promise<void> {
  return new NestedPlayer(program, stage).play()
}

class NestedPlayer {
  readonly #program: NestedProgram
  readonly #stage: ProgramStage
  readonly #lines: string[]
  readonly #works: Work[] = []
  readonly #counters = new Counters()
  /** The innermost block of each task that is inside one, and can take a request. */
  readonly #working = new Map<string, Place>()
  /** The tasks that run on workers of the driver's pool. */
  readonly #pooled = new Set<string>()
  /** Everything that must end before the program has ended. */
  readonly #running: Promise<void>[] = []
  readonly #beganMs: number
  #lastAnswerMs: number
  #moment = 0
  #tasks = 0
  #sameTaskProves = false
  #hasOutage = false
  #isLookPlanned = false
  #complaint: string | undefined

  constructor(program: NestedProgram, stage: ProgramStage) {
    this.#program = program
    this.#stage = stage
    this.#lines = [`${program.order} order, ${program.contexts} contexts`]
    this.#beganMs = stage.nowMs()
    this.#lastAnswerMs = this.#beganMs
  }

  async play(): Promise<void> {
    const stage = this.#stage
    let hasEnded = false
    const ended = this.#run().then(() => {
      hasEnded = true
    })
    while (!hasEnded && this.#complaint === undefined) {
      await Promise.race([ended, stage.pause(lookEveryMs)])
      this.#lookAtQueuesSoon()
      this.#judge(stage.complaint())
      if (stage.nowMs() - this.#lastAnswerMs > stage.patienceMs) this.#judge(this.#describeHang())
    }
    this.#judge(hasEnded ? judgePasses(this.#works) : undefined)
    if (this.#complaint === undefined) return
    const failure = new ProgramFailure([...this.#lines, `WRONG: ${this.#complaint}`].join('\n'))
    // A client that has failed may never answer.
    if (!hasEnded) await Promise.race([this.#closeClients(), stage.pause(lookEveryMs)])
    throw failure
  }

  async #run(): Promise<void> {
    const features = await this.#ask('begin', {})
    if (features?.fixedOrder !== true || features.forks !== true) return
    this.#sameTaskProves = features.sameTaskProves === true
    await Promise.all(clients.map((client) => this.#ask('open', { client, emergency: false })))
    const { tasks, groupMax } = this.#program
    const group = features.pool === true ? tasks.filter(({ stream }) => !stream).slice(0, groupMax) : []
    const others = tasks.filter((task) => !group.includes(task))
    this.#running.push(this.#disturb(), ...others.map((task) => this.#start(task)), this.#startGroup(group))
    // Jobs are added while this loop runs.
    for (const running of this.#running) await running
    await this.#closeClients()
  }

  async #disturb(): Promise<void> {
    const { fault } = this.#program
    if (fault === undefined) return
    await this.#stage.pause(fault.atMs)
    this.#hasOutage = fault.kind === 'outage'
    this.#note(this.#hasOutage ? 'the cluster is away for longer than the sessions live' : 'the leader fails')
    await this.#stage[fault.kind]()
  }

  async #start({ owner, startMs, stranger, block, stream }: Task): Promise<void> {
    const { count, everyMs, isChain } = stream ?? { count: 1, everyMs: 0, isChain: false }
    const chainOf = (left: number): Place['startNext'] => {
      if (!isChain || left === 0) return undefined
      return async (from) => {
        const place = { ...(await this.#fork(from, owner)), startNext: chainOf(left - 1) }
        this.#running.push(this.#stage.pause(everyMs).then(() => this.#enter(block, place)))
      }
    }
    for (let run = 0; run < (isChain ? 1 : count); run++) {
      await this.#stage.pause(run === 0 ? startMs : everyMs)
      const open = [...this.#working.values()].filter((other) => clientOf[other.owner] === clientOf[owner])
      const from = stranger === undefined ? undefined : open[stranger % open.length]
      const place = from === undefined ? this.#newTask(owner) : await this.#fork(from, owner)
      this.#running.push(this.#enter(block, { ...place, startNext: chainOf(count - 1) }))
    }
  }

  async #startGroup(group: readonly Task[]): Promise<void> {
    if (group[0] === undefined) return
    await this.#stage.pause(group[0].startMs)
    const members = group.map(({ owner, block }) => ({ block, place: this.#newTask(owner) }))
    for (const { place } of members) this.#pooled.add(place.task)
    this.#note(`${[...this.#pooled].join(', ')} start together in the pool`)
    await Promise.all(members.map(({ block, place }) => this.#enter(block, place)))
  }

  #newTask(owner: OwnerName): Place {
    return { owner, task: `${owner}/${++this.#tasks}`, around: [] }
  }

  async #fork({ task, around }: Place, owner: OwnerName): Promise<Place> {
    const child = { ...this.#newTask(owner), around }
    this.#note(`${child.task} starts in the context of ${around.at(-1)!.name}`)
    await this.#ask('fork', { task, child: child.task })
    return child
  }

  async #enter(block: Block, place: Place, onAnswer = () => {}): Promise<void> {
    const inside = this.#complaint === undefined ? await this.#take(block, place) : undefined
    onAnswer()
    if (inside === undefined) return
    const { task, outer } = inside
    const { work } = outer
    if (this.#hasOutage) await this.#findLosses()
    const write = this.#counters.read(work)
    this.#working.set(task, inside)
    if (block.inner.length === 0) await place.startNext?.(inside)
    await this.#stage.pause(block.workMs)
    const children: Promise<void>[] = []
    for (const [at, inner] of block.inner.entries()) {
      const startNext = at === 0 ? place.startNext : undefined
      if (inner.runs === 'sameTask') {
        await this.#enter(inner, { ...inside, startNext })
        this.#working.set(task, inside)
        continue
      }
      const child = { ...(await this.#fork(inside, place.owner)), startNext }
      if (inner.runs === 'child') children.push(this.#enter(inner, { ...child, outer }))
      else if (!inner.passesLock) this.#running.push(this.#enter(inner, child))
      else
        children.push(
          new Promise((answer) => this.#running.push(this.#enter(inner, { ...child, outer }, answer))),
        )
    }
    await Promise.all(children)
    this.#working.delete(task)
    this.#note(`${task}: leave ${work.name}`)
    this.#judge(write())
    await this.#ask('leave', { task, throws: false }, `leaving ${work.name}`)
    work.left = ++this.#moment
  }

  /** Calls `withLock`. Returns the place inside the block, or undefined if the call has failed. */
  async #take(block: Block, place: Place): Promise<(Place & { readonly outer: Outer }) | undefined> {
    const { caller, mode, passesLock, cancelMs } = block
    const { owner, task, outer } = place
    const isOpen = ({ left }: Work) => left > this.#moment
    const isPooled = this.#pooled.has(task)
    const taskProves = this.#sameTaskProves && !isPooled
    const hasProof = outer !== undefined && (passesLock || (taskProves && outer.task === task))
    // A worker may have inherited the context of any block, and the judge could not know which.
    const dropsContext =
      outer === undefined && (isPooled || (place.around.length > 0 && this.#program.contexts === 'clean'))
    const lenders = hasProof ? outer.lenders : []
    const { names, allowed } = this.#namesOf(block, place, lenders)
    const work = new Work({
      id: this.#works.length + 1,
      names: [...new Set(names)],
      mode,
      around: dropsContext ? [] : place.around.filter(isOpen),
      proofs: hasProof ? withLenders([outer.work, ...outer.work.proofs].filter(isOpen)) : [],
      asked: ++this.#moment,
    })
    this.#works.push(work)
    this.#working.delete(task)

    const within = dropsContext ? null : passesLock ? outer?.work : undefined
    const option = within === undefined ? '' : `, within ${within?.name ?? null}`
    this.#note(`${task}: ${work.name} = ${caller}.withLock ${mode} [${names.join(', ')}]${option}`)
    const fields = {
      ...{ kind: 'lock', block: true, bundle: false, waitMs: -1, client: clientOf[owner] },
      ...{ task, handle: work.id, names, mode },
      ...(caller === 'owner' ? { owner, reentrant: false } : { user: owner }),
      ...(within !== undefined && { within: within?.id ?? null }),
      ...(isPooled && outer === undefined && { together: this.#pooled.size }),
    }
    const answer = this.#ask('take', fields, work.name, (code) => this.#explains(work, code))
    if (cancelMs !== undefined) this.#running.push(this.#cancel(work, cancelMs))
    this.#lookAtQueuesSoon()
    work.isGranted = (await answer) !== undefined
    work.answered = ++this.#moment
    if (!work.isGranted) return undefined
    this.#note(`${work.name} is granted`)
    const outlivesLenders = block.runs === 'job'
    const inner = { work, task, allowed, lenders: [work, ...(outlivesLenders ? [] : lenders)] }
    return { owner, task, around: [...work.around, work], outer: inner }
  }

  /** Returns the names of a block, which may have duplicates, and the names that the blocks inside it may take. */
  #namesOf({ picks, repeats }: Block, { task, outer, around }: Place, lenders: readonly Work[]) {
    const isFixed = this.#program.order === 'fixed'
    const allowed = outer?.allowed ?? lockNames
    const picked = picks.flatMap((pick) => allowed[pick % allowed.length] ?? [])
    const own = picks.length === 0 && outer === undefined ? [`order of ${task}`] : []
    const repeatable = isFixed ? lenders : around.toReversed()
    const repeated = repeats === undefined ? undefined : repeatable[repeats % repeatable.length]
    return {
      names: [...own, ...picked, ...(repeated?.names ?? [])],
      allowed: allowed.filter((later) => !isFixed || picked.every((name) => name < later)),
    }
  }

  #explains(work: Work, code: string): boolean {
    const { order, contexts } = this.#program
    if (code === 'deadlock') return order !== 'fixed' || contexts !== 'clean'
    if (code === 'canceled') return work.isCanceled
    const isUpgraded = (outer: Work) => outer.mode === 'shared' && outer.conflicts(work).length > 0
    return code === 'upgrade' && work.proofs.some(isUpgraded)
  }

  async #cancel(work: Work, afterMs: number): Promise<void> {
    await this.#stage.pause(afterMs)
    if (Number.isFinite(work.answered)) return
    work.isCanceled = true
    this.#note(`cancel ${work.name}`)
    await this.#ask('cancel', { handle: work.id })
  }

  /** Asks which of the open blocks have been told that their lock is lost. */
  async #findLosses(): Promise<void> {
    const open = this.#works.filter(({ isGranted, left }) => isGranted && left > this.#moment)
    const held = (await this.#ask('held', {}))?.held as number[] | undefined
    for (const work of open) work.isLost ||= held?.includes(work.id) === false
  }

  #lookAtQueuesSoon(): void {
    if (this.#isLookPlanned) return
    this.#isLookPlanned = true
    this.#running.push(
      this.#stage.pause(arrivalMs).then(async () => {
        await this.#lookAtQueues()
        this.#isLookPlanned = false
      }),
    )
  }

  /** Notes which calls are in the cluster's queues. That is certain if a queue is as long as it can be. */
  async #lookAtQueues(): Promise<void> {
    const { read, namespace } = this.#stage
    const before = this.#moment
    const isUnseen = ({ answered, queued, names }: Work) => answered > before && queued.size < names.length
    // After an outage, a queue can have requests of sessions that the clients have given up.
    if (this.#hasOutage || !this.#works.some(isUnseen)) return
    const list = (await read({ op: 'lock.list', namespace, prefix: '', limit: 1_000 })) as
      | ResultOf<'lock.list'>
      | undefined
    const now = ++this.#moment
    for (const { name, queued } of list?.locks ?? []) {
      const calls = this.#works.filter((work) => work.names.includes(name) && work.mayWaitAfter(before))
      if (calls.length !== queued) continue
      for (const work of calls) if (!work.queued.has(name)) work.queued.set(name, now)
    }
  }

  /** Sends a request to the driver. Returns its result, or undefined after an error. */
  async #ask(op: string, fields: object, text = op, isExplained = (_code: string) => false) {
    const outcome = await this.#stage.ask(op, fields)
    this.#lastAnswerMs = this.#stage.nowMs()
    if (outcome.kind === 'ok') return outcome.value
    const code = outcome.kind === 'failed' ? outcome.reason : describeOutcome(outcome)
    const isLoss = this.#hasOutage && ['sessionLost', ...lossCodes].includes(code)
    this.#note(`${text} fails with ${code}`)
    if (!isLoss && !isExplained(code)) this.#judge(`nothing explains the error ${code} of ${text}`)
    return undefined
  }

  #describeHang(): string {
    const waiting = this.#works.filter(({ answered }) => answered > this.#moment)
    return `the program hangs. These calls wait: ${waiting.map(({ name }) => name).join(', ') || 'none'}`
  }

  #closeClients(): Promise<unknown> {
    return Promise.all(clients.map((client) => this.#ask('close', { client })))
  }

  #note(text: string): void {
    const seconds = (this.#stage.nowMs() - this.#beganMs) / 1_000
    if (this.#complaint === undefined) this.#lines.push(`${seconds.toFixed(3).padStart(7)} s  ${text}`)
  }

  #judge(complaint: string | undefined): void {
    this.#complaint ??= complaint
  }
}
