// This file keeps the type names of earlier releases as aliases. The method `Owner#licensePool` is another such alias.

import type { EmergencyEvents } from './emergency/emergency.ts'
import type { EmergencyAwareGrant } from './emergency/emergency-aware-grant.ts'
import type {
  EmergencyAwareDraw,
  EmergencyAwareLock,
  EmergencyAwareOwner,
} from './emergency/emergency-aware-owner.ts'
import type { EmergencyAwareSession } from './emergency/emergency-aware-session.ts'
import type { EmergencyAwareNumber } from './emergency/fallback-numbers.ts'
import type { Lease, LeaseUse } from './license.ts'

/** @deprecated Use `Lease`. */
export type LicensePool = Lease
/** @deprecated Use `LeaseUse`. */
export type PoolUse = LeaseUse
/** @deprecated Use `EmergencyAwareSession`. */
export type SteadySession = EmergencyAwareSession
/** @deprecated Use `EmergencyAwareOwner`. */
export type SteadyOwner = EmergencyAwareOwner
/** @deprecated Use `EmergencyAwareGrant`. */
export type SteadyGrant = EmergencyAwareGrant
/** @deprecated Use `EmergencyAwareDraw`. */
export type SteadyDraw = EmergencyAwareDraw
/** @deprecated Use `EmergencyAwareLock`. */
export type SteadyLock = EmergencyAwareLock
/** @deprecated Use `EmergencyAwareNumber`. */
export type SteadyNumber = EmergencyAwareNumber
/** @deprecated Use `EmergencyEvents`. */
export type SteadyEvents = EmergencyEvents
