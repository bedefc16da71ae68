// Files that only their owner may read. Windows ignores the mode of a file, so there it gets an access list instead.
import { execFile, execFileSync } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { win32 } from 'node:path'

export const MODE_SECRET = 0o600

/**
 * The security ids of Windows's system account and of its administrators. Their names would depend on the language of
 * Windows.
 */
export const WINDOWS_ADMINISTRATORS = ['*S-1-5-18', '*S-1-5-32-544'] as const
/**
 * The security id that stands for a file's owner: the user who made it, or the service's account for its own backups.
 */
const OWNER = '*S-1-3-4'
const options = { timeout: 30_000, windowsHide: true } as const

/**
 * Writes a file that must not exist. If the mode is {@link MODE_SECRET}, it is closed to others before it has content.
 *
 * @param text empty if another program fills the file
 */
export function writeNewFile(file: string, text: string, mode: number, { flush = true } = {}): void {
  const descriptor = openSync(file, 'wx', mode)
  try {
    if (needsAccessList(mode)) setAccessList(file)
    writeFileSync(descriptor, text, { flush })
  } finally {
    closeSync(descriptor)
  }
}

/**
 * On Windows, closes a new secret file to other users by an access list. It is asynchronous, so that it does not block
 * a member.
 */
export async function protectNewFile(file: string, mode: number): Promise<void> {
  if (!needsAccessList(mode)) return
  const error = await new Promise<Error | null>((resolve) =>
    execFile(...accessCommand(file), options, resolve),
  )
  if (error !== null) warnOpen(file, error.message)
}

function setAccessList(file: string): void {
  try {
    execFileSync(...accessCommand(file), { ...options, stdio: 'ignore' })
  } catch (error) {
    warnOpen(file, (error as Error).message)
  }
}

function needsAccessList(mode: number): boolean {
  return process.platform === 'win32' && mode === MODE_SECRET
}

function accessCommand(file: string): [program: string, args: string[]] {
  // Run icacls by its whole path, because Windows would look in the current folder first.
  const program = win32.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', 'icacls.exe')
  const grants = [...WINDOWS_ADMINISTRATORS, OWNER].map((account) => `${account}:F`)
  return [program, [win32.resolve(file), '/inheritance:r', '/grant:r', ...grants, '/q']]
}

/**
 * Warns that a secret file got no access list. A USB stick or a share may support none, and that must not stop a backup
 * or the recovery file.
 */
function warnOpen(file: string, reason: string): void {
  const message = `${file}: icacls failed (${reason}). Everybody who may read its folder can read this secret`
  process.emitWarning(message, { code: 'TRANCA_ACCESS_LIST' })
}
