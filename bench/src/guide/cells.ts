/** The calls that are measured. A `request` is the guide's whole request; in `request-20ms` it works before its COMMIT. */
const calls = ['seat', 'lock', 'request', 'request-20ms'] as const
export type Call = (typeof calls)[number]

export const USERS_MAX = 64

/** One call with one number of users. Each user makes one call after the other. */
export interface Cell {
  readonly id: string
  readonly call: Call
  readonly users: number
}

export const cells: readonly Cell[] = calls.flatMap((call) =>
  [1, USERS_MAX].map((users) => ({ id: `${call}/${users}`, call, users })),
)

export const storesDocument = (call: Call): boolean => call.startsWith('request')

export const libraries = ['typescript', 'python', 'asyncio', 'java', 'dotnet'] as const

/** The programs that make the calls. `postgres` does without Tranca. */
export const clientNames = [...libraries, 'http', 'postgres'] as const
export type ClientName = (typeof clientNames)[number]
