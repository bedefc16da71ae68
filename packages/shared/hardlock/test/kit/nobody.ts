import { chmodSync } from 'node:fs'

/**
 * Takes the right to open a file from this process, or gives it back. Root may open everything, so it is somebody else
 * for that time.
 */
export function asNobody(file: string, forbidden: boolean): void {
  if (!forbidden) process.seteuid?.(process.getuid?.() ?? 0)
  chmodSync(file, forbidden ? 0o000 : 0o600)
  if (forbidden && process.getuid?.() === 0) process.seteuid?.(65_534)
}
