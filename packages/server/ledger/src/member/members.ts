import type { RequestOf } from '@tranca/protocol'
import type { MemberMark, MemberView } from '../contract.ts'
import type { Core } from '../core.ts'
import type { History } from '../history/history.ts'
import type { Row, RowKey } from '../rows.ts'

/** The data that the ledger stores about one member of the cluster. Its row is `n/<id>`. */
export class Member implements Row {
  readonly id: number
  name = ''
  /** The address at which the other members connect to this member. */
  peer = ''
  /** The address at which clients connect to this member. */
  client = ''
  drained = false
  drainedMs = 0
  drainForMs = 0
  drainEndsMs = 0
  /** The number of times that this member has started, as far as it has reported. It never decreases. */
  starts = 0
  /**
   * The id of the member's latest process run (one start). If two runs report the same count of starts under different
   * ids, the member was started from an old copy of its data directory.
   */
  run = ''
  /**
   * The highest log index recorded for this member. It never decreases. A member that returns with a shorter log has
   * lost data on its disk.
   */
  lastIndex = 0
  /** The member's count of starts when it was last promoted to a voter. It never decreases. */
  promoted = 0
  /**
   * The generation of the member's machine, which grows each time that the machine is replaced. A process that reports
   * a lower generation runs on a replaced machine.
   */
  generation = 0
  /**
   * The wall clock time at which this member is to become the leader, or 0 if no such handover is planned. `leadBy`
   * names the administrator who planned it.
   */
  leadAtMs = 0
  leadBy = ''
  /**
   * The declared physical location of the member, such as a data center. Undefined if none was ever declared; the
   * members' configuration may then supply the first value.
   */
  place: string | undefined
  witness: boolean | undefined
  preferred = false
  /**
   * True if an administrator has made this member the leader although another member is preferred. The preference is
   * suspended until the leader changes again.
   */
  chosen = false
  dirtyAt = -1
  stored = false
  gone = false

  constructor(id: number) {
    this.id = id
  }

  rowKey(): RowKey<'n'> {
    return `n/${this.id}`
  }

  rowValue() {
    const { id, name, peer, client, starts, run, lastIndex, promoted, generation } = this
    const { drained, drainedMs, drainForMs, drainEndsMs, leadAtMs, leadBy } = this
    const { place, witness, preferred, chosen } = this
    return {
      id,
      name,
      peer,
      client,
      drained,
      drainedMs,
      drainForMs,
      drainEndsMs,
      starts,
      run,
      lastIndex,
      promoted,
      // Write these fields only when they are set.
      ...(leadAtMs > 0 && { leadAtMs, leadBy }),
      ...(generation > 0 && { generation }),
      ...(place !== undefined && { place }),
      ...(witness !== undefined && { witness }),
      ...(preferred && { preferred }),
      ...(chosen && { chosen }),
    }
  }
}

type Declaration = Pick<RequestOf<'member.declared'>, 'place' | 'witness' | 'preferred' | 'chosen'>

type Change = 'added' | 'moved' | 'drained' | 'undrained' | 'promoted'

/** The maximum number of removed members whose time of removal is stored. */
const REMOVED_MAX = 64

/** The list of the cluster's members, with their addresses and the facts that are recorded about each of them. */
export class Members {
  readonly core: Core
  readonly #history: History
  readonly table = new Map<number, Member>()

  constructor(core: Core, history: History) {
    this.core = core
    this.#history = history
  }

  set({ id, name, peer, client }: Pick<MemberView, 'id' | 'name' | 'peer' | 'client'>, by: string): void {
    const known = this.table.get(id)
    const member = known ?? new Member(id)
    if (id > this.core.memberId) this.core.memberId = id
    member.name = name
    member.peer = peer
    member.client = client
    this.table.set(id, member)
    this.#changed(member, known === undefined ? 'added' : 'moved', by, peer)
  }

  remove(id: number, wallMs: number, by: string): void {
    const member = this.table.get(id)
    if (member === undefined) return
    this.table.delete(id)
    this.core.rows.remove(member)
    this.core.removed = [...this.core.removed, { id, wallMs }].slice(-REMOVED_MAX)
    this.core.emitValue('member.changed', '', member.name, 0, by, 'removed')
    this.#history.write('member.removed', { name: member.name, by })
  }

  /**
   * Marks a member as drained (kept from leading, for maintenance). The drain ends after `forMs`, or only by an undrain
   * command if `forMs` is 0.
   */
  drain(member: Member, forMs: number, by: string): void {
    // If an already drained member is drained again, the start time stays that of the first drain, and the latest
    // request sets the end.
    if (!member.drained) member.drainedMs = this.core.wallMs
    member.drained = true
    member.drainForMs = forMs
    member.drainEndsMs = forMs > 0 ? this.core.timeMs + forMs : 0
    this.#changed(member, 'drained', by, forMs > 0 ? String(forMs) : '')
  }

  undrain(member: Member, by: string): void {
    member.drained = false
    member.drainedMs = 0
    member.drainForMs = 0
    member.drainEndsMs = 0
    this.#changed(member, 'undrained', by)
  }

  /**
   * Stores the wall clock time at which a member is to become the leader; `atMs` 0 clears the plan. If `by` is empty,
   * the cluster itself is clearing a plan that is due, and no line is written to the audit history.
   */
  plan(member: Member, atMs: number, by: string): void {
    if (member.leadAtMs === atMs) return
    member.leadAtMs = atMs
    member.leadBy = atMs > 0 ? by : ''
    this.core.rows.mark(member)
    if (by === '') return
    this.#history.write('leader.planned', { name: member.name, by, value: atMs > 0 ? String(atMs) : '' })
  }

  /**
   * Stores a member's declared settings: its location, and whether it is a witness or the preferred leader. At most one
   * member is preferred, and never a witness. A new preference cancels an administrator's manual choice of the leader.
   */
  declare(member: Member, { place, witness, preferred, chosen }: Declaration, by: string): void {
    if (place !== undefined && place !== (member.place ?? ''))
      this.#recordDeclaration(member, place === '' ? 'noPlace' : 'place', by, place)
    if (witness !== undefined && witness !== (member.witness ?? false))
      this.#recordDeclaration(member, witness ? 'witness' : 'noWitness', by)
    member.place = place ?? member.place
    member.witness = witness ?? member.witness
    member.chosen = chosen ?? member.chosen
    this.core.rows.mark(member)
    if (member.witness || preferred === false) this.#prefer(member, false, by)
    else if (preferred) {
      for (const { id } of this.list()) {
        const each = this.table.get(id)!
        this.#prefer(each, each === member, by)
        each.chosen = false
        this.core.rows.mark(each)
      }
    }
  }

  #prefer(member: Member, preferred: boolean, by: string): void {
    if (member.preferred === preferred) return
    member.preferred = preferred
    this.#recordDeclaration(member, preferred ? 'preferred' : 'notPreferred', by)
  }

  #recordDeclaration({ name }: Member, reason: string, by: string, value = ''): void {
    this.#history.write('member.declared', { name, by, value, reason })
  }

  /** Records a member's count of starts, last log index and machine generation. The stored values never decrease. */
  seen({ id, starts, run, lastIndex, generation = 0 }: MemberMark): void {
    const member = this.table.get(id)
    if (member === undefined) return
    const isNewRun = starts > member.starts || (starts === member.starts && member.run === '' && run !== '')
    if (!isNewRun && lastIndex <= member.lastIndex && generation <= member.generation) return
    if (isNewRun) {
      member.starts = starts
      member.run = run
    }
    member.generation = Math.max(generation, member.generation)
    member.lastIndex = Math.max(lastIndex, member.lastIndex)
    this.core.rows.mark(member)
  }

  promoted({ id, starts }: MemberMark, by: string): void {
    const member = this.table.get(id)
    if (member === undefined || starts <= member.promoted) return
    member.promoted = starts
    this.#changed(member, 'promoted', by)
  }

  /**
   * Returns when a member was removed, or undefined if it is still a member or never was one. `wallMs` is 0 if the time
   * is no longer stored. Ids are never reused, so an issued id that is not in the table was removed.
   */
  removed(id: number): { wallMs: number } | undefined {
    if (id > this.core.memberId || this.table.has(id)) return undefined
    return { wallMs: this.core.removed.find((one) => one.id === id)?.wallMs ?? 0 }
  }

  list() {
    return [...this.table.values()].map((member) => member.rowValue()).sort((a, b) => a.id - b.id)
  }

  /**
   * Marks a member's row as changed, emits an event and writes a line to the audit history. `by` is the administrator
   * who asked for the change, or empty if none did.
   */
  #changed(member: Member, what: Change, by: string, value = ''): void {
    this.core.rows.mark(member)
    this.core.emitValue('member.changed', '', member.name, 0, by, what)
    this.#history.write(`member.${what}`, { name: member.name, by, value })
  }
}
