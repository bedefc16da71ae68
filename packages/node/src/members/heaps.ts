import { type DutyRequest, duties, type RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

type Context = Pick<NodeContext, 'config' | 'environment' | 'ledger' | 'logger' | 'members' | 'replica'>

/**
 * The members' heaps, as each said last. The leader writes the smallest into the log, so that members with different heaps
 * refuse the same requests.
 */
export class Heaps implements Part {
  readonly #context: Context
  /** A member that tells no heap has been heard all the same. */
  readonly #heard = new Map<number, number | undefined>()
  #isProposed = false

  constructor(context: Context) {
    this.#context = context
    this.#heard.set(context.config.id, context.environment.heapBytes)
  }

  heard({ id, heapBytes }: { readonly id: number; readonly heapBytes?: number | undefined }): void {
    if (id !== this.#context.config.id) this.#heard.set(id, heapBytes)
  }

  /** The names of the members that have told this size. */
  membersWith(heapBytes: number): string[] {
    const all = this.#context.members.all()
    return all.filter(({ id }) => this.#heard.get(id) === heapBytes).map(({ name }) => name)
  }

  /** @param level the feature level at which the duty would be applied */
  due(level: number): RequestOf<'memory.measured'> | undefined {
    if (level < duties['memory.measured'].level) return undefined
    const { ledger, members } = this.#context
    const all = members.all()
    const heapBytes = Math.min(...all.flatMap(({ id }) => this.#heard.get(id) ?? []))
    const known = ledger().heapBytes ?? Number.POSITIVE_INFINITY
    if (heapBytes === known || !Number.isFinite(heapBytes)) return undefined
    // One that has not been heard may still have the smallest.
    const mayChange = heapBytes < known || all.every(({ id }) => this.#heard.has(id))
    return mayChange ? { op: 'memory.measured', heapBytes } : undefined
  }

  serving(): void {
    this.#isProposed = false
    this.tick()
  }

  tick(): void {
    const { ledger, replica } = this.#context
    const running = replica()
    if (this.#isProposed || !running?.isServing) return
    const duty = this.due(ledger().level)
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
