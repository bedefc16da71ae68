import { UsageError } from './usage-error.ts'

/**
 * Formats an error for people. A usage error points to `--help`. An error with a code of ours or of the system, such as
 * `EACCES`, shows its message. Any other error is a bug, and shows its stack.
 *
 * @param command as it is typed, such as `npm run bench`
 */
export function formatError(error: unknown, command: string): string {
  if (error instanceof UsageError) return `${error.message}\n${command} -- --help shows the options`
  if (!(error instanceof Error)) return String(error)
  const { code } = error as NodeJS.ErrnoException
  const isExpected = code !== undefined && !String(code).startsWith('ERR_')
  return isExpected ? error.message : (error.stack ?? error.message)
}
