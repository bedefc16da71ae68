import type { Ledger } from '@tranca/ledger'
import type { ResultOf } from '@tranca/protocol'
import type { Metrics } from '../parts/metrics.ts'
import { type ValidationFailure, validationFailures } from './validation-answer.ts'

const states = ['unlicensed', 'valid', 'contingency', 'expired', 'restricted', 'emergency']

/** The Prometheus metrics about licenses: units, denials, online validations and the validity of the license key. */
export class LicenseMetrics {
  readonly #denials
  readonly #validations

  constructor(metrics: Metrics, ledger: () => Ledger) {
    this.#denials = metrics.counter(
      'tranca_license_denials_total',
      'Check-outs refused by this leader, by cause; only those of homologation have the label installation',
      ['cause', 'installation'],
    )
    this.#validations = metrics.counter(
      'tranca_license_validations_total',
      'Online validations that this leader has tried, by result',
      ['result'],
    )
    for (const result of ['validated', ...validationFailures]) this.#validations.inc({ result }, 0)
    const validity = () => listOf(ledger())?.validity
    metrics.gauge(
      'tranca_license_validated_seconds',
      'Unix time of the last online validation (before the first: of the key installation); 0 without a key',
      () => (validity()?.validatedMs ?? 0) / 1000,
    )
    const perProduct = (name: string, help: string, value: (product: Product) => number) =>
      metrics.gaugeBy(name, help, ['product', 'name', 'installation'], () =>
        (listOf(ledger())?.products ?? []).map((each) => {
          const { product, name, installation } = each
          return [{ product: String(product), name, installation }, value(each)]
        }),
      )
    perProduct('tranca_license_units_in_use', 'Units in use', ({ used }) => used)
    perProduct('tranca_license_units', 'Units in force, overdraft included', ({ total, overdraft }) => {
      return total + overdraft
    })
    perProduct('tranca_license_queued', 'Check-outs that wait', ({ queued }) => queued)
    metrics.gaugeBy(
      'tranca_license_validity',
      '1 for the current state of the installed key',
      ['state'],
      () => {
        const now = validity()?.state
        return states.map((state) => [{ state }, Number(state === now)])
      },
    )
    metrics.gauge(
      'tranca_license_end_seconds',
      'Unix time at which the license ends; 0 if no license is valid',
      () => (validity()?.endMs ?? 0) / 1000,
    )
  }

  validationEnded(result: 'validated' | ValidationFailure): void {
    this.#validations.inc({ result })
  }

  denied(cause: string, isHomologation: boolean): void {
    this.#denials.inc(isHomologation ? { cause, installation: 'homologation' } : { cause })
  }
}

type Listed = ResultOf<'license.list'>
type Product = Listed['products'][number]

function listOf(ledger: Ledger): Listed | undefined {
  const answer = ledger.query({ op: 'license.list' })
  return answer.ok ? (answer.value as Listed) : undefined
}
