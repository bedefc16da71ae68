// This file keeps the type names of earlier releases as aliases. The method `Owner#licensePool` is another such alias.

import type { Lease, LeaseUse } from './license.ts'

/** @deprecated Use `Lease`. */
export type LicensePool = Lease
/** @deprecated Use `LeaseUse`. */
export type PoolUse = LeaseUse
