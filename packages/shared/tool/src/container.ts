import { join } from 'node:path'

/** What the processes of one container tell each other. These files lie in memory, and end with the container. */
export interface ContainerFiles {
  readonly folder: string
  /** Exists while `tranca node supervise` runs, and contains its process id. */
  readonly supervisor: string
  /** Written after each successful run of the renewal. */
  readonly renewed: string
}

/** Undefined outside the container image, which sets the variable. */
export function containerFiles(
  env: Readonly<Record<string, string | undefined>>,
): ContainerFiles | undefined {
  const folder = env.TRANCA_CONTAINER
  if (!folder) return undefined
  return { folder, supervisor: join(folder, 'supervisor'), renewed: join(folder, 'renewed') }
}
