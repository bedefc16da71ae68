import { Notice, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Invitation } from '../api/index.ts'
import { act, usePortal } from './context.ts'
import { Trouble } from './trouble.tsx'

/** Invitations that wait for an answer of the person who has signed in. */
export function Invitations() {
  const { texts, me, refresh } = usePortal()
  const words = texts.access
  const [trouble, setTrouble] = useState<unknown>()
  const answer = async ({ customer, customerName }: Invitation, accept: boolean) => {
    setTrouble(undefined)
    try {
      await act('answerInvitation', { customer, accept })
      if (accept) toast(words.accepted(customerName))
    } catch (error) {
      setTrouble(error)
    }
    refresh()
  }
  return (
    <>
      <Trouble error={trouble} />
      {me.invitations.map((one) => (
        <div class="first" key={one.customer}>
          <Notice tone="info" title={words.invitation(one.by, one.customerName)}>
            <p>
              {words.invitationHint(texts.roles[one.role])}{' '}
              {one.role === 'administrator' && me.secondFactor === 'off' && words.needsFactor}
            </p>
            <p>
              <button class="button small main" type="button" onClick={() => void answer(one, true)}>
                {words.accept}
              </button>{' '}
              <button class="button small" type="button" onClick={() => void answer(one, false)}>
                {words.decline}
              </button>
            </p>
          </Notice>
        </div>
      ))}
    </>
  )
}
