import type { DutyRequest, RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

type Context = Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'logger' | 'members' | 'replica'>

/**
 * Tracks the heap size that each member last reported. The leader writes the smallest size into the log, so that
 * members with different heaps refuse the same requests for lack of memory.
 */
export class Heaps implements Part {
  readonly #context: Context
  /**
   * The heap size that each member reported, by member id. The value is undefined for a member that sent its handshake
   * without a heap size.
   */
  readonly #heard = new Map<number, number | undefined>()
  #isProposed = false

  constructor(context: Context) {
    this.#context = context
    this.#heard.set(context.config.id, context.environment.heapBytes)
  }

  heard({ id, heapBytes }: { readonly id: number; readonly heapBytes?: number | undefined }): void {
    if (id !== this.#context.config.id) this.#heard.set(id, heapBytes)
  }

  /** Returns the names of the members that have reported this heap size. */
  membersWith(heapBytes: number): string[] {
    const all = this.#context.members.all()
    return all.filter(({ id }) => this.#heard.get(id) === heapBytes).map(({ name }) => name)
  }

  /** Returns the command that stores the members' smallest heap size in the ledger, or undefined if no update is due. */
  due(): RequestOf<'memory.measured'> | undefined {
    const { ledger, members } = this.#context
    const all = members.all()
    const heapBytes = Math.min(...all.flatMap(({ id }) => this.#heard.get(id) ?? []))
    const known = ledger().heapBytes ?? Number.POSITIVE_INFINITY
    if (heapBytes === known || !Number.isFinite(heapBytes)) return undefined
    // Raise the stored heap size only after all members have reported, because a member that has not reported may have
    // the smallest heap.
    const mayChange = heapBytes < known || all.every(({ id }) => this.#heard.has(id))
    return mayChange ? { op: 'memory.measured', heapBytes } : undefined
  }

  serving(): void {
    this.#isProposed = false
    this.tick()
  }

  tick(): void {
    const running = this.#context.replica()
    if (this.#isProposed || !running?.isServing) return
    const duty = this.due()
    if (duty !== undefined) this.#isProposed = running.proposeFirst(duty)
  }

  applied(command: DutyRequest): void {
    if (command.op !== 'memory.measured') return
    this.#isProposed = false
    const { logger, replica } = this.#context
    if (replica()?.leadership.role !== 'leader') return
    const { heapBytes } = command
    logger.info({ heapBytes, members: this.membersWith(heapBytes) }, 'the smallest heap bounds the ledger')
  }

  memberRemoved(id: number): void {
    this.#heard.delete(id)
  }
}
