import {
  byCause,
  diagnose,
  type Facts,
  type FindingCode,
  type Severity,
  type TopicFinding,
  urgency,
} from '@tranca/health'
import { identityOf, occasionOf } from '@tranca/health/internal'
import { wordings } from './wordings.ts'

/** A finding that needs somebody's attention. The page has the words. Its values are also fields of the entry. */
export interface Attention extends Omit<TopicFinding, 'severity'> {
  readonly level: Exclude<Severity, 'ok'>
  readonly kind: string
  /** True if the problem is over. The timeline has its details. */
  readonly isPast?: true
  /** The member that the finding is about. */
  readonly member?: string
  /** `values.reason` in Portuguese, if a member said it in English. */
  readonly reasonPtBr?: string
}

/** Translates an English sentence of a member, in place of the monitor's own texts. */
export type Translate = (sentence: string, language: 'pt-BR') => string

/** The `kind` under which programs know some findings. For all other findings, the kind is the code. */
const kinds: Partial<Readonly<Record<FindingCode, string>>> = {
  licenseMissing: 'validity',
  licenseEnds: 'validity',
  licenseGap: 'validity',
  licenseEnded: 'validity',
  licenseEmergency: 'validity',
  licenseRestricted: 'validity',
  licenseNotValidated: 'validity',
  validationFails: 'validation',
  productFull: 'full',
  productOver: 'full',
  productQueued: 'full',
  homologationFull: 'full',
  productNearlyFull: 'near',
  memberSilent: 'gone',
  memberNotJoined: 'gone',
  addressTrouble: 'address',
  sequencesHeld: 'restored',
  sequenceEnds: 'sequence',
  gapsDue: 'gaps',
  gapsOverdue: 'gaps',
}

/** The findings of `tranca doctor` that are not `ok`: the causes of an outage first, then the most urgent. */
export function attentionTo(facts: Facts, translate: Translate | undefined): Attention[] {
  const found = diagnose(facts).flatMap(({ severity: level, ...finding }): Attention[] => {
    if (level === 'ok') return []
    const { name, reason } = finding.values
    const member = facts.best.members.find((each) => finding.topic === 'cluster' && each.name === name)?.name
    const reasonPtBr =
      typeof reason === 'string' ? inPortuguese(reason, finding.problem, translate) : undefined
    const kind = kinds[finding.code] ?? finding.code
    return [
      {
        ...finding.values,
        ...finding,
        level,
        kind,
        ...(occasionOf({ ...finding, severity: level }) !== undefined && { isPast: true }),
        ...(member && { member }),
        ...(reasonPtBr && { reasonPtBr }),
      },
    ]
  })
  const rank = ({ level, outage }: Attention) => (outage ? -1 : urgency[level])
  // The problems that are already listed, so that one which several members report makes only one entry.
  const said = new Set<unknown>()
  return found
    .toSorted((one, other) => rank(one) - rank(other))
    .filter(({ code, problem }) => {
      if (problem === undefined || (code !== 'complaint' && code !== 'warning')) return true
      const identity = identityOf(problem)
      return !said.has(identity) && said.add(identity)
    })
}

/** One card of the first page. */
export interface Card {
  readonly finding: Attention
  readonly details: readonly Attention[]
}

/** Groups the findings into one card for each cause, the worst first. */
export function cardsOf(attention: readonly Attention[]): Card[] {
  const [first, ...others] = attention
  if (first?.code === 'nobodyAnswers') return [{ finding: first, details: others }]
  return byCause(attention.map((one) => ({ ...one, severity: one.level }))).map(({ finding, details }) => ({
    finding,
    details,
  }))
}

function inPortuguese(
  reason: string,
  problem: TopicFinding['problem'],
  translate: Translate | undefined,
): string {
  if (translate !== undefined) return translate(reason, 'pt-BR')
  return problem === undefined ? wordings['pt-BR'].phrase(reason) : wordings['pt-BR'].problem(problem)
}

/** Returns the findings for a cluster in which no member answers. They name the last known members. */
export function attentionToSilence(
  members: readonly { name: string; client: string }[],
  isSlow: boolean,
): Attention[] {
  const about = { level: 'bad', topic: 'cluster' } as const
  if (isSlow) return [{ ...about, kind: 'clusterSlow', code: 'clusterSlow', values: {} }]
  return [
    { ...about, kind: 'nobodyAnswers', code: 'nobodyAnswers', values: {}, outage: true },
    ...members.map(({ name, client }): Attention => {
      const values = { client, name, reason: 'silent' }
      return { ...about, kind: 'gone', code: 'memberSilent', values, member: name }
    }),
  ]
}
