import { rowBytes } from '../capacity/namespace.ts'
import { NamespaceTable } from '../capacity/namespace-table.ts'
import type { Holder } from '../contract.ts'
import type { Core } from '../core.ts'
import { Holding, type Owner } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { Row, RowKey } from '../rows.ts'

// A code reservation keeps other users from taking the same record code, like the ERP functions MayIUseCode and
// Leave1Code. It is exclusive, and requests never wait for it. Codes are separate from lock names, and each session has
// a limit on them.

/** A record code (such as a new customer's) that an owner has reserved. Its row is `k/<namespace>\0<code>`. */
export class CodeHold extends Holding implements Row {
  readonly key: string
  readonly sinceMs: number
  dirtyAt = -1
  stored = false
  gone = false

  constructor(owner: Owner, order: number, key: string, sinceMs: number) {
    super(owner, order)
    this.key = key
    this.sinceMs = sinceMs
  }

  get kind(): 'code' {
    return 'code'
  }

  view(): Holder {
    return {
      session: this.owner.session.id,
      client: this.owner.session.client,
      owner: this.owner.name,
      mode: 'exclusive',
      token: 0,
      sinceMs: this.sinceMs,
      count: 1,
    }
  }

  rowKey(): RowKey<'k'> {
    return `k/${this.key}`
  }

  rowValue() {
    return [this.owner.session.id, this.owner.name, this.sinceMs, this.order] as const
  }
}

export class Codes {
  readonly core: Core
  readonly table: NamespaceTable<CodeHold>

  constructor(core: Core) {
    this.core = core
    this.table = new NamespaceTable(core.namespaces, 'codes', rowBytes.code)
  }

  /**
   * Reserves a free record code for an owner. `name` is the code, and `key` is the code prefixed with its namespace.
   */
  hold(owner: Owner, key: string, name: string): void {
    const { core } = this
    const hold = new CodeHold(owner, core.nextOrder(), key, core.wallMs)
    this.add(hold)
    core.rows.mark(hold)
    core.emit('code.reserved', owner.session.namespace, name, owner.session.id, owner.name)
  }

  drop(hold: CodeHold, name = nameOf(hold.key)): void {
    const { owner } = hold
    const { session } = owner
    this.table.delete(hold.key)
    this.core.rows.remove(hold)
    session.codeCount -= 1
    owner.removeHolding(hold)
    this.core.emit('code.released', session.namespace, name, session.id, owner.name)
  }

  /**
   * Adds a reserved code to the table and to its owner. When the ledger is restored from its rows, call it in the order
   * in which the holdings were taken.
   */
  add(hold: CodeHold): void {
    this.table.set(hold.key, hold)
    hold.owner.session.codeCount += 1
    hold.owner.addHolding(hold)
  }
}
