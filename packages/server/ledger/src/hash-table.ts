/**
 * A hash map for string keys that are added and deleted all the time. The Map of V8 keeps deleted entries in its chains
 * until it grows, so a hot key in a large Map makes it walk over thousands of old entries (40 us measured at 400 000
 * entries). This table removes a deleted entry at once. The order of iteration has no meaning.
 *
 * In a large table, nearly every lookup is a CPU cache miss. So there are twice as many buckets as entries, and entries
 * in one bucket are distinguished by their hash before the key is read.
 */
export class HashTable<V> {
  #buckets: (Entry<V> | undefined)[] = new Array(BUCKETS_MIN)
  size = 0

  get(key: string): V | undefined {
    const hash = hashOf(key)
    let entry = this.#buckets[hash & (this.#buckets.length - 1)]
    while (entry !== undefined && !isOf(entry, hash, key)) entry = entry.next
    return entry?.value
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  set(key: string, value: V): void {
    const hash = hashOf(key)
    const at = hash & (this.#buckets.length - 1)
    const first = this.#buckets[at]
    for (let entry = first; entry !== undefined; entry = entry.next) {
      if (!isOf(entry, hash, key)) continue
      entry.value = value
      return
    }
    this.#buckets[at] = { key, hash, value, next: first }
    this.size += 1
    if (this.size * 2 > this.#buckets.length) this.#resize(this.#buckets.length * 2)
  }

  delete(key: string): boolean {
    const hash = hashOf(key)
    const at = hash & (this.#buckets.length - 1)
    let before: Entry<V> | undefined
    for (let entry = this.#buckets[at]; entry !== undefined; entry = entry.next) {
      if (!isOf(entry, hash, key)) {
        before = entry
        continue
      }
      if (before === undefined) this.#buckets[at] = entry.next
      else before.next = entry.next
      this.size -= 1
      const { length } = this.#buckets
      if (length > BUCKETS_MIN && this.size < length >> 4) this.#resize(length >> 1)
      return true
    }
    return false
  }

  *values(): Generator<V> {
    for (const first of this.#buckets) {
      for (let entry = first; entry !== undefined; entry = entry.next) yield entry.value
    }
  }

  #resize(length: number): void {
    const buckets: (Entry<V> | undefined)[] = new Array(length)
    for (const first of this.#buckets) {
      for (let entry = first; entry !== undefined;) {
        const { next } = entry
        const at = entry.hash & (length - 1)
        entry.next = buckets[at]
        buckets[at] = entry
        entry = next
      }
    }
    this.#buckets = buckets
  }
}

interface Entry<V> {
  readonly key: string
  readonly hash: number
  value: V
  next: Entry<V> | undefined
}

function isOf<V>(entry: Entry<V>, hash: number, key: string): boolean {
  return entry.hash === hash && entry.key === key
}

const BUCKETS_MIN = 4

/**
 * Returns the FNV-1a hash of the string's code units, with the upper bits mixed into the lower bits, which choose the
 * bucket. Rows store such hashes, so this function must never change.
 */
export function hashOf(key: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < key.length; at += 1) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193)
  return hash ^ (hash >>> 15)
}
