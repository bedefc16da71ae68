import { Badge, Panel, Rows, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { CustomerRole, PortalPerson } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, usePortal } from '../context.ts'
import { isLastAdministrator } from '../last-administrator.ts'
import { PageHead } from '../page-head.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

const roles: readonly CustomerRole[] = ['technical', 'administrator', 'reader']

type Asked =
  | { readonly action: 'invite'; readonly people: readonly PortalPerson[] }
  | { readonly action: 'role' | 'remove'; readonly person: PortalPerson }

/** People of the customer who may sign in here. */
export function PeoplePage() {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const words = texts.people
  const { value, trouble } = useRead('people', {})
  const [asked, setAsked] = useState<Asked>()
  const isAdministrator = me.company?.role === 'administrator'
  const isLast = asked?.action === 'remove' && isLastAdministrator(asked.person, value?.people ?? [])
  const close = () => setAsked(undefined)
  const done = (title: string, text?: string) => {
    close()
    refresh()
    toast(title, text)
  }
  const roleField = (value: CustomerRole) => ({
    name: 'role',
    label: words.role,
    hint: words.rolesHint,
    value,
    options: roles.map((role) => [role, texts.roles[role]] as const),
  })
  return (
    <>
      <PageHead title={texts.pages.people}>
        <button
          class="button main"
          type="button"
          disabled={!isAdministrator || value === undefined}
          onClick={() => setAsked({ action: 'invite', people: value!.people })}
        >
          {words.invite}
        </button>
      </PageHead>
      <Trouble error={trouble} />
      {value && (
        <Panel title={words.all} foot={isAdministrator ? words.foot : words.onlyAdministrator}>
          <Rows
            label={words.all}
            columns={[
              { title: words.name },
              { title: words.role, look: 'corner' },
              { title: words.lastSignIn, look: 'half' },
              { title: words.factor, look: 'half' },
              { title: words.actions, isHidden: true, look: 'line' },
            ]}
            rows={value.people.map((person) => ({
              key: person.email,
              look: 'two',
              cells: [
                <Two first={person.name} second={person.email} />,
                texts.roles[person.role],
                person.state === 'invited' ? (
                  <Badge tone="info">{words.invited}</Badge>
                ) : person.lastSignInMs === undefined ? (
                  words.never
                ) : (
                  format.moment(person.lastSignInMs, nowMs())
                ),
                person.secondFactor ? (
                  <Badge tone="ok">{words.on}</Badge>
                ) : (
                  <Badge tone={person.role === 'administrator' ? 'warn' : 'idle'}>{words.off}</Badge>
                ),
                <div class="row-actions">
                  {(['role', 'remove'] as const).map((action) => (
                    <button
                      key={action}
                      class="button small quiet"
                      type="button"
                      disabled={!isAdministrator}
                      aria-label={`${words.actionLabels[action]} ${person.name}`}
                      onClick={() => setAsked({ action, person })}
                    >
                      {words.actionLabels[action]}
                    </button>
                  ))}
                </div>,
              ],
            }))}
          />
        </Panel>
      )}
      {asked?.action === 'invite' && (
        <AskDialog
          title={words.inviteTitle}
          fields={[
            { name: 'name', label: words.name },
            { name: 'email', label: words.email, kind: 'email', hint: words.emailHint },
            roleField('technical'),
          ]}
          action={words.invite}
          onAction={async ({ name = '', email = '', role }) => {
            const seen = asked.people.find((one) => one.email === email.toLowerCase())?.role ?? 'none'
            await act('invite', { name, email, role: role as CustomerRole, seen })
            done(words.isInvited(name), me.lacksMail ? words.inviteUnsent : words.inviteQueued(email))
          }}
          onClose={close}
        />
      )}
      {asked?.action === 'role' && (
        <AskDialog
          title={words.roleTitle(asked.person.name)}
          fields={[roleField(asked.person.role)]}
          action={words.actionLabels.role}
          onAction={async ({ role }) => {
            const { email, role: seen } = asked.person
            await act('changeRole', { email, role: role as CustomerRole, seen })
            done(words.roleChanged(asked.person.name, texts.roles[role as CustomerRole]))
          }}
          onClose={close}
        />
      )}
      {asked?.action === 'remove' && (
        <AskDialog
          title={words.removeTitle(asked.person.name)}
          will={[
            isLast
              ? { tone: 'bad', text: texts.access.lastAdministrator }
              : { tone: 'warn', text: words.removeWill },
          ]}
          back={words.keep}
          action={isLast ? undefined : words.actionLabels.remove}
          danger
          onAction={async () => {
            await act('removePerson', { email: asked.person.email, seen: asked.person.role })
            done(words.removed(asked.person.name))
          }}
          onClose={close}
        />
      )}
    </>
  )
}
