import { Notice, useAnswer } from '@tranca/web'
import type { Remedies } from '../server/remedies.ts'
import type { Undistributed } from '../server/shortages.ts'
import { useMonitor } from './context.ts'

/** Names the units that the customer has bought and that no installation has, with a link to the vendor's portal. */
export function UndistributedNotice({ undistributed }: { undistributed: Undistributed }) {
  const { texts, server } = useMonitor()
  const words = texts.shortage
  const portal = useAnswer<Remedies>(server, '/v1/monitor/remedies').value?.portal
  return (
    <Notice
      tone="warn"
      title={words.undistributed(undistributed.map(({ units, name }) => `${units} × ${name}`).join(', '))}
      action={
        portal !== undefined && (
          <a class="button small" href={`${portal}licenses`} target="_blank" rel="noreferrer">
            {words.openDistribution}
          </a>
        )
      }
    >
      <p>{words.undistributedHint}</p>
    </Notice>
  )
}
