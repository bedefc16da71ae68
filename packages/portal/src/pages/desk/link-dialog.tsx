import { Dialog, Notice } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import type { Question, RouteAnswer } from '../../api/index.ts'
import { act, usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { Trouble } from '../trouble.tsx'

/** Shows the link of an e-mail that cannot be sent, so that the desk can pass it on. */
export function LinkDialog({ of, onClose }: { of: Question<'passOnLink'>; onClose: () => void }) {
  const { texts, format } = usePortal()
  const words = texts.unsentLink
  const [shown, setShown] = useState<RouteAnswer<'passOnLink'>>()
  const [trouble, setTrouble] = useState<unknown>()
  useEffect(() => void act('passOnLink', of).then(setShown, setTrouble), [])
  return (
    <Dialog title={words.title(of.email)} sub={words.sub} back={words.close} onClose={onClose}>
      <Trouble error={trouble} />
      {shown && (
        <>
          <CopyField label={words.link} text={shown.link} />
          <Notice tone="warn" title={words.secret}>
            <p>{words.until(format.exact(shown.untilMs))}</p>
          </Notice>
        </>
      )}
    </Dialog>
  )
}
