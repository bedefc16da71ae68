// Names of earlier releases. `Owner#licensePool` is one too.

import type { Lease, LeaseUse } from './license.ts'

/** @deprecated Use `Lease`. */
export type LicensePool = Lease
/** @deprecated Use `LeaseUse`. */
export type PoolUse = LeaseUse
