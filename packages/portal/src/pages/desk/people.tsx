import { Panel, Rows, Two, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { DeskRole, RouteAnswer } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, read, usePortal } from '../context.ts'
import { PageHead } from '../page-head.tsx'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'
import { LinkDialog } from './link-dialog.tsx'
import { ResetDialog } from './reset-dialog.tsx'

type Person = RouteAnswer<'desk'>['people'][number]
const roles: readonly DeskRole[] = ['clerk', 'supervisor', 'reader']

/** People of the vendor's desk. */
export function DeskPeoplePage() {
  const { texts, me, refresh } = usePortal()
  const words = texts.deskPeople
  const { value, trouble } = useRead('desk', {})
  const [asked, setAsked] = useState<{ readonly person?: Person; readonly people: readonly Person[] }>()
  const [resetting, setResetting] = useState<Person>()
  const [invited, setInvited] = useState<string>()
  const isSupervisor = me.desk === 'supervisor'
  const person = asked?.person
  return (
    <>
      <PageHead title={texts.pages.deskPeople}>
        <button
          class="button main"
          type="button"
          disabled={!isSupervisor || value === undefined}
          onClick={() => setAsked(value)}
        >
          {words.add}
        </button>
      </PageHead>
      <Trouble error={trouble} />
      {value && (
        <Panel title={words.all} foot={isSupervisor ? words.foot : texts.onlySupervisor}>
          <Rows
            label={words.all}
            columns={[
              { title: texts.people.name },
              { title: texts.people.role, look: 'corner' },
              { title: texts.table.actions, isHidden: true, look: 'line' },
            ]}
            rows={value.people.map((one) => ({
              key: one.email,
              look: 'two',
              cells: [
                <Two first={one.name} second={one.email} />,
                texts.deskRoles[one.role],
                <div class="row-actions">
                  <button
                    class="button small quiet"
                    type="button"
                    disabled={!isSupervisor || one.email === me.email}
                    aria-label={`${texts.access.reset} ${one.name}`}
                    onClick={() => setResetting(one)}
                  >
                    {texts.access.reset}
                  </button>
                  <button
                    class="button small quiet"
                    type="button"
                    disabled={!isSupervisor || one.email === me.email}
                    aria-label={`${texts.people.actionLabels.role} ${one.name}`}
                    onClick={() => setAsked({ ...value, person: one })}
                  >
                    {texts.people.actionLabels.role}
                  </button>
                </div>,
              ],
            }))}
          />
        </Panel>
      )}
      {resetting && <ResetDialog person={resetting} onClose={() => setResetting(undefined)} />}
      {invited && <LinkDialog of={{ email: invited }} onClose={() => setInvited(undefined)} />}
      {asked && (
        <AskDialog
          title={person === undefined ? words.add : texts.people.roleTitle(person.name)}
          fields={[
            ...(person === undefined
              ? [
                  { name: 'name', label: texts.people.name },
                  { name: 'email', label: texts.people.email, kind: 'email' as const },
                ]
              : []),
            {
              name: 'role',
              label: texts.people.role,
              hint: words.rolesHint,
              value: person?.role ?? 'clerk',
              options: [
                ...roles.map((role) => [role, texts.deskRoles[role]] as const),
                ...(person === undefined ? [] : [['none', words.none] as const]),
              ],
            },
          ]}
          action={person === undefined ? words.add : texts.people.actionLabels.role}
          onAction={async ({ name = person?.name ?? '', email = person?.email ?? '', role }) => {
            const seen = asked.people.find((one) => one.email === email.toLowerCase())?.role ?? 'none'
            await act('setDeskPerson', { name, email, role: role as DeskRole | 'none', seen })
            setAsked(undefined)
            refresh()
            toast(words.saved(name))
            if (!me.lacksMail || person !== undefined) return
            // Check whether an invitation exists, because a person who already has a password gets none.
            const { people } = await read('desk', {})
            if (people.some((one) => one.email === email.toLowerCase() && one.isInvited)) setInvited(email)
          }}
          onClose={() => setAsked(undefined)}
        />
      )}
    </>
  )
}
