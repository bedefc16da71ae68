import type { ResultOf } from '@tranca/client'
import { Panel, Rows } from '@tranca/web'
import { useMonitor } from './context.ts'
import { changesOf } from './key-changes.ts'

/** The keys that wait for their day, and the days on which extra units begin or end. */
export function UpcomingKeys({ upcoming }: Pick<ResultOf<'license.validity'>, 'upcoming'>) {
  const { texts, format } = useMonitor()
  const words = texts.authorization
  if (upcoming === undefined) return null
  return (
    <Panel title={words.upcoming} foot={words.upcomingFoot}>
      <Rows
        label={words.upcomingDays}
        columns={[
          { title: words.upcomingDays },
          { title: texts.header.serial, look: 'num' },
          { title: words.upcomingUnits, look: 'wrap line' },
        ]}
        rows={upcoming.map(({ serial, startMs, validFrom, validUntil, quantities }) => ({
          key: startMs,
          cells: [
            words.days(format.calendarDay(validFrom), format.calendarDay(validUntil)),
            String(serial),
            quantities === undefined
              ? words.sameUnits
              : changesOf({ added: [], removed: [], quantities }, words)
                  .map(({ text }) => text)
                  .join('; '),
          ],
        }))}
      />
    </Panel>
  )
}
