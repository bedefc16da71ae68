import { existsSync, readFileSync } from 'node:fs'
import { containerFiles } from '@tranca/tool/container'
import type { Io } from '../io.ts'

/** Whether `tranca node supervise` runs in this container. It starts the member as soon as node.yml exists. */
export function isSupervised(env: Io['env']): boolean {
  const files = containerFiles(env)
  return files !== undefined && existsSync(files.supervisor)
}

/** Returns the process id of `tranca node supervise`, or undefined if it does not run in this container. */
export function supervisorPid(env: Io['env']): number | undefined {
  return (isSupervised(env) && Number(readFileSync(containerFiles(env)!.supervisor, 'utf8'))) || undefined
}
