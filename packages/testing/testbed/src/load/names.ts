import { sequenceSpecs } from '@tranca/drill/internal'

export { lockName, SCOPE } from '@tranca/drill/internal'

/** Where the clients of a drill work, and on what. */
export const NAMESPACE = 'drill'
export const FAST = 'fast'
export const GAPLESS = 'gapless'

export const specs = { [FAST]: sequenceSpecs.fast, [GAPLESS]: sequenceSpecs.gapless } as const
