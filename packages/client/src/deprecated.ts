// This file keeps the type names of earlier releases as aliases. The method `Owner#licensePool` is another such alias.

import type { Lease, LeaseUse } from './license.ts'

/** @deprecated Use `Lease`. */
export type LicensePool = Lease
/** @deprecated Use `LeaseUse`. */
export type PoolUse = LeaseUse
/** @deprecated Use `EmergencyEvents`. */
export type { EmergencyEvents as SteadyEvents } from './emergency/emergency.ts'
/** @deprecated Use `EmergencyAwareGrant`. */
export type { EmergencyAwareGrant as SteadyGrant } from './emergency/emergency-aware-grant.ts'
/** @deprecated Use `EmergencyAwareOwner`. */
/** @deprecated Use `EmergencyAwareDraw`. */
/** @deprecated Use `EmergencyAwareLock`. */
export type {
  EmergencyAwareDraw as SteadyDraw,
  EmergencyAwareLock as SteadyLock,
  EmergencyAwareOwner as SteadyOwner,
} from './emergency/emergency-aware-owner.ts'
/** @deprecated Use `EmergencyAwareSession`. */
export type { EmergencyAwareSession as SteadySession } from './emergency/emergency-aware-session.ts'
/** @deprecated Use `EmergencyAwareNumber`. */
export type { EmergencyAwareNumber as SteadyNumber } from './emergency/fallback-numbers.ts'
