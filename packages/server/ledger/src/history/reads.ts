import type { HistoryLine } from '../contract.ts'
import { keptFromMs } from '../license/keeping.ts'
import { pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { HIT_KINDS } from './incidents.ts'

export const historyList: Read<'history.list'> = ({ core, history, incidents, licenses }, request) => {
  const { after, limit, timeline = false, withoutIncidents = false } = request
  const open = timeline && after === undefined ? incidents.lines() : []
  const page = history.list(after, pageSize(limit, core.limits.listMax), {
    withOlder: timeline,
    withoutIncidents,
    beside: open,
  })
  const delivery = history.delivery()
  // The user names in incident lines are shown only for as long as the records of license usage are kept, a period that
  // the administrator sets.
  const namedFromMs = keptFromMs(core, licenses.book)
  const shown = (line: HistoryLine): HistoryLine =>
    line.atMs < namedFromMs && HIT_KINDS.some((kind) => kind === line.kind) ? { ...line, reason: '' } : line
  return {
    ok: true,
    value: {
      ...page,
      lines: page.lines.map(shown),
      ...(delivery && { delivery }),
      ...(timeline && { open: open.map(shown), wholeFrom: history.wholeFrom }),
    },
  }
}
