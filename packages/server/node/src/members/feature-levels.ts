import type { RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

/**
 * Tracks the highest feature level that each member's software supports, as the member last reported it in a handshake.
 * A member that has not reported since this node started may be of any version (docs/internals/contract.md,
 * "Versions").
 */
export class FeatureLevels implements Part {
  readonly #context: Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'members'>
  readonly #heard = new Map<number, number>()

  constructor(context: Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'members' | 'metrics'>) {
    this.#context = context
    const { environment, ledger, metrics } = context
    metrics.gauge(
      'tranca_feature_level',
      'What the cluster uses: all members can do it',
      () => ledger().level,
    )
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
   * undefined if the level cannot rise. A member that has not reported its level counts as supporting only level 1.
   *
   * @param optional the ids of members that are ignored if they have neither reported a level nor ever started in this
   *   cluster
   */
  due(optional: readonly number[] = []): RequestOf<'level.raised'> | undefined {
    const { ledger, members } = this.#context
    const levels = members
      .all()
      .flatMap(({ id, starts }) => this.of(id) ?? (starts === 0 && optional.includes(id) ? [] : 1))
    const level = Math.min(...levels)
    return levels.length > 0 && level > ledger().level ? { op: 'level.raised', level } : undefined
  }

  memberRemoved(id: number): void {
    this.#heard.delete(id)
  }

  status(): object {
    return { featureLevel: this.#context.ledger().level }
  }
}
