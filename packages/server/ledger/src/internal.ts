// The exports of this file are only for the other packages of this project, and are not a public API.

export { type Kind, kinds } from './capacity/namespace.ts'
export type { MemoryLimit } from './capacity/namespaces.ts'
export type { Capacity, Observed } from './capacity/report.ts'
export type { Sizes } from './capacity/sizes.ts'
export { type Limit, limitTable } from './limits.ts'
export type { LockContention } from './lock/contention.ts'
export type { LockMiss } from './lock/miss.ts'
export type { PreviewRun } from './preview/preview.ts'
export type { LicenseChange } from './preview/types.ts'
export { laterRevocations } from './recovery/revocations.ts'
export { isLeaseSession } from './session/counts.ts'
export type { Stop } from './stops/stops.ts'
