import type { CommandRequest } from '@tranca/protocol'
import { Random } from '@tranca/tool'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { type Client, granted, lockOperation, outcome, World } from './kit.ts'
import { checkout, keyBody, LicenseWorld, take } from './license-kit.ts'

const WAIT_MS = 60_000
const RUNS = 100

function ofTask(name: string, within: readonly number[] = []): CommandRequest {
  return { ...lockOperation('api', name, WAIT_MS), ofTask: true, within } as CommandRequest
}

const tokenOf = (client: Client, name: string): number => granted(client.do(ofTask(name))).token as number

t.test('tasks that take one lock each are in no circle', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  const token = tokenOf(a, 'X')
  tokenOf(b, 'Y')
  a.do(ofTask('Y', [token]))
  world.failOver()
  t.equal(outcome(b.do(ofTask('X'))), 'waits')
})

t.test('a lock of the whole owner depends on the waits of all its tasks', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  a.lock('api', 'X')
  const token = tokenOf(b, 'Y')
  a.do(ofTask('Y'))
  t.equal(outcome(b.do(ofTask('X', [token]))), 'deadlock')
})

t.test('a circle that closes late is found through two tasks of one owner', async (t) => {
  const world = new World()
  const [a, b, c, d] = [world.open('a'), world.open('b'), world.open('c'), world.open('d')]
  const [x, y] = [tokenOf(a, 'X'), tokenOf(a, 'Y')]
  b.lock('u', 'B')
  c.lock('u', 'C')
  d.lock('u', 'D')
  c.lock('u', 'D', -1)
  b.lock('u', 'Y', -1)
  a.do(ofTask('B', [x]))
  a.do(ofTask('D', [y]))
  c.lock('u', 'X', -1)
  t.strictSame(world.answers, [])
  d.unlock('u', 'D')
  t.equal(outcome(world.answerOf(c, c.id)), 'deadlock')
})

t.test('a wait for a license does not keep the lock of another task', async (t) => {
  for (const isOfTask of [false, true]) {
    const world = new LicenseWorld()
    world.install(keyBody([{ id: 4000, quantity: 1, consumerKey: [] }]))
    const [a, b] = [world.open('a'), world.open('b')]
    take(b, 4000, { owner: 'u' })
    a.do({ ...ofTask('X'), ofTask: isOfTask } as CommandRequest)
    checkout(a, 4000, { owner: 'api', waitMs: -1 })
    t.equal(outcome(b.lock('u', 'X', -1)), isOfTask ? 'waits' : 'deadlock')
  }
})

/** As a plain `lock` of any client sends it. */
function plain(name: string, more: object = {}): CommandRequest {
  return { ...lockOperation('api', name, -1), ofTask: true, ...more } as CommandRequest
}

/** Each owner has one lock, and asks for that of the next. */
function ring(size: number, more: object = {}) {
  const world = new World()
  const clients = Array.from({ length: size }, (_, at) => world.open(`c${at}`))
  for (const [at, client] of clients.entries()) granted(client.do(plain(`L${at}`)))
  const ids = clients.map((client, at) => {
    client.do(plain(`L${(at + 1) % size}`, more))
    world.pass(1_000)
    return client.id
  })
  return {
    world,
    clients,
    ends: () => clients.map((client, at) => outcome(world.answerOf(client, ids[at]!))),
  }
}

t.test('a circle of unnamed tasks has one victim when its last wait is 10 s old', async (t) => {
  const { world, clients, ends } = ring(3)
  world.failOver()
  world.pass(8_900)
  t.strictSame(ends(), ['waits', 'waits', 'waits'])
  world.failOver()
  world.pass(100)
  t.strictSame(ends(), ['waits', 'waits', 'deadlock'])
  clients[2]!.unlock('api', 'L2')
  t.equal(ends()[1], 'ok')
})

t.test('no time makes a victim of a task that holds nothing, or of a wait with a limit', async (t) => {
  for (const { world, ends } of [ring(2, { within: [] }), ring(2, { waitMs: 2 * WAIT_MS })]) {
    world.pass(WAIT_MS)
    t.strictSame(ends(), ['waits', 'waits'])
    t.notMatch(JSON.stringify(world.rows()), /overdue/)
  }
})

t.test('an overdue wait does not keep a lock that its owner took later', async (t) => {
  const world = new World()
  const [a, b] = [world.open('a'), world.open('b')]
  a.do(plain('older'))
  b.do(plain('Y'))
  a.do(plain('Y'))
  a.do(plain('X'))
  b.do(plain('X'))
  world.pass(WAIT_MS)
  t.strictSame(world.answers, [])
})

/** It takes its names one inside the other, and then gives all back. */
interface Task {
  readonly client: Client
  readonly names: readonly string[]
  /** False: its client cannot see what it holds. */
  readonly tellsWithin: boolean
  readonly tokens: number[]
  /** Id of its request that waits in the cluster. */
  waitingId?: number | undefined
  end?: string
}

/** Tasks of three owners, which take their steps in a random order. */
class Run {
  readonly tasks: Task[]
  readonly #world = new World()
  readonly #random: Random

  constructor(seed: number, isOrdered: boolean) {
    const random = new Random(seed)
    this.#random = random
    const clients = ['a', 'b', 'c'].map((name) => this.#world.open(name))
    this.tasks = Array.from({ length: 8 }, () => {
      const names = [...new Set([0, 1, 2].map(() => random.pick([...'ABCDE'])))].slice(random.pick([0, 1]))
      if (isOrdered) names.sort()
      return { client: random.pick(clients), names, tellsWithin: random.chance(0.9), tokens: [] }
    })
  }

  /** @throws if a request is refused outside of a circle, or waits in one that the cluster can see */
  finish(): void {
    while (this.tasks.some(({ end }) => end === undefined)) {
      const ready = this.tasks.filter((task) => this.#isReady(task))
      if (ready.length === 0) this.#timeOut()
      else this.#step(this.#random.pick(ready))
      if (this.#random.chance(0.02)) this.#world.failOver()
      this.#hearAnswers()
    }
  }

  /** Nobody can go on. The waits in the cluster end first, and then one in a client. */
  #timeOut(): void {
    const open = this.tasks.filter(({ end }) => end === undefined)
    if (open.some(({ waitingId }) => waitingId !== undefined)) this.#world.pass(WAIT_MS)
    else this.#end(open[0]!, 'timeout')
  }

  /** As in the clients, a task waits outside of the cluster while another task of its owner has or wants the name. */
  #isReady(task: Task): boolean {
    if (task.end !== undefined || task.waitingId !== undefined) return false
    const name = nextOf(task)
    const isAhead = (other: Task) =>
      holds(other, name) || (other.waitingId !== undefined && nextOf(other) === name)
    return !this.tasks.some((other) => other.client === task.client && isAhead(other))
  }

  #step(task: Task): void {
    const name = nextOf(task)
    if (name === undefined) return this.#end(task, 'done')
    const closesCircle = this.#closesCircle(task)
    const result = task.client.do(ofTask(name, task.tellsWithin ? task.tokens : []))
    if ((outcome(result) === 'deadlock') !== closesCircle) {
      throw new Error(`${name}: ${outcome(result)}, but closesCircle is ${closesCircle}`)
    }
    task.waitingId = task.client.id
    this.#answer(task, result)
  }

  #closesCircle(task: Task): boolean {
    for (let waiting = task, steps = 0; waiting.tellsWithin && steps < this.tasks.length; steps += 1) {
      const holder = this.tasks.find((other) => holds(other, nextOf(waiting)))
      if (holder === task) return true
      if (holder?.waitingId === undefined) return false
      waiting = holder
    }
    return false
  }

  #answer(task: Task, result: ReturnType<Client['do']>): void {
    if (result === undefined) return
    task.waitingId = undefined
    if (result.ok) task.tokens.push(result.value.token as number)
    else this.#end(task, result.cause)
  }

  #end(task: Task, end: string): void {
    task.end = end
    const held = task.names.slice(0, task.tokens.splice(0).length)
    if (held.length > 0) granted(task.client.unlock('api', ...held))
    this.#hearAnswers()
  }

  #hearAnswers(): void {
    for (const task of this.tasks) {
      if (task.waitingId !== undefined) this.#answer(task, this.#world.answerOf(task.client, task.waitingId))
    }
  }
}

const nextOf = ({ names, tokens }: Task): string | undefined => names[tokens.length]

function holds({ names, tokens }: Task, name: string | undefined): boolean {
  return names.slice(0, tokens.length).some((held) => held === name)
}

function endsOf(isOrdered: boolean): string[] {
  const seed = testSeed()
  const ends = Array.from({ length: RUNS }, (_, at) => {
    const run = new Run(seed + at, isOrdered)
    run.finish()
    return run.tasks.map(({ end }) => end!)
  })
  return [...new Set(ends.flat())].sort()
}

t.test('a run in which all tasks would finish has no victim', async (t) => {
  t.strictSame(endsOf(true), ['done'])
})

t.test('a true circle is found at once, or ends by its time-out if the cluster cannot see it', async (t) => {
  t.strictSame(endsOf(false), ['deadlock', 'done', 'timeout'])
})
