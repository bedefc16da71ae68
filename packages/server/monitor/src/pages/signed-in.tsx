import type { SignedIn } from '@tranca/gateway'
import { Dialog, Notice, Panel, Rows, Two, toast, useAnswer } from '@tranca/web'
import { useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

/** For administrators: who is signed in at the member that serves this page. */
export function SignedInPanel() {
  const { texts, format, server } = useMonitor()
  const { value, trouble, reload } = useAnswer<{ people: readonly SignedIn[] }>(server, '/v1/sign-ins')
  const [leaving, setLeaving] = useState<string>()
  const words = texts.signedIn
  const signOut = async (name: string) => {
    await server.ask('/v1/sign-ins/end', { method: 'POST', body: { name } })
    setLeaving(undefined)
    reload()
    toast(words.ended(name))
  }
  if (value === undefined) return trouble === '' ? null : <Notice tone="bad" title={trouble} />
  if (value.people.length === 0) return null
  return (
    <>
      <Panel title={words.title} foot={words.foot}>
        <Rows
          label={words.title}
          columns={[
            { title: texts.people.name },
            { title: texts.people.role, look: 'half' },
            { title: words.address, look: 'half' },
            { title: words.active, look: 'half' },
            { title: texts.table.actions, isHidden: true, look: 'line' },
          ]}
          rows={value.people.map(({ name, role, method, address, count, idleMs }) => ({
            key: name,
            look: 'two',
            cells: [
              <Two first={name} second={words.methods[method]} />,
              texts.signIn.roles[role] ?? role,
              count > 1 ? <Two first={address} second={words.times(count)} /> : address,
              format.ago(idleMs),
              <div class="row-actions">
                <button
                  class="button small quiet"
                  type="button"
                  aria-label={`${words.end} ${name}`}
                  onClick={() => setLeaving(name)}
                >
                  {words.end}
                </button>
              </div>,
            ],
          }))}
        />
      </Panel>
      {leaving !== undefined && (
        <Dialog
          title={words.endTitle(leaving)}
          will={[
            { tone: 'warn', text: words.endWill },
            { tone: 'info', text: words.mayReturn },
          ]}
          back={texts.people.keep}
          action={words.end}
          danger
          onAction={() => signOut(leaving)}
          onClose={() => setLeaving(undefined)}
        />
      )}
    </>
  )
}
