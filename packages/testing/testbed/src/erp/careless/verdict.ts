import { connect, reconcile } from '@tranca/client'
import type { DriverAnswer, Form } from '../drivers/protocol.ts'
import { complaintOf } from './acts.ts'
import type { CaseName } from './cases.ts'
import type { Company } from './company.ts'

export interface Played extends DriverAnswer {
  readonly id: number
  readonly name: CaseName
  readonly form: Form
}

export interface Result {
  readonly acts: number
  readonly invoices: number
  /** Acts that ended with an error of the library. */
  readonly named: number
  readonly broken: readonly string[]
}

const counter = { name: 'nf', scope: { company: '', branch: '' } }
export const LOST = 'transactionLost'

/** The numbers that a living client must still settle. */
export async function unsettledOf({ site, name: namespace }: Company): Promise<number> {
  const { admin } = site.cluster
  const { reserved } = await admin.request({ op: 'sequence.get', namespace, ...counter })
  const { numbers } = await admin.request({ op: 'sequence.inDoubt', namespace, limit: 1_000 })
  return (
    reserved.length +
    numbers.filter(({ name, document }) => name === counter.name && document !== LOST).length
  )
}

/** Holds the application's tables against the cluster, and against what each act was told. */
export async function judge(company: Company, played: readonly Played[]): Promise<Result> {
  const { site, server, name: namespace, copyName, setting } = company
  const { admin } = site.cluster
  const read = (database: string) =>
    server.query<{ number: string; act: number }>('SELECT number, act FROM invoice', database)
  const isEmergency = setting.client === 'emergency'
  const lost = new Set(played.filter(({ error }) => error === LOST).map(({ id }) => id))
  const hasRow = new Set(played.filter(({ name }) => name === 'committedEarly').map(({ id }) => id))
  const all = (await Promise.all([namespace, copyName].map(read))).flat()
  // Without the cluster, nobody can keep the number of a lost transaction in doubt. Only the error tells of it.
  const invoices = all.filter(({ act }) => !(isEmergency && lost.has(act) && !hasRow.has(act)))
  const broken: string[] = []
  for (const answer of played.filter((one) => !company.excuses(one))) {
    const { id, name, form } = answer
    const complaint = complaintOf(name, setting, answer, { rows: all.filter(({ act }) => act === id).length })
    if (complaint !== undefined) broken.push(`${name} as ${form} (act ${id}) ${complaint}`)
  }
  const { last = '' } = await admin.request({ op: 'sequence.get', namespace, ...counter })
  let doubts = 0
  for (
    let number = 1;
    number <= Math.max(Number(last), ...invoices.map((row) => Number(row.number)));
    number++
  ) {
    const value = String(number).padStart(6, '0')
    const documents = invoices.filter((row) => row.number === value).length
    const { state, document } = await admin.request({ op: 'sequence.lookup', namespace, ...counter, value })
    // The numbers of an emergency are gap records in the state `used`.
    const isRight = documents === 0 ? state === 'free' : state === 'confirmed' || state === 'gap'
    if (documents > 1) broken.push(`${value} is on ${documents} invoices`)
    else if (document === LOST) doubts += 1
    else if (!isRight) broken.push(`${value} is ${state}, and on ${documents} invoices`)
  }
  const heard = played
    .filter(({ id }) => lost.has(id))
    .reduce((sum, { numbers = [] }) => sum + numbers.length, 0)
  if (doubts > heard) broken.push(`${doubts} numbers are in doubt, and the application has heard of ${heard}`)
  broken.push(...(await prove(company, invoices)))
  const named = played.filter(({ error }) => error !== undefined && error !== 'failed').length
  return { acts: played.length, invoices: invoices.length, named, broken }
}

/** `reconcile` settles what the lost transactions have left. Then it must find two mistakes that no library can notice. */
async function prove(
  { site, name: namespace }: Company,
  invoices: readonly { readonly number: string }[],
): Promise<string[]> {
  const { addresses, members } = site.cluster
  const session = await connect({ addresses, namespace, ...members.network })
  const compare = (numbers: readonly string[], repair = false) =>
    reconcile(session, counter.name, async () => numbers, { graceMs: 0, repair })
  try {
    const numbers = invoices.map(({ number }) => number).sort()
    const broken = (await compare(numbers, true)).differences.map(
      ({ kind, from }) => `reconcile: ${from} is ${kind}`,
    )
    const { inDoubt } = await session.owner('drill').sequence(counter.name).get()
    if (inDoubt > 0) broken.push(`reconcile leaves ${inDoubt} numbers in doubt`)
    const [first = '', second = '', ...others] = numbers
    const found = (await compare([first, first, ...others])).differences.map(
      ({ kind, from }) => `${from} ${kind}`,
    )
    if (found.sort().join() !== `${first} twice,${second} lost`)
      broken.push(`reconcile finds [${found}] of two mistakes`)
    return broken
  } finally {
    await session.close()
  }
}
