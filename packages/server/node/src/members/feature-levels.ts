import { levelMin, type RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Hello, Refused } from '../peers/greeting.ts'
import { conversionOf } from '../replica/conversion.ts'

/**
 * Tracks the highest feature level that each member's software supports, as the member last reported it in a handshake.
 * A member that has not reported since this node started may be of any version (docs/internals/contract.md,
 * "Versions").
 */
export class FeatureLevels implements Part {
  readonly #context: Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'members' | 'name'>
  readonly #heard = new Map<number, number>()

  constructor(
    context: Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'members' | 'metrics' | 'name'>,
  ) {
    this.#context = context
    const { environment, metrics } = context
    metrics.gauge('tranca_feature_level', 'What the cluster uses: all members can do it', () => this.#used)
    metrics.gauge(
      'tranca_feature_level_known',
      "What this member's version can do",
      () => environment.featureLevel,
    )
  }

  heard({ id, level }: { readonly id: number; readonly level: number }): void {
    this.#heard.set(id, level)
  }

  /**
   * Returns the highest feature level that a member supports, or undefined if the member has not reported one since
   * this node started.
   */
  of(id: number): number | undefined {
    const { config, environment } = this.#context
    return id === config.id ? environment.featureLevel : this.#heard.get(id)
  }

  /**
   * Returns the command that raises the cluster's feature level to the highest level that all members support, or
   * undefined if the level cannot rise. It cannot while a member has not reported its level.
   */
  due(): RequestOf<'level.raised'> | undefined {
    const { ledger, members } = this.#context
    const levels = members.all().map(({ id }) => this.of(id) ?? 0)
    const level = Math.min(...levels)
    return levels.length > 0 && level > ledger().level ? { op: 'level.raised', level } : undefined
  }

  /**
   * Returns the refusal for a member whose release cannot take part, or undefined if it can.
   *
   * @param isFounding true if neither that member nor this one belongs to a cluster yet
   */
  refusalOf({ name, level, foundingLevel }: Hello, isFounding: boolean): Refused | undefined {
    const { name: own } = this.#context
    // These two refusals have a code on which the other member keeps running, because its own cluster may still serve.
    if (level < levelMin) {
      const words = `'${name}' runs a release before 0.6.0, which cannot work with that of '${own}': stop all members, install the new release, and start all`
      return { code: 'unproved', words }
    }
    // Each founder builds the first rows itself, and different releases build different rows.
    if (isFounding && foundingLevel !== levelMin) {
      const words = `'${name}' and '${own}' run different releases, which cannot found a cluster together: install the same release on all members`
      return { code: 'unproved', words }
    }
    const used = this.#context.ledger().level
    if (level >= used) return undefined
    const words = `the cluster uses feature level ${used}, and the version of '${name}' knows levels up to ${level}: start a newer one there`
    return { code: 'outdated', words }
  }

  memberRemoved(id: number): void {
    this.#heard.delete(id)
  }

  status(): object {
    return { featureLevel: this.#used }
  }

  /** The feature level of this member's data. While old data is converted, it is below the level of the ledger's preview. */
  get #used(): number {
    const ledger = this.#context.ledger()
    return (conversionOf(ledger) ?? ledger).level
  }
}
