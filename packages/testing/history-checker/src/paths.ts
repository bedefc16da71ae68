/**
 * One way the object may have come to the present moment: its state; which of the steps that are still open have
 * taken effect (`done`, ascending positions); which of those that may never happen did (`used`, likewise).
 */
export interface Path<State> {
  readonly state: State
  readonly done: readonly number[]
  readonly used: readonly number[]
}

/** What can be told of a path from now on: where it is, and the sorted kinds of the steps that it has used. */
export interface PathKey {
  readonly place: string
  readonly used: readonly string[]
}

/**
 * Paths of one moment. Of two that came to the same place, the one that used a part of the other's unknown steps can
 * do all that the other can, so the set keeps only that one.
 */
export class PathSet<State> {
  readonly #keyOf: (path: Path<State>) => PathKey
  readonly #places = new Map<string, { path: Path<State>; used: readonly string[] }[]>()

  constructor(keyOf: (path: Path<State>) => PathKey) {
    this.#keyOf = keyOf
  }

  /** Whether the path can do something that those before it cannot. */
  add(path: Path<State>): boolean {
    const { place, used } = this.#keyOf(path)
    const others = this.#places.get(place) ?? []
    if (others.some((other) => isPartOf(other.used, used))) return false
    this.#places.set(place, [...others.filter((other) => !isPartOf(used, other.used)), { path, used }])
    return true
  }

  list(): Path<State>[] {
    return [...this.#places.values()].flatMap((place) => place.map(({ path }) => path))
  }
}

/** Whether each element of the first sorted list is, as often, in the second one. */
function isPartOf(part: readonly string[], whole: readonly string[]): boolean {
  let at = 0
  for (const value of part) {
    while (at < whole.length && whole[at]! < value) at++
    if (whole[at] !== value) return false
    at++
  }
  return true
}
