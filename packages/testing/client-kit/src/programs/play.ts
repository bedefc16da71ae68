import { describeOutcome, type Outcome } from '../driver.ts'
import { Call } from './call.ts'
import { lossCodes, Model } from './model.ts'
import {
  type Action,
  clientOf,
  clients,
  describe,
  type LockWant,
  namesOf,
  type OwnerName,
  type Program,
  permitsTotal,
  type Take,
  tasksPerOwner,
} from './program.ts'
import { type Read, sequenceWidth, viewOf } from './view.ts'

/** Where a program runs: a client, a cluster, and their time. */
export interface ProgramStage {
  /** A request to the driver of the client. This package's README has them. */
  readonly ask: (op: string, fields: object) => Promise<Outcome>
  readonly read: Read
  /** No other program uses it. */
  readonly namespace: string
  /** It has `unitsTotal` units, and counts users. */
  readonly product: number
  /** The program must come to rest in this time. */
  readonly patienceMs: number
  /** Its time is virtual, so a program can wait for the cluster's timers at no cost. */
  readonly isSimulated: boolean
  /** A rule that the cluster or the client has broken, which only the stage can see. */
  complaint(): string | undefined
  nowMs(): number
  /** A stage in real time may shorten it. */
  pause(ms: number): Promise<void>
  /** Both resolve when the fault has begun. The cluster recovers by itself. */
  failover(): Promise<void>
  outage(): Promise<void>
}

/** The program went wrong. The message has its steps with their results, and the complaint. */
export class ProgramFailure extends Error {
  override readonly name = 'ProgramFailure'
}

type StepAnswer = { readonly code?: string; readonly value: Readonly<Record<string, unknown>> }

const lookMaxMs = 500

/** @throws ProgramFailure */
export function play(program: Program, stage: ProgramStage): Promise<void> {
  return new Player(stage).play(program)
}

/** Hands the steps to the client, and the results to the model. */
class Player {
  readonly #stage: ProgramStage
  readonly #model: Model
  readonly #lines: string[] = []
  /** The blocks that each task is in, the innermost last. */
  readonly #blocks = new Map<string, Call[]>()
  /** Requests that must be answered before the program is at rest. */
  readonly #unanswered = new Set<{ readonly text: string; readonly task: string | undefined }>()
  /** Error codes that a fault of this round explains for any request. */
  readonly #faultCodes = new Set<string>()
  #hasEmergency = false
  #sameTaskProves = false
  #hasBundles = false
  #answers = 0
  #complaint: string | undefined

  constructor(stage: ProgramStage) {
    this.#stage = stage
    this.#model = new Model(stage.isSimulated)
  }

  async play({ steps, emergency }: Program): Promise<void> {
    const onDone = (features: StepAnswer['value']) => {
      this.#hasEmergency = emergency && features.emergency === true
      this.#hasBundles = features.bundles === true
      this.#sameTaskProves = features.sameTaskProves === true
    }
    void this.#request('', 'begin', {}, { onDone })
    await this.#until(() => this.#silence())
    if (this.#hasEmergency) this.#lines.push('the clients have an emergency key')
    try {
      for (const client of clients) void this.#request('', 'open', { client, emergency: this.#hasEmergency })
      await this.#rest()
      for (const { action, raceMs } of steps) {
        if (!(await this.#perform(action))) continue
        if (raceMs === undefined) await this.#rest()
        else {
          this.#lines.push(`  (the next step follows after ${raceMs} ms)`)
          if (raceMs > 0) await this.#stage.pause(raceMs)
        }
      }
      await this.#finish()
    } finally {
      const closed = Promise.all(clients.map((client) => this.#ask('close', { client })))
      // A client that has failed may never answer.
      await (this.#complaint === undefined ? closed : Promise.race([closed, this.#stage.pause(lookMaxMs)]))
    }
  }

  /** Releases every handle and leaves every block, one at a time. */
  async #finish(): Promise<void> {
    const model = this.#model
    for (;;) {
      await this.#rest()
      const handle = model.live.find(({ isBlock }) => !isBlock)
      if (handle !== undefined) this.#release(handle, true)
      else if (this.#leave(0, false)) continue
      else if (model.asking.length === 0) return
      else {
        const { length } = model.asking
        await this.#rest(() => model.asking.length === length)
        // A cycle that the cluster does not promise to find.
        if (model.asking.length === length)
          await this.#perform({ op: 'releaseOwner', owner: model.asking[0]!.owner })
      }
    }
  }

  /** False: there is nothing that the action could apply to. */
  async #perform(action: Action): Promise<boolean> {
    const model = this.#model
    switch (action.op) {
      case 'take':
        return this.#take(action)
      case 'release': {
        const handles = model.calls.filter(({ state }) => state === 'granted' || state === 'released')
        return withOne(handles, action.pick, (handle) => this.#release(handle, action.confirm))
      }
      case 'leave':
        return this.#leave(action.pick, action.throws)
      case 'downgrade': {
        const locks = model.calls.filter(({ state, want }) => state === 'granted' && want.kind === 'lock')
        return withOne(locks, action.pick, (handle) => {
          handle.downgraded = Math.min(handle.downgraded, model.round)
          const isExcused = (code: string) =>
            handle.excuses.has(code) || (code === 'notHolder' && handle.state === 'released')
          void this.#request(`downgrade ${handle.name}`, 'downgrade', { handle: handle.id }, { isExcused })
        })
      }
      case 'cancel':
        return withOne(
          model.asking.filter(({ isCanceled }) => !isCanceled),
          action.pick,
          (call) => {
            call.isCanceled = true
            const onDone = ({ canceled }: StepAnswer['value']) => {
              if (canceled === false) call.isCanceled = false
            }
            void this.#request(`cancel ${call.name}`, 'cancel', { handle: call.id }, { onDone })
          },
        )
      case 'next': {
        const onDone = ({ value }: StepAnswer['value']) => this.#judge(model.issued(String(value)))
        void this.#request(`${action.owner}: next number`, 'next', nextOf(action.owner), { onDone })
        return true
      }
      case 'releaseOwner': {
        const { owner } = action
        model.disturb((call) => call.owner === owner, ['canceled', ...lossCodes], this.#faultCodes.size === 0)
        void this.#request(`${owner}: release the owner`, 'releaseOwner', { client: clientOf[owner], owner })
        return true
      }
      case 'restart':
        await this.#restart(action.owner)
        return true
      case 'pause':
        this.#lines.push(`${action.ms} ms pass`)
        await this.#stage.pause(action.ms)
        return true
      case 'failover':
        this.#lines.push('the leader fails')
        await this.#stage.failover()
        return true
      case 'outage':
        await this.#outage(action.afterMs)
        return true
    }
  }

  #take(given: Take): boolean {
    const model = this.#model
    const { owner, want: wish } = given
    const tasks = Array.from(
      { length: tasksPerOwner },
      (_, at) => `${owner}/${(given.task + at) % tasksPerOwner}`,
    )
    const task = tasks.find((one) => this.#isFree(one))
    if (task === undefined) return false
    const proofs = this.#proofsOf(task, given)
    const want = wish.kind === 'lock' ? withoutNamesOf(proofs, wish) : wish
    if (want === undefined) return false
    const waits = want.kind !== 'code' && want.kind !== 'number'
    const take = {
      ...given,
      want,
      waitMs: waits ? given.waitMs : 0,
      block: given.block && want.kind !== 'number',
    }
    take.bundle &&= this.#hasBundles && want.kind !== 'code' && take.waitMs === 0 && !take.block
    const call = new Call(model.calls.length + 1, take, task, model.round, this.#stage.nowMs())
    call.proofs = proofs
    model.began(call)
    if (want.kind === 'license' && this.#faultCodes.has('emergencyOnly'))
      model.disturb((other) => other.want.kind === 'license', [...this.#faultCodes], false)
    this.#lines.push(`${task}: ${call.name} = ${describe(take)}`)
    const { length } = this.#lines
    const fields = {
      client: clientOf[owner],
      owner,
      task,
      handle: call.id,
      waitMs: take.waitMs,
      block: take.block,
      bundle: take.bundle,
    }
    void this.#ask('take', { ...fields, ...this.#fieldsOf(take) }).then(({ code, value }) => {
      this.#note(length, call.name, code ?? `granted${value.value === undefined ? '' : ` ${value.value}`}`)
      if (code !== undefined) return this.#judge(model.failed(call, code, this.#stage.nowMs()))
      if (take.block) this.#blocks.set(task, [...(this.#blocks.get(task) ?? []), call])
      this.#judge(model.granted(call, Number(value.token ?? 0), String(value.value ?? '')))
    })
    return true
  }

  #proofsOf(task: string, { want, block }: Take): Call[] {
    if (!this.#sameTaskProves || want.kind !== 'lock' || !block) return []
    return this.#blocks.get(task)?.filter((outer) => outer.want.kind === 'lock') ?? []
  }

  #fieldsOf({ want }: Take): object {
    switch (want.kind) {
      case 'lock':
        return { kind: want.kind, names: namesOf(want), mode: want.mode, reentrant: want.reentrant }
      case 'code':
        return want
      case 'permits':
        return { ...want, name: 'permits', total: permitsTotal }
      case 'license':
        return { ...want, product: this.#stage.product, group: 'office' }
      case 'number':
        return { ...want, ...sequenceOf('gapless') }
    }
  }

  #isFree(task: string): boolean {
    return ![...this.#model.asking, ...this.#unanswered].some((one) => one.task === task)
  }

  #release(handle: Call, confirm: boolean): void {
    const isNumber = handle.want.kind === 'number'
    handle.confirms ??= isNumber && confirm
    handle.state = 'released'
    const verb = isNumber ? (handle.confirms ? 'confirm' : 'roll back') : 'release'
    void this.#request(
      `${verb} ${handle.name}`,
      'release',
      { handle: handle.id, confirm: handle.confirms },
      {
        isExcused: (code) => handle.excuses.has(code),
        onDone: () => this.#judge(handle.confirms ? this.#model.confirmed(handle) : undefined),
      },
    )
  }

  #leave(pick: number, throws: boolean): boolean {
    const inside = [...this.#blocks].filter(([task, blocks]) => blocks.length > 0 && this.#isFree(task))
    return withOne(inside, pick, ([task, blocks]) => {
      const handle = blocks.pop()!
      handle.state = 'released'
      void this.#request(
        `${task}: ${throws ? 'throw out of' : 'leave'} ${handle.name}`,
        'leave',
        { task, throws },
        {
          task,
          isExcused: (code) => (throws && code === 'thrown') || handle.excuses.has(code),
          onDone: () =>
            this.#judge(throws ? `the block of ${handle.name} has swallowed the program's error` : undefined),
        },
      )
    })
  }

  async #restart(owner: OwnerName): Promise<void> {
    const client = clientOf[owner]
    const stage = this.#stage
    const isOwn = (call: Call) => clientOf[call.owner] === client
    const isCalm = this.#faultCodes.size === 0 && !this.#model.asking.some(isOwn)
    this.#fault(isOwn, ['closed', 'sessionLost', 'canceled', ...lossCodes])
    void this.#request(`close the client ${client}, and open another`, 'close', { client })
    await this.#until(() => this.#silence())
    const view = isCalm ? await viewOf(stage.read, { ...stage, numbers: 0 }) : undefined
    const isLeft = (one: string) =>
      Object.entries(clientOf).some(([name, its]) => its === client && one.includes(`of ${name}`))
    const left = [...(view?.facts ?? [])].find(isLeft)
    this.#judge(left && `the client is closed, and the cluster has ${left}`)
    void this.#request('', 'open', { client, emergency: this.#hasEmergency })
    await this.#until(() => this.#silence())
    void this.#reconnect(owner)
    await this.#rest()
  }

  async #outage(afterMs: number): Promise<void> {
    const model = this.#model
    // The contract has room for the licenses of before, unless an emergency grants more.
    if (this.#hasEmergency) await this.#rest()
    const keepsLicenses = this.#hasEmergency && !model.asking.some(({ want }) => want.kind === 'license')
    const isLicense = (call: Call) => this.#hasEmergency && call.want.kind === 'license'
    const codes = ['sessionLost', ...lossCodes, ...(this.#hasEmergency ? ['emergencyOnly'] : [])]
    this.#lines.push('the cluster is away for longer than the sessions live')
    this.#fault((call) => !isLicense(call), codes)
    if (!keepsLicenses) model.disturb(isLicense, codes, false)
    await this.#stage.outage()
    for (const owner of ['maria', 'ana'] as const) void this.#reconnect(owner)
    if (afterMs > 0) await this.#perform({ op: 'pause', ms: afterMs })
  }

  #fault(hits: (call: Call) => boolean, codes: readonly string[]): void {
    this.#model.disturb(hits, codes)
    for (const code of codes) this.#faultCodes.add(code)
  }

  /** The outage lasts until the client of this owner has noticed it, and works again. */
  async #reconnect(owner: OwnerName): Promise<void> {
    const request = { text: `${owner}: next number, after the outage`, task: undefined }
    this.#unanswered.add(request)
    while (this.#complaint === undefined) {
      const { code } = await this.#ask('next', nextOf(owner))
      if (code === undefined || code === 'closed') break
      if (!this.#faultCodes.has(code)) this.#judge(`nothing explains the error ${code} of: ${request.text}`)
      await this.#stage.pause(lookMaxMs)
    }
    this.#unanswered.delete(request)
  }

  /** Sends a request that waits for no other owner. */
  #request(
    text: string,
    op: string,
    fields: object,
    on: {
      task?: string
      isExcused?: (code: string) => boolean
      onDone?: (value: StepAnswer['value']) => void
    } = {},
  ): Promise<void> {
    const { task, isExcused = (code) => this.#faultCodes.has(code), onDone } = on
    const request = { text: text || op, task }
    const length = text === '' ? -1 : this.#lines.push(text)
    this.#unanswered.add(request)
    return this.#ask(op, fields).then(({ code, value }) => {
      this.#unanswered.delete(request)
      if (code === undefined) return onDone?.(value)
      this.#note(length, request.text, code)
      if (!isExcused(code)) this.#judge(`nothing explains the error ${code} of: ${request.text}`)
    })
  }

  async #ask(op: string, fields: object): Promise<StepAnswer> {
    const outcome = await this.#stage.ask(op, fields)
    this.#answers++
    if (outcome.kind === 'ok') return { value: outcome.value }
    return { code: outcome.kind === 'failed' ? outcome.reason : describeOutcome(outcome), value: {} }
  }

  /** A result stands behind its step if nothing has happened in between. */
  #note(length: number, what: string, result: string): void {
    if (length === this.#lines.length) this.#lines[length - 1] += ` -> ${result}`
    else this.#lines.push(`  ${what} -> ${result}`)
  }

  #judge(complaint: string | undefined): void {
    this.#complaint ??= complaint
  }

  #silence(): string | undefined {
    const [first] = this.#unanswered
    return first && `no answer to: ${first.text}`
  }

  async #rest(isStuck = () => false): Promise<void> {
    const [stage, model] = [this.#stage, this.#model]
    await this.#until(async () => {
      if (this.#unanswered.size > 0) return this.#silence()
      const answers = this.#answers
      const numbers = model.calls.filter(({ want }) => want.kind === 'number').length
      const view = await viewOf(stage.read, { ...stage, numbers })
      if (view === undefined) return 'the cluster does not answer'
      let ids: readonly number[] = []
      const onDone = (value: StepAnswer['value']) => {
        ids = value.held as number[]
      }
      const [asked, endMs] = [this.#request('', 'held', {}, { onDone }), stage.nowMs() + stage.patienceMs]
      while (this.#unanswered.size > 0 && stage.nowMs() < endMs)
        await Promise.race([asked, stage.pause(lookMaxMs)])
      if (this.#unanswered.size > 0) return this.#silence()
      if (this.#answers !== answers + 1) return 'answers keep coming'
      const held = model.calls.filter(({ id }) => ids.includes(id))
      if (held.some(({ state }) => state === 'asking'))
        return 'a handle is held, and its call has not returned'
      return model.rest(view, held, stage.nowMs(), isStuck())
    })
    this.#faultCodes.clear()
  }

  /** Looks again and again until there is no complaint. */
  async #until(look: () => string | undefined | Promise<string | undefined>): Promise<void> {
    const stage = this.#stage
    const beganMs = stage.nowMs()
    for (;;) {
      await stage.pause(Math.min(lookMaxMs, 1 + Math.floor((stage.nowMs() - beganMs) / 2)))
      const isLast = stage.nowMs() - beganMs > stage.patienceMs
      this.#judge(stage.complaint())
      const complaint = this.#complaint ?? (await look())
      if (isLast) this.#judge(complaint)
      if (this.#complaint !== undefined)
        throw new ProgramFailure([...this.#lines, `WRONG: ${this.#complaint}`].join('\n'))
      if (complaint === undefined) return
    }
  }
}

/**
 * Leaves out the names that the client would borrow from an enclosing block, because the model knows only what the cluster
 * grants. The programs of nested blocks test borrowing. Returns undefined if no name is left.
 */
function withoutNamesOf(proofs: readonly Call[], want: LockWant): LockWant | undefined {
  const all = namesOf(want)
  const names = all.filter((name) => !proofs.some(({ keys }) => keys.has(name)))
  if (names.length === all.length) return want
  return names.length === 0 ? undefined : { ...want, names, lines: 0 }
}

function sequenceOf(kind: 'gapless' | 'fast'): object {
  return {
    name: kind,
    spec: { kind, digits: 'decimal', width: sequenceWidth, start: '1'.padStart(sequenceWidth, '0') },
  }
}

function nextOf(owner: OwnerName): object {
  return { client: clientOf[owner], owner, ...sequenceOf('fast') }
}

/** Picks from the end, because the latest things are most likely to be in use. */
function withOne<T>(list: readonly T[], pick: number, use: (one: T) => void): boolean {
  if (list.length > 0) use(list.at(-1 - (pick % list.length))!)
  return list.length > 0
}
