import { join } from 'node:path'

/**
 * The files through which the processes of one container communicate. They lie in memory, and end with the container.
 */
export interface ContainerFiles {
  readonly folder: string
  /** The file with the process id of `tranca node supervise`. It exists while that command runs. */
  readonly supervisor: string
  /** The file that is written after each successful run of the renewal of certificates. */
  readonly renewed: string
}

/** Returns undefined outside the container image, which sets the variable `TRANCA_CONTAINER`. */
export function containerFiles(
  env: Readonly<Record<string, string | undefined>>,
): ContainerFiles | undefined {
  const folder = env.TRANCA_CONTAINER
  if (!folder) return undefined
  return { folder, supervisor: join(folder, 'supervisor'), renewed: join(folder, 'renewed') }
}
