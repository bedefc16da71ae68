import type { ResultOf } from '@tranca/client'
import { Dialog, Icon, Notice, useLive } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'
import { changesOf } from './key-changes.ts'

type RefreshResult = ResultOf<'activation.refresh'>

/** Asks the service of the vendor for the licenses now, and says what has changed. */
export function RefreshButton({ look = '' }: { look?: string }) {
  const { texts, me } = useMonitor()
  const [isOpen, setOpen] = useState(false)
  if (me.role !== 'admin') return null
  return (
    <>
      <button class={`button ${look}`} type="button" onClick={() => setOpen(true)}>
        <Icon name="antenna" />
        {texts.refresh.button}
      </button>
      {isOpen && <RefreshDialog onClose={() => setOpen(false)} />}
    </>
  )
}

function RefreshDialog({ onClose }: { onClose: () => void }) {
  const { texts, format, server } = useMonitor()
  const { nowMs } = useLive()
  const [answer, setAnswer] = useState<RefreshResult>()
  const [trouble, setTrouble] = useState('')
  const words = texts.refresh
  useEffect(() => {
    server
      .ask<RefreshResult>('/v1/ops/activation.refresh', { method: 'POST', body: {} })
      .then(setAnswer, (error: Error) => setTrouble(error.message))
  }, [])
  return (
    <Dialog
      title={words.title}
      sub={answer?.nextMs === undefined ? undefined : words.next(format.moment(answer.nextMs, nowMs()))}
      will={
        answer &&
        (answer.installed
          ? [{ tone: 'ok', text: words.done(answer.serial) }, ...changesOf(answer, texts.authorization)]
          : [{ tone: 'ok', text: words.same }])
      }
      back={texts.close}
      onClose={onClose}
    >
      <div role="status">{answer === undefined && trouble === '' && words.asking}</div>
      {answer?.validity === 'contingency' && <Notice tone="warn" title={words.contractEnds} />}
      {trouble !== '' && (
        <Notice tone="warn" title={words.failed}>
          <p>{trouble}</p>
        </Notice>
      )}
    </Dialog>
  )
}
