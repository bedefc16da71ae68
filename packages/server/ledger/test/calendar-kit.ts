import type { CommandRequest, ResultOf } from '@tranca/protocol'
import type { Scope, SequenceSpec } from '../src/contract.ts'
import { nextIncarnation, restored } from '../src/index.ts'
import { type Client, GAPLESS, granted, SCOPE, World } from './kit.ts'

/** One program with the sequence `nf`, from 31 December 2026 on. */
export class Books {
  readonly world: World
  readonly spec: SequenceSpec
  client: Client

  constructor(spec: Partial<SequenceSpec> = {}, level?: number) {
    this.world = new World({}, level)
    this.spec = { ...GAPLESS, reset: 'year', ...spec }
    this.client = this.world.open('erp')
    this.on('2026-12-31')
  }

  /** Only what is stored reaches that day. */
  on(day: string): this {
    this.world.failOver()
    this.world.wallMs = Date.parse(`${day}T12:00:00-03:00`)
    this.world.begin()
    return this
  }

  do(op: CommandRequest['op'], fields: object = {}) {
    const usual = { owner: 'u', name: 'nf', scope: SCOPE, reason: 'as the accountant says' }
    return this.client.do({ op, ...usual, ...fields } as CommandRequest)
  }

  /** Makes one document, and returns its number. */
  draw(seedIfAbsent?: string, place: Partial<Scope> = {}): string {
    const asked = { spec: this.spec, scope: { ...SCOPE, ...place }, seedIfAbsent }
    if (this.spec.kind === 'fast')
      return String(granted(this.do('sequence.next', { ...asked, count: 1 })).first)
    const { value, period } = granted(this.do('sequence.reserve', asked))
    granted(this.do('sequence.confirm', { value, scope: { ...asked.scope, period } }))
    return String(value)
  }

  restore(wallMs = this.world.wallMs): void {
    const { ledger, term } = this.world
    const members = [{ id: 1, name: 'n1', peer: '127.0.0.1:5556', client: '127.0.0.1:5555' }]
    const incarnation = nextIncarnation(ledger.incarnation, 'beef')
    const state = restored([...ledger.rows()], {
      incarnation,
      index: ledger.index,
      term,
      wallMs,
      by: 'admin',
      members,
    })
    this.world.goOnWith(state.rows, state)
    this.client = this.world.open('erp')
  }

  attention() {
    const found = this.world.query({
      op: 'sequence.list',
      namespace: 'erp',
      prefix: '',
      limit: 9,
      only: 'attention',
    })
    return (granted(found) as ResultOf<'sequence.list'>).sequences
  }

  gaps() {
    const found = this.world.query({ op: 'sequence.gaps', namespace: 'erp', name: 'nf', limit: 9 })
    return (granted(found) as ResultOf<'sequence.gaps'>).gaps
  }
}
