import t from 'tap'
import { type Share, Turns, type Worker } from '../src/clients/turns.ts'
import { limits } from '../src/limits.ts'

/** A clock that each request moves on, and whose turns end one at a time. */
function setup() {
  let nowMs = 1_000
  const due: (() => void)[] = []
  const turns = new Turns({
    nowMs: () => nowMs,
    wallMs: () => nowMs,
    after: () => () => {},
    endOfTurn: (callback) => due.push(callback),
  })
  const log: string[] = []
  class Sender implements Worker {
    left = 0
    readonly name: string
    readonly costMs: number
    constructor(name: string, costMs: number) {
      this.name = name
      this.costMs = costMs
    }
    work(share: Share): void {
      let done = 0
      while (this.left > 0) {
        if (!share.mayGoOn()) {
          turns.later(this)
          break
        }
        this.left--
        done++
        nowMs += this.costMs
      }
      log.push(`${this.name} ${done}`)
    }
    send(count: number): boolean {
      this.left += count
      return turns.arrived(this)
    }
  }
  const turn = () => {
    const startedMs = nowMs
    log.length = 0
    for (const callback of due.splice(0)) callback()
    return nowMs - startedMs
  }
  return { turns, turn, log, sender: (name: string, costMs: number) => new Sender(name, costMs) }
}

t.test('one who sends much has a part of each turn, in requests', async (t) => {
  const { turn, log, sender } = setup()
  const flood = sender('flood', 0)
  t.notOk(flood.send(2 * limits.shareRequestsMax + 5))
  t.same(log, [`flood ${limits.shareRequestsMax}`])
  turn()
  t.same(log, [`flood ${limits.shareRequestsMax}`])
  turn()
  t.same(log, ['flood 5'])
  t.equal(turn(), 0)
  t.same(log, [])
})

t.test('and in time', async (t) => {
  const { log, sender } = setup()
  sender('flood', 0.1).send(100_000)
  const [done] = log.map((line) => Number(line.split(' ')[1]))
  t.ok(done! * 0.1 <= limits.shareMs + 2 * limits.shareLook * 0.1, `${done} requests`)
})

t.test(
  'many who send much together leave the rest of a turn to others, and all of them come in turn',
  async (t) => {
    const { turn, log, sender } = setup()
    const floods = Array.from({ length: 40 }, (_, at) => sender(`flood ${at}`, 0.1))
    for (const flood of floods) flood.send(1_000_000)
    const seen = new Set<string>()
    for (let count = 0; count < 40; count++) {
      const ms = turn()
      t.ok(ms <= limits.clientTurnMs + limits.shareMs + 4 * limits.shareLook * 0.1, `a turn of ${ms} ms`)
      for (const line of log) seen.add(line.replace(/ \d+$/, ''))
    }
    t.equal(seen.size, floods.length)
  },
)

t.test('one who comes with a little is served at once while another has much left', async (t) => {
  const { turn, log, sender } = setup()
  sender('flood', 0).send(10 * limits.shareRequestsMax)
  turn()
  log.length = 0
  t.ok(sender('one', 0).send(1))
  t.same(log, ['one 1'])
})

t.test('nobody works while there is no room, and all go on when there is', async (t) => {
  const { turns, turn, log, sender } = setup()
  turns.hold()
  const one = sender('one', 0)
  t.notOk(one.send(1))
  turn()
  t.same(log, [])
  turns.goOn()
  turn()
  t.same(log, ['one 1'])
})

t.test('one that is gone is forgotten', async (t) => {
  const { turns, turn, log, sender } = setup()
  const flood = sender('flood', 0)
  flood.send(10 * limits.shareRequestsMax)
  turns.forget(flood)
  turn()
  t.same(log, [])
})
