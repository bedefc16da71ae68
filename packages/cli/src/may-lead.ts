import type { NodeStatus } from '@tranca/client'
import type { Context } from './context.ts'
import { formatDuration, formatMoment } from './durations.ts'

/** Whether a member's hardlock allows it to lead, and the details of that hardlock. */
export interface MayLead {
  readonly may: boolean
  /** The serial of the member's present or last hardlock. */
  readonly serial: string
  readonly model: string
  /** How long ago the member last proved its hardlock to the member that was asked. */
  readonly provedAgoMs?: number | undefined
  /** The code of the reason why the member may not lead. `sinceMs` is the time at which its device went missing. */
  readonly trouble?: string | undefined
  readonly sinceMs?: number | undefined
}

/**
 * Returns the state of a member's hardlock, or undefined if the license key requires none.
 * @param best the status of the leader or the best-informed member, which says whether the member may lead
 * @param said the member's own status, which has the reason if it may not. It is undefined if it did not answer.
 */
export function mayLead(best: NodeStatus, id: number, said: NodeStatus | undefined): MayLead | undefined {
  if (best.hardlock === undefined) return undefined
  const shown = best.hardlock.members.find((member) => member.id === id)
  const devices = said?.hardlock?.devices ?? []
  const device = devices.find((each) => each.serial !== '') ?? devices[0]
  return {
    may: shown?.mayLead ?? false,
    serial: shown?.serial || (device?.serial ?? ''),
    model: device?.model ?? '',
    provedAgoMs: shown?.mayLead ? shown.agoMs : undefined,
    trouble: shown?.mayLead ? undefined : troubleOf(said, device),
    sinceMs: device?.serial === '' ? Date.now() - device.forMs : undefined,
  }
}

function troubleOf(
  said: NodeStatus | undefined,
  device: { trouble?: string | undefined } | undefined,
): string {
  if (said === undefined) return 'unreachable'
  if (device === undefined) return 'notConfigured'
  return device.trouble ?? 'notProved'
}

/** Says whether a member may lead, such as "yes, proved 4 s ago" or "no: absent since 10:14". */
export function mayLeadText({ texts }: Context, found: MayLead): string {
  const { may, provedAgoMs = 0 } = found
  if (may) return texts.get('say.mayLead', { ago: formatDuration(provedAgoMs) })
  return texts.get('say.mayNotLead', { why: troubleText({ texts }, found) })
}

/** Describes a hardlock's trouble, such as "absent since 10:14". */
export function troubleText(
  { texts }: Pick<Context, 'texts'>,
  { trouble = 'notProved', sinceMs }: Pick<MayLead, 'trouble' | 'sinceMs'>,
): string {
  const why = texts.find(`hardlock.${trouble}`) ?? trouble
  return sinceMs === undefined ? why : texts.get('say.troubleSince', { why, since: formatMoment(sinceMs) })
}
