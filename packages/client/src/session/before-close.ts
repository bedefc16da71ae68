import type { Caller, CallOptions } from './caller.ts'

/** A background task whose result must be sent to the cluster before the task's session or connector closes. */
interface Task {
  /** Waits for the background task to finish, but only for a limited time. Never rejects. */
  wait(): Promise<unknown>
  /**
   * Reports the state of an unfinished background task to the cluster, as far as that state is known. Does nothing if
   * the task has finished.
   */
  abandon(): void
}

/**
 * The unfinished background tasks of each session or connector. The map's key is the abort signal of the session or
 * connector, because wrapper objects around it have the same signal and must find the same tasks.
 */
const tasks = new WeakMap<AbortSignal, Set<Task>>()

/**
 * Registers a background task that the session or connector waits for before it closes. Returns a function that
 * unregisters the task.
 */
export function beforeClose({ signal }: Caller, task: Task): () => void {
  const open = tasks.get(signal) ?? new Set()
  tasks.set(signal, open.add(task))
  return () => void open.delete(task)
}

/**
 * Waits for the caller's background tasks as long as the options allow, abandons the unfinished tasks, and then calls
 * `close`. If there are no tasks, `close` is called synchronously.
 */
export async function closeAfterTasks(
  caller: Caller,
  options: CallOptions,
  close: () => Promise<unknown>,
): Promise<void> {
  const open = tasks.get(caller.signal)
  if (open?.size) {
    const waits = Promise.all([...open].map((task) => task.wait()))
    await caller.within(waits, 'close', options).catch(() => undefined)
    for (const task of open) task.abandon()
  }
  await close()
}
