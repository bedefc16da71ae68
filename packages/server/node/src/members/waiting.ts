import type { Sentence } from '@tranca/tool/sentences'
import type { Cancel } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { say } from '../texts/reports.ts'
import type { Membership } from './membership.ts'
import type { Lack } from './roll-call.ts'

/** The lookups for describing, in a message, the members for which this node waits. */
export interface Names {
  nameOf(id: number): string
  /**
   * Returns one sentence for each address of a member, which says why the member does not answer there. The list is
   * empty if the member was reached.
   */
  troublesOf(id: number): readonly Sentence[]
}

/**
 * Returns the messages for the administrator of a cluster that does not start or has no leader: which members or
 * entries are missing, and what to do.
 */
function waitingWords(lack: Lack, { nameOf, troublesOf }: Names): Sentence[] {
  const words: Sentence[] = []
  if (lack.unheard.length > 0) {
    const each = lack.unheard.map((id) => {
      const troubles = troublesOf(id)
      return troubles.length === 0
        ? `'${nameOf(id)}'`
        : say('unheard', { name: nameOf(id), trouble: troubles })
    })
    words.push(say('waits', { members: each }))
  }
  if (lack.empty.length > 0) {
    const each = lack.empty.map((id) => `'${nameOf(id)}'`).join(', ')
    words.push(say('cameEmpty', { names: each }))
  }
  if (lack.missing !== undefined) {
    const { from, to, by } = lack.missing
    words.push(say('entriesMissing', { from, to, name: nameOf(by) }))
  }
  return words
}

/**
 * Reports, in the log and in the health status, why this member does not take part in the cluster yet, has no vote, or
 * has no leader.
 */
export class Waiting implements Part {
  readonly #context: NodeContext
  readonly #membership: Pick<Membership, 'standing' | 'isRefused'>
  readonly #troublesOf: Names['troublesOf']
  #cancel: Cancel = () => {}

  constructor(
    context: NodeContext,
    membership: Pick<Membership, 'standing' | 'isRefused'>,
    troublesOf: Names['troublesOf'],
  ) {
    this.#context = context
    this.#membership = membership
    this.#troublesOf = troublesOf
  }

  /**
   * Starts to log periodically which members this node waits for. The log is the first place that an administrator
   * checks when a started member does not serve.
   */
  start(): void {
    this.#cancel = this.#context.environment.clock.after(limits.waitingLogMs, () => {
      const reasons = this.complaints()
      if (reasons.length > 0 && !this.#isLed)
        this.#context.logger.warn({ reasons: reasons.map(String) }, 'waits')
      this.start()
    })
  }

  stop(): void {
    this.#cancel()
  }

  /**
   * Returns the reason why this node does not take part in the cluster or has no vote. While there is no leader, also
   * returns the members and entries that an election lacks.
   */
  complaints(): Sentence[] {
    const { isRefused, standing } = this.#membership
    const { complaint, lack } = standing
    const own = complaint === undefined ? [] : [complaint]
    if (lack === undefined || isRefused || this.#isLed) return own
    const nameOf = (id: number) => this.#context.members.find(id)?.name ?? `member ${id}`
    return [...own, ...waitingWords(lack, { nameOf, troublesOf: this.#troublesOf })]
  }

  get #isLed(): boolean {
    const { members, replica } = this.#context
    return members.leader(replica()) !== undefined
  }
}
