import { HardlockError } from './errors.ts'
import type { FoundDevice } from './hardlock.ts'
import { limits } from './limits.ts'

/**
 * The devices that were found at all places. A device that cannot be read is left out and does not hide the
 * others. If no device can be read, the first reason is thrown. A device that has disappeared in the meantime
 * is not a reason.
 */
export async function readable<Place>(
  places: readonly Place[],
  read: (place: Place) => Promise<FoundDevice>,
): Promise<FoundDevice[]> {
  const found: FoundDevice[] = []
  let reason: HardlockError | undefined
  for (const place of places.slice(0, limits.devicesMax)) {
    try {
      found.push(await read(place))
    } catch (error) {
      if (!(error instanceof HardlockError)) throw error
      if (error.code !== 'LOST') reason ??= error
    }
  }
  if (found.length === 0 && reason) throw reason
  return found
}
