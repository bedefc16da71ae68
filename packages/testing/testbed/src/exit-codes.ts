/** The exit codes of `npm run drill`, as in its help. */
export const exitCodes = { ok: 0, broken: 1, usage: 2, failed: 6, cannot: 69, interrupted: 130 } as const
