import { idOf } from './saved-memory.ts'
import type { AlarmSettings, Target } from './settings.ts'

type Receivers = Pick<AlarmSettings, 'targets' | 'watcher'>

export function targetId({ command, mail, webhook }: Target): string {
  return idOf(mail ?? webhook ?? command!.join(' '))
}

/** Returns a name for the target that contains no secret: the mail address, the program, or the webhook's host. */
export function nameOfTarget({ command, mail, webhook }: Target): string {
  return mail ?? command?.[0] ?? new URL(webhook!).host
}

/** Returns the ids of the alarm targets and of the outside watcher. */
export function receiverIds({ targets, watcher }: Receivers): Set<string> {
  return new Set([...targets.map(targetId), ...(watcher === undefined ? [] : [idOf(watcher)])])
}

/** Returns a digest that is equal for all alarm settings with the same receivers. */
export function digestOfTargets(settings: Receivers): string {
  return idOf([...receiverIds(settings)].sort().join(' '))
}
