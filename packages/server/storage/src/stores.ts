/**
 * The interface to the key-value store of the ledger's rows: LevelDB in a node, `diskStores` in tests and simulation.
 * Keys are ordered by their UTF-8 bytes.
 */
export interface Stores {
  /**
   * Opens a key-value store and locks it against other processes. Throws LOCKED if the store is in use, or
   * LEDGER_DAMAGED if it cannot be read.
   */
  open(path: string, options: { create: boolean }): Promise<Store>
  /** Deletes the files of a key-value store. The store must be closed. */
  remove(path: string): Promise<void>
  /** Opens a key-value store for reading only, without changing any file under `path`. */
  inspect(path: string): Promise<Store>
}

export type StoreOperation =
  | { readonly type: 'put'; readonly key: string; readonly value: Buffer }
  | { readonly type: 'del'; readonly key: string }

export interface Store {
  get(key: string): Promise<Buffer | undefined>
  /** Writes all `operations` atomically. They are durable when the promise resolves. */
  write(operations: readonly StoreOperation[]): Promise<void>
  /** Returns a read-only view of the current state of the store, which later writes do not affect. */
  view(): StoreView
  close(): Promise<void>
}

export interface StoreView {
  get(key: string): Promise<Buffer | undefined>
  /** Yields, in batches, the key-value pairs whose keys are at least `from` and less than `to`. */
  range(from: string, to: string): AsyncIterable<readonly (readonly [string, Buffer])[]>
  close(): Promise<void>
}
