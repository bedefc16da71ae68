import type { Caller, CallOptions } from './caller.ts'

/** Work in the background whose result the cluster must hear before its session or connector closes. */
interface Task {
  /** Waits for a limited time, and never rejects. */
  wait(): Promise<unknown>
  /** Sends what is known, unless the work has ended. */
  abandon(): void
}

/** By the signal, which a caller shares with its wrappers. */
const tasks = new WeakMap<AbortSignal, Set<Task>>()

/** Returns a function that removes the task. */
export function beforeClose({ signal }: Caller, task: Task): () => void {
  const open = tasks.get(signal) ?? new Set()
  tasks.set(signal, open.add(task))
  return () => void open.delete(task)
}

/** Without tasks, it calls `close` at once. */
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
