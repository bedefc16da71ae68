import { Dialog, useLive } from '@tranca/web'
import type { Holding } from '../server/names.ts'
import { useMonitor } from './context.ts'

/** The dialog that lists the waiters of a lock or a semaphore, in the order of the queue. */
export function QueueDialog({ holding, onClose }: { holding: Holding; onClose: () => void }) {
  const { texts, format } = useMonitor()
  const { nowMs } = useLive()
  const words = texts.locks
  const { name, queued, waiters = [] } = holding
  const more = queued - waiters.length
  return (
    <Dialog
      title={words.queueTitle(name)}
      will={waiters.map(({ owner, client, sinceMs }) => ({
        tone: 'info',
        text: words.waiter(`${owner}, ${client}`, format.duration(Math.max(0, nowMs() - sinceMs))),
      }))}
      aside={more > 0 ? words.others(more) : undefined}
      back={texts.close}
      onClose={onClose}
    />
  )
}
