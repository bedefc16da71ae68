import t from 'tap'
import { Counters } from '../src/programs/nested/counters.ts'
import { judgePasses } from '../src/programs/nested/passes.ts'
import type { Mode } from '../src/programs/nested/program.ts'
import { Work } from '../src/programs/nested/work.ts'

/** The calls of one program, in the order of their events. */
class History {
  readonly works: Work[] = []
  #moment = 0

  ask(name: string, mode: Mode, { around = [] as Work[], proofs = [] as Work[] } = {}): Work {
    const asked = ++this.#moment
    const work = new Work({ id: this.works.length + 1, names: [name], mode, around, proofs, asked })
    this.works.push(work)
    return work
  }

  queue(name: string, mode: Mode): Work {
    const work = this.ask(name, mode)
    work.queued.set(name, ++this.#moment)
    return work
  }

  grant(work: Work): Work {
    return Object.assign(work, { isGranted: true, answered: ++this.#moment })
  }
}

function runInside(outer: Work, inner: Work): string | undefined {
  const counters = new Counters()
  const writeOuter = counters.read(outer)
  return counters.read(inner)() ?? writeOuter()
}

t.test('works overlap on a name only with proof, as readers, or after a loss', async (t) => {
  const history = new History()
  const [writer, reader] = [history.ask('A', 'exclusive'), history.ask('A', 'shared')]
  const inherited = history.ask('A', 'exclusive', { around: [writer] })
  const proven = history.ask('A', 'exclusive', { around: [writer], proofs: [writer] })
  t.equal(runInside(writer, inherited), 'h3 has written the counter of A during the work of h1')
  t.match(runInside(writer, reader), 'h2 has written')
  t.match(runInside(reader, writer), 'h1 has written')
  t.match(runInside(proven, inherited), 'h3 has written')
  t.equal(runInside(writer, proven), undefined)
  t.equal(runInside(reader, history.ask('A', 'shared')), undefined)
  writer.isLost = true
  t.equal(runInside(writer, inherited), undefined)
})

t.test('a call passes only from inside a lock that another call waits for', async (t) => {
  for (const isOrderWanted of [false, true]) {
    const history = new History()
    const writer = history.queue('period', 'exclusive')
    const order = history.grant(history.ask('order', 'exclusive'))
    if (isOrderWanted) history.queue('order', 'exclusive')
    history.grant(history.ask('period', 'shared', { around: [order] }))
    history.grant(writer)
    const complaint = 'h1 was passed by h3, and h3 began inside no lock that a call waited for'
    t.equal(judgePasses(history.works), isOrderWanted ? undefined : complaint)
  }
})

t.test('at most four jobs that each start the next pass a writer', async (t) => {
  const judgeChain = (jobs: number) => {
    const history = new History()
    let job = history.grant(history.ask('A', 'shared'))
    const writer = history.queue('A', 'exclusive')
    for (let at = 0; at < jobs; at++) job = history.grant(history.ask('A', 'shared', { around: [job] }))
    history.grant(writer)
    return judgePasses(history.works)
  }
  t.equal(judgeChain(4), undefined)
  t.equal(judgeChain(5), 'h2 was passed by h3, h4, h5, h6, h7, and h7 is number 5 in a series of hints')
})
