import type { ResultOf } from '@tranca/protocol'
import { GAPLESS, granted, SCOPE, World } from './kit.ts'

export const text = (number: number) => String(number).padStart(6, '0')
export const about = { owner: 'u', name: 'nf', scope: SCOPE } as const

/** An ERP with a unique key on its numbers. */
export function erp(level?: number) {
  const world = new World({}, level)
  const client = world.open('erp')
  client.do({ op: 'sequence.define', name: 'nf', spec: GAPLESS })
  const documents = new Set<string>()
  let last = 0
  const send: typeof client.do = (request) => client.do(request, last++ === 0 ? [] : [last - 1])
  const draw = () => granted(send({ op: 'sequence.reserve', ...about })) as { value: string; id: number }
  const end = ({ value, id }: { value: string; id: number }, isGood: boolean, evidence?: string) => {
    const isStored = isGood && !documents.has(value)
    if (isStored) documents.add(value)
    granted(
      send({
        op: isStored ? 'sequence.confirm' : 'sequence.rollback',
        ...about,
        value,
        id,
        ...(evidence && { evidence }),
      }),
    )
    return isStored
  }
  const post = (isGood = true, evidence?: string) => end(draw(), isGood, evidence)
  const query = <T>(read: object) =>
    granted(world.query({ namespace: 'erp', limit: 1_000, ...read } as never)) as T
  return {
    world,
    send,
    documents,
    draw,
    end,
    post,
    /** Returns how many have failed. */
    postMany: (count: number, isGood = true, evidence?: string) =>
      Array.from({ length: count }, () => post(isGood, evidence)).filter((ok) => !ok).length,
    imported(from: number, to: number) {
      for (let number = from; number <= to; number++) documents.add(text(number))
    },
    ensure: (number: number, op: 'sequence.ensureAtLeast' | 'sequence.set' = 'sequence.ensureAtLeast') =>
      send({ op, ...about, value: text(number), reason: 'imported' }),
    setAside: () =>
      query<ResultOf<'sequence.inDoubt'>>({ op: 'sequence.inDoubt', prefix: '' }).numbers.map(({ value }) =>
        Number(value),
      ),
    gaps: () =>
      query<ResultOf<'sequence.gaps'>>({ op: 'sequence.gaps', name: 'nf' }).gaps.map(({ from, to }) => [
        Number(from),
        Number(to),
      ]),
    attention: () =>
      query<ResultOf<'sequence.list'>>({ op: 'sequence.list', prefix: '', only: 'attention' }).sequences,
    /** A holder takes numbers and is lost. */
    abandon(count = 1) {
      const values = Array.from(
        { length: count },
        () => granted(send({ op: 'sequence.reserve', ...about, owner: 'lost' })).value as string,
      )
      granted(send({ op: 'owner.release', owner: 'lost' }))
      return values
    },
    hasNoHole: () => [...documents].sort().at(-1) === text(documents.size),
  }
}

export function randomOf(seed: number): () => number {
  let state = seed
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return state / 2 ** 32
  }
}
