import type { CommandRequest } from '@tranca/protocol'
import t from 'tap'
import { granted, lockOperation, outcome, World } from './kit.ts'

const WAIT_MS = 60_000

function locks(owner: string, names: string, more: object = {}): CommandRequest {
  const list = names.split(' ').map((name) => ({ name, mode: 'exclusive' }))
  return { ...lockOperation(owner, 'x', WAIT_MS), locks: list, ...more } as CommandRequest
}

t.test('a nested request passes one that waits for its outer lock', async (t) => {
  const world = new World()
  const [maria, joao] = [world.open('erp-1'), world.open('erp-2')]
  maria.do(locks('maria', 'A'))
  t.equal(outcome(joao.do(locks('joao', 'A B'))), 'waits')
  t.equal(outcome(maria.do(locks('maria', 'A B'))), 'ok')
})

t.test('nobody else passes: not a holder of another lock, nor another task of the holder', async (t) => {
  const world = new World()
  const [maria, joao] = [world.open('erp-1'), world.open('erp-2')]
  const { token } = granted(maria.do(locks('maria', 'A', { ofTask: true, within: [] })))
  maria.do(locks('ana', 'C'))
  joao.do(locks('joao', 'A B'))
  t.equal(outcome(maria.do(locks('ana', 'B', { waitMs: 0 }))), 'held')
  t.equal(outcome(maria.do(locks('maria', 'B', { waitMs: 0, ofTask: true, within: [] }))), 'held')
  t.equal(outcome(maria.do(locks('maria', 'B', { waitMs: 0, ofTask: true, within: [token] }))), 'ok')
})

t.test('an earlier request of the same owner passes too, and gets the first count', async (t) => {
  const world = new World()
  const [maria, joao] = [world.open('erp-1'), world.open('erp-2')]
  const { token } = granted(maria.do(locks('maria', 'C', { ofTask: true, within: [] })))
  joao.do(locks('joao', 'B C'))
  t.equal(outcome(maria.do(locks('maria', 'B'))), 'waits')
  t.equal(outcome(maria.do(locks('maria', 'B', { within: [token], waitMs: 0 }))), 'held')
  t.same(granted(maria.do(locks('maria', 'B', { within: [token] }))).counts, [2])
  t.same(granted(world.answerOf(maria, 2)).counts, [1])
})

t.test('a nested request waits for a third holder, and all others keep their order', async (t) => {
  const world = new World()
  const [maria, joao, ana] = [world.open('erp-1'), world.open('erp-2'), world.open('erp-3')]
  const [early, late] = [world.open('erp-4'), world.open('erp-5')]
  maria.do(locks('maria', 'A'))
  ana.do(locks('ana', 'B'))
  early.do(locks('bia', 'B'))
  joao.do(locks('joao', 'A B'))
  late.do(locks('caio', 'B'))
  t.equal(outcome(maria.do(locks('maria', 'B'))), 'waits')
  world.failOver()
  ana.unlock('ana', 'B')
  t.equal(outcome(world.answerOf(early, 1)), 'ok')
  early.unlock('bia', 'B')
  t.equal(outcome(world.answerOf(maria, 2)), 'ok')
  maria.unlock('maria', 'B')
  maria.unlock('maria', 'A')
  t.equal(outcome(world.answerOf(joao, 1)), 'ok')
  t.equal(world.answerOf(late, 1), undefined)
})

t.test('a request passes when the wait of another owner closes the cycle later', async (t) => {
  const world = new World()
  const [maria, joao, ana] = [world.open('erp-1'), world.open('erp-2'), world.open('erp-3')]
  ana.do(locks('ana', 'A'))
  maria.do(locks('maria', 'B'))
  joao.do(locks('joao', 'A C'))
  t.equal(outcome(maria.do(locks('maria', 'C'))), 'waits')
  t.equal(outcome(ana.do(locks('ana', 'B'))), 'waits')
  t.equal(outcome(world.answerOf(maria, 2)), 'ok')
})

t.test('a true cycle is still refused', async (t) => {
  const world = new World()
  const [maria, joao] = [world.open('erp-1'), world.open('erp-2')]
  maria.do(locks('maria', 'A'))
  joao.do(locks('joao', 'B'))
  joao.do(locks('joao', 'A B'))
  t.equal(outcome(maria.do(locks('maria', 'A B'))), 'deadlock')
})
