import type { OperationName, ResultOf } from '@tranca/protocol'

/** Answers a read of the protocol. Undefined: it was refused, or no member leads. */
export type Read = (request: { readonly op: string } & Record<string, unknown>) => Promise<unknown>

/** What the cluster has of one program. */
export interface View {
  /** In the words of {@link fact}. */
  readonly facts: ReadonlySet<string>
  /** The facts of those locks that are exclusive. */
  readonly exclusive: ReadonlySet<string>
  /** The length of each queue, by the keys of a call. */
  readonly queued: ReadonlyMap<string, number>
  readonly confirmed: ReadonlySet<string>
}

export const fact = {
  lock: (owner: string, name: string) => `lock ${name} of ${owner}`,
  code: (owner: string, name: string) => `code ${name} of ${owner}`,
  permits: (owner: string, count: number) => `${count} permits of ${owner}`,
  license: (owner: string, user: string) => `license of ${owner} for ${user}`,
  units: (count: number) => `${count} units in use`,
  number: (owner: string, value: string) => `number ${value} of ${owner}`,
}

export const sequenceWidth = 6

export interface Subject {
  readonly namespace: string
  readonly product: number
  /** The program has asked for so many gapless numbers. */
  readonly numbers: number
}

/** Undefined: the cluster does not answer now. */
export async function viewOf(
  read: Read,
  { namespace, product, numbers }: Subject,
): Promise<View | undefined> {
  const [facts, exclusive, confirmed] = [new Set<string>(), new Set<string>(), new Set<string>()]
  const queued = new Map<string, number>()
  const values = Array.from({ length: numbers }, (_, at) => String(at + 1).padStart(sequenceWidth, '0'))
  const ask = <N extends OperationName>(op: N, fields: object) =>
    read({ op, ...fields }) as Promise<ResultOf<N> | undefined>
  const [codes, semaphore, grants, units, ...found] = await Promise.all([
    ask('code.list', { namespace, prefix: '', limit: 1_000 }),
    ask('semaphore.get', { namespace, name: 'permits' }),
    ask('license.grants', { product, limit: 1_000 }),
    ask('license.list', {}),
    ...values.map((value) =>
      ask('sequence.lookup', { namespace, name: 'gapless', scope: { company: '', branch: '' }, value }),
    ),
  ])
  if (codes === undefined || grants === undefined || units === undefined) return undefined
  for (let after: string | undefined = ''; after !== undefined;) {
    const asked: object = { namespace, prefix: '', limit: 1_000, ...(after !== '' && { after }) }
    const page = await ask('lock.list', asked)
    if (page === undefined) return undefined
    for (const lock of page.locks) {
      queued.set(lock.name, lock.queued)
      for (const { owner, mode } of lock.holders) {
        facts.add(fact.lock(owner, lock.name))
        if (mode === 'exclusive') exclusive.add(fact.lock(owner, lock.name))
      }
    }
    after = page.next
  }
  for (const { code, holder } of codes.codes) facts.add(fact.code(holder.owner, code))
  for (const { owner, count } of semaphore?.holders ?? []) facts.add(fact.permits(owner, count))
  queued.set('permits', semaphore?.queue.length ?? 0)
  for (const { owner, user } of grants.grants) facts.add(fact.license(owner, user))
  const pools = units.products.filter((pool) => pool.product === product)
  facts.add(fact.units(pools.reduce((sum, pool) => sum + pool.used, 0)))
  queued.set(
    'license',
    pools.reduce((sum, pool) => sum + pool.queued, 0),
  )
  for (const number of found) {
    if (number?.state === 'confirmed') confirmed.add(number.value)
    // The number of a lost holder stays in doubt, and nobody holds it.
    if (number?.state === 'reserved' || (number?.state === 'inDoubt' && number.document !== 'holderLost'))
      facts.add(fact.number(number.owner ?? '', number.value))
  }
  return { facts, exclusive, queued, confirmed }
}
