import { mistakeTexts } from '@tranca/client/internal'
import { counterKey } from '@tranca/protocol'
import type { DriverName } from '../drivers/programs.ts'
import type { Act, DriverAnswer, Form, Step } from '../drivers/protocol.ts'
import { type Case, type CaseName, cases, type Engine, type Outcome } from './cases.ts'
import { differences } from './differences.ts'
import type { Setting } from './site.ts'

// Turns a case into the act of one driver, and compares what has happened with the case.

export const WIDTH = 6
const FORMS: readonly Form[] = ['transaction', 'borrowed', 'draw', 'hook']
const FRAMEWORKS: readonly DriverName[] = ['python', 'sqlalchemy2', 'django', 'django6', 'java']
/** The message must name the cause to the application, in every driver. */
const SERIALIZATION_FAILURE = 'could not serialize access'

export const caseNames = Object.keys(cases) as CaseName[]

export function caseOf(name: CaseName): Case {
  return cases[name]
}

/** None: the driver cannot run the case. */
export function formsOf(name: CaseName, driver: DriverName): readonly Form[] {
  const { forms = FORMS, needsFramework } = caseOf(name)
  if (differenceOf(name, driver) === null) return []
  // AdvPL has one way to draw in a transaction.
  if (driver === 'advpl') return forms.slice(0, 1)
  // Django's programs draw only inside its own `atomic`.
  if (driver.startsWith('django')) return forms.filter((form) => form === 'hook')
  return forms.filter((form) => form !== 'hook' || !needsFramework || FRAMEWORKS.includes(driver))
}

/** @param isAlone it has a counter of its own, and writes into the table `document`. The others share `nf` and `invoice`. */
export function actOf(
  name: CaseName,
  id: number,
  form: Form,
  isAlone: boolean,
  namespace = '',
  given = caseOf(name),
): Act {
  const counter = isAlone ? { name: 'cases', company: `c${id}` } : { name: 'nf', company: '' }
  const { width = WIDTH, skipsVerify } = given
  // A sequence has one width.
  if (width !== WIDTH) counter.name += width
  const values: Record<string, string | number> = {
    table: isAlone ? 'document' : 'invoice',
    act: id,
    counter: counterKey(namespace, counter.name, { company: counter.company, branch: '', period: '' }),
    mine: id % 2,
    yours: 1 - (id % 2),
  }
  const steps = JSON.stringify(given.steps).replace(/\{(\w+)\}/g, (all, key: string) =>
    String(values[key] ?? all),
  )
  return {
    id,
    form,
    sequence: { ...counter, width },
    steps: JSON.parse(steps) as Step[],
    ...(skipsVerify && { skipsVerify }),
  }
}

/** What is wrong with the end of an act; undefined: nothing. Without `states`, it has shared its counter. */
export function complaintOf(
  name: CaseName,
  { client, engine, level }: Pick<Setting, 'client' | 'engine'> & Partial<Setting>,
  { error, message, late }: DriverAnswer,
  { rows, states, evidence }: Pick<Outcome, 'rows' | 'evidence'> & { readonly states?: readonly string[] },
  given = caseOf(name),
): string | undefined {
  const { outcome, onMariadb = outcome, or = [] } = given
  const expected = differenceOf(name, client, engine) ?? (engine === 'mariadb' ? onMariadb : outcome)
  // After that read, PostgreSQL may refuse the transaction because of any neighbor, also the client's own check of the table.
  const isRefused = given.readsTable && level === 'SERIALIZABLE' && message?.includes(SERIALIZATION_FAILURE)
  if (isRefused && rows === 0 && states?.every((state) => state === 'free')) return undefined
  const fits = (one: Outcome): boolean =>
    one.error === error &&
    one.rows === rows &&
    (states === undefined || one.states.join() === states.join()) &&
    (one.evidence === undefined || one.evidence.join() === evidence?.join()) &&
    (one.late === undefined || one.late.includes(late ?? ''))
  if ([expected, ...or].some(fits)) {
    // AdvPL has its own texts.
    if (client === 'advpl' || hasSharedText(error, message)) return undefined
    return `gave ${error} with a text that the other clients do not have: ${message}`
  }
  return `gave ${JSON.stringify({ error, rows, states, evidence, late })}, expected ${JSON.stringify(expected)}${message ? `: ${message}` : ''}`
}

/** An error with the code of a shared mistake has one of the generated texts. */
function hasSharedText(error: string | undefined, message = ''): boolean {
  const texts = Object.values(mistakeTexts).filter(({ code }) => code === error)
  return (
    texts.length === 0 || texts.some(({ text }) => text.split('{}').every((part) => message.includes(part)))
  )
}

function differenceOf(name: CaseName, driver: DriverName, engine?: Engine): Outcome | null | undefined {
  return differences.find(
    (one) => one.driver === driver && name in one.cases && [undefined, engine].includes(one.engine),
  )?.cases[name]
}
