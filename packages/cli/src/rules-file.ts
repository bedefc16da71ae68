import type { RequestOf } from '@tranca/client'
import { MIB } from '@tranca/tool/saved-text'
import { checkSettings, readYaml } from '@tranca/tool/settings'
import { z } from 'zod'

type Rule = RequestOf<'license.rules'>['rules'][number]

export interface RulesFile {
  readonly rules: readonly Rule[]
  readonly version?: number | undefined
  readonly usageDays?: number | undefined
}

/** The size limit of a rules file. It fits the longest output of `license rules -o json`, saved as UTF-16. */
const SIZE_MAX = 8 * MIB

/**
 * Reads a file of license rules: a list, a map with `rules` and `usageDays`, or the output of `license rules -o json`.
 * Unknown fields are refused, because a rule with a misspelled product or subject would apply to all.
 * @throws FileError
 */
export function readRules(file: string): RulesFile {
  const parsed = readYaml(file, { sizeMax: SIZE_MAX })
  if (Array.isArray(parsed.value)) return { rules: checkSettings(parsed, file, rules) }
  const { version, ...rest } = checkSettings(parsed, file, wholeFile)
  return { ...rest, version: version ?? undefined }
}

const everybody = { type: 'all', value: '' } as const

const subject = z.strictObject({
  type: z.enum(['user', 'group', 'host', 'company', 'network', 'all']).default('all'),
  value: z.string().default(''),
})

/** The field that holds the number of each kind of license rule, if it has one. */
const measures = {
  reserve: 'amount',
  max: 'amount',
  include: undefined,
  exclude: undefined,
  idle: 'ms',
  linger: 'ms',
  overdraft: 'amount',
  borrowMax: 'amount',
} as const satisfies Record<Rule['kind'], 'amount' | 'ms' | undefined>

/** The schema of one license rule. The cluster checks the rest, such as limits and the form of a network. */
const rule = z
  .strictObject({
    kind: z.enum(Object.keys(measures) as Rule['kind'][]),
    product: z.int().min(0).default(0),
    subject: z.preprocess((given) => (given === 'all' ? everybody : given), subject.nullish()),
    amount: z.int().min(0).nullish(),
    ms: z.int().min(0).nullish(),
  })
  .superRefine((given, context) => {
    const refuse = (path: string[], message: string, portuguese: string) =>
      context.addIssue({ code: 'custom', path, message, params: { 'pt-BR': portuguese } })
    const { kind } = given
    const { type, value } = given.subject ?? everybody
    if (given.subject === null && measures[kind] === undefined) {
      refuse(['subject'], 'empty; expected type and value', 'vazio; esperava-se type e value')
    }
    if (type === 'all' && value !== '' && value !== '*') {
      refuse(
        ['subject', 'value'],
        'expected a type for this value: user, group, host, company or network',
        'esperava-se um type para este valor: user, group, host, company ou network',
      )
    }
    if (type !== 'all' && value.trim() === '') refuse(['subject', 'value'], 'missing', 'falta')
    if (type === 'network' && /\/\s*$/.test(value)) {
      refuse(
        ['subject', 'value'],
        'expected a range such as 10.1.0.0/16',
        'esperava-se algo como 10.1.0.0/16',
      )
    }
    for (const field of ['amount', 'ms'] as const) {
      const isUsed = field === measures[kind]
      if (isUsed && typeof given[field] !== 'number') refuse([field], 'missing', 'falta')
      if (!isUsed && given[field]) {
        refuse([field], `a rule ${kind} has no such field`, `uma regra ${kind} não tem este campo`)
      }
    }
  })
  .transform(({ kind, product, subject, ...numbers }): Rule => {
    const field = measures[kind]
    return { kind, product, subject: subject ?? everybody, ...(field && { [field]: numbers[field] }) }
  })

const rules = z.array(rule)

const wholeFile = z.strictObject({
  version: z.int().min(0).nullish(),
  usageDays: z.int().min(0).optional(),
  rules,
})
