/** Something for the history that has happened outside the ledger. */
export interface Note<Kind extends string = string> {
  readonly kind: Kind
  readonly name: string
  readonly by: string
  readonly value: string
  readonly reason: string
  readonly count: number
  /** When it first happened, by the monotonic clock of this process. */
  readonly firstMs: number
}

const REFUSALS_MAX = 100
const OTHERS_MAX = 2_000
/** As the wire allows. */
const COUNT_MAX = 1_000_000_000

/** Anybody can cause these, without the right to change anything. */
export function isRefusalKind(kind: string): boolean {
  return kind === 'signIn.refused' || kind === 'connection.refused' || kind === 'request.refused'
}

/** Equal for notes that differ only in time and count. */
export function noteKey({ kind, name, by, value, reason }: Note): string {
  return JSON.stringify([kind, name, by, value, reason])
}

/** What is left of a note when there is no room for it: it is counted with the others of its kind. */
export function withoutDetails<K extends string>(note: Note<K>): Note<K> {
  return { ...note, name: '', by: '', value: '', reason: '' }
}

export function summed<K extends string>(first: Note<K> | undefined, next: Note<K>): Note<K> {
  return first === undefined ? next : { ...first, count: Math.min(first.count + next.count, COUNT_MAX) }
}

/** Notes that wait for their way into the history. Equal ones become one, and refusals never take the room of others. */
export class NoteQueue<Kind extends string = string> {
  readonly #others = new Map<string, Note<Kind>>()
  readonly #refusals = new Map<string, Note<Kind>>()

  get size(): number {
    return this.#others.size + this.#refusals.size
  }

  add(note: Note<Kind>): void {
    const [notes, max] = isRefusalKind(note.kind)
      ? [this.#refusals, REFUSALS_MAX]
      : [this.#others, OTHERS_MAX]
    const kept = notes.size < max || notes.has(noteKey(note)) ? note : withoutDetails(note)
    const key = noteKey(kept)
    notes.set(key, summed(notes.get(key), kept))
  }

  /** The oldest ones; refusals come last. */
  take(max: number): Note<Kind>[] {
    const taken: Note<Kind>[] = []
    for (const notes of [this.#others, this.#refusals]) {
      for (const [key, note] of notes) {
        if (taken.length === max) return taken
        notes.delete(key)
        taken.push(note)
      }
    }
    return taken
  }
}
