import { featureLevel } from '@tranca/protocol'
import { prefixOfPeriod, splitPeriodPrefix } from '@tranca/protocol/internal'
import t from 'tap'
import type { SequenceSpec } from '../src/contract.ts'
import { GAPLESS, granted, outcome, SCOPE, World } from './kit.ts'

function at(level: number, reset: SequenceSpec['reset'] = 'year') {
  const world = new World({}, level)
  const client = world.open('erp')
  const define = (prefix: string) =>
    client.do({ op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, reset, prefix } })
  const draw = (period?: string, more = {}) => {
    const { prefix, value } = granted(
      client.reserve('u', 'nf', { scope: { ...SCOPE, ...(period && { period }) }, ...more }),
    )
    return `${prefix}${value}`
  }
  return { world, client, define, draw }
}

t.test('each period gets its own prefix, also from the request that creates the sequence', async (t) => {
  const { world, client, draw } = at(featureLevel)
  const spec = { ...GAPLESS, reset: 'year', prefix: 'INV/{year}/' } as const
  t.equal(draw('2025', { spec }), 'INV/2025/000001')
  world.failOver()
  t.strictSame([draw(), draw('2025')], ['INV/2026/000001', 'INV/2025/000002'])
  const fast = { ...spec, kind: 'fast', reset: 'day', prefix: '{day}{month}{year}{x}' } as const
  const next = client.do({
    op: 'sequence.next',
    owner: 'u',
    name: 'order',
    scope: SCOPE,
    count: 1,
    spec: fast,
  })
  t.equal(granted(next).prefix, '21112026{x}')
})

t.test('a prefix must name exactly the period', async (t) => {
  for (const [reset, prefix] of [
    ['never', '{year}'],
    ['year', '{year}{month}'],
    ['month', '{month}'],
    ['month', '{yy}'],
    ['day', '{year}{day}'],
  ] as const) {
    const { client, define } = at(featureLevel, reset)
    t.equal(outcome(define(prefix)), 'invalid', prefix)
    t.equal(outcome(client.reserve('u', 'nf', { spec: { ...GAPLESS, reset, prefix } })), 'invalid')
  }
})

t.test('a prefix with braces from before level 6 stays as it is', async (t) => {
  const { world, define, draw } = at(5, 'month')
  define('{year}/')
  world.raise()
  t.equal(outcome(define('{year}/')), 'ok')
  world.failOver()
  t.equal(draw(), '{year}/000001')
})

t.test('a new prefix may have a year of two digits, and a stored one keeps its braces', async (t) => {
  for (const [level, reset, prefix, printed] of [
    [featureLevel, 'year', 'F{yy}-', 'F26-'],
    [featureLevel, 'month', '{yy}{month}/', '2611/'],
    [featureLevel, 'never', 'F{yy}-', 'F{yy}-'],
    [6, 'year', 'F{yy}-', 'F{yy}-'],
    [6, 'year', '{year}{yy}-', '2026{yy}-'],
  ] as const) {
    const { world, define, draw } = at(level, reset)
    define(prefix)
    world.raise().failOver()
    t.equal(outcome(define(prefix)), 'ok')
    t.equal(draw(), `${printed}000001`)
  }
})

t.test('a change that would repeat texts is refused, and one that may repeat them is named', async (t) => {
  const { world, define, draw } = at(featureLevel, 'day')
  define('{year}{month}{day}')
  draw('2026-03-04')
  t.strictSame(granted(define('A{year}{month}{day}')), { created: false })
  world.failOver()
  t.equal(outcome(define('{year}{day}{month}')), 'invalid')
  t.equal(granted(define('20260305')).sharedPrefix, '20260305')
  t.equal(granted(define('{year}{month}{day}')).sharedPrefix, '20260305')
})

t.test('a text gives back its period', async (t) => {
  for (const prefix of [
    '(+{month}.{year})',
    '{year}{month}',
    'F{month}{yy}',
    '{year}{yy}{month}',
    '{year}-{month}-{year}$&',
  ]) {
    const spec = { prefix, hasPeriodPrefix: true }
    t.strictSame(splitPeriodPrefix(spec, `${prefixOfPeriod(spec, '2025-09')}0012`), {
      period: '2025-09',
      rest: '0012',
    })
    t.equal(splitPeriodPrefix(spec, '0012'), undefined)
  }
})
