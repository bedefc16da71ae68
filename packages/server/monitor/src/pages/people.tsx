import type { ResultOf } from '@tranca/client'
import { personRoles } from '@tranca/protocol/roles'
import { Dialog, Empty, Panel, Rows, SelectField, TextField, toast, useAnswer, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import { useMonitor } from './context.ts'
import { Loading } from './loading.tsx'
import { PageHead } from './page-head.tsx'
import { passwordMin } from './password.tsx'
import { SignedInPanel } from './signed-in.tsx'

type Person = ResultOf<'user.list'>['users'][number]
type Asked = { readonly action: 'add' } | { readonly action: 'change' | 'remove'; readonly person: Person }

/** People who may sign in to these pages. */
export function PeoplePage() {
  const { texts, format, server, me } = useMonitor()
  const { nowMs } = useLive()
  const { value, trouble, reload } = useAnswer<ResultOf<'user.list'>>(server, '/v1/ops/user.list')
  const [asked, setAsked] = useState<Asked>()
  const words = texts.people
  const isAdmin = me.role === 'admin'
  const admins = value?.users.filter(({ role }) => role === 'admin') ?? []
  const isLastAdmin = (person: Person) => admins.length === 1 && admins[0]!.name === person.name
  const close = () => {
    setAsked(undefined)
    reload()
  }
  const done = (title: string) => {
    close()
    toast(title)
  }
  return (
    <>
      <PageHead title={texts.pages.users}>
        <button
          class="button main"
          type="button"
          disabled={!isAdmin}
          onClick={() => setAsked({ action: 'add' })}
        >
          {words.add}
        </button>
      </PageHead>
      {(value === undefined || trouble !== '') && <Loading trouble={trouble} />}
      <div class="stack">
        {value && (
          <Panel title={words.title} foot={isAdmin ? words.foot : words.onlyAdmin}>
            {value.users.length === 0 ? (
              <Empty title={words.none}>{words.noneHint}</Empty>
            ) : (
              <Rows
                label={texts.pages.users}
                columns={[
                  { title: words.name },
                  { title: words.role, look: 'half' },
                  { title: words.password, look: 'num' },
                  { title: texts.table.actions, isHidden: true, look: 'line' },
                ]}
                rows={value.users.map((person) => ({
                  key: person.name,
                  cells: [
                    person.name,
                    texts.signIn.roles[person.role] ?? person.role,
                    format.moment(person.passwordMs, nowMs()),
                    <div class="row-actions">
                      <button
                        class="button small quiet"
                        type="button"
                        disabled={!isAdmin}
                        aria-label={`${words.change} ${person.name}`}
                        onClick={() => setAsked({ action: 'change', person })}
                      >
                        {words.change}
                      </button>
                      <button
                        class="button small quiet"
                        type="button"
                        disabled={!isAdmin}
                        aria-label={`${words.remove} ${person.name}`}
                        onClick={() => setAsked({ action: 'remove', person })}
                      >
                        {words.remove}
                      </button>
                    </div>,
                  ],
                }))}
              />
            )}
          </Panel>
        )}
        {isAdmin && <SignedInPanel />}
      </div>
      {asked?.action === 'remove' ? (
        <Dialog
          title={words.removeTitle(asked.person.name)}
          will={
            isLastAdmin(asked.person)
              ? [{ tone: 'bad', text: words.lastAdmin }]
              : [{ tone: 'warn', text: asked.person.name === me.name ? words.removeOwn : words.removeWill }]
          }
          back={words.keep}
          action={isLastAdmin(asked.person) ? undefined : words.remove}
          danger
          onAction={async () => {
            const body = { op: 'user.remove', name: asked.person.name, seen: asked.person.role }
            await server.ask('/v1/monitor/command', { method: 'POST', body })
            done(words.removed(asked.person.name))
          }}
          onClose={close}
        />
      ) : (
        asked && (
          <PersonDialog
            person={asked.action === 'change' ? asked.person : undefined}
            taken={value?.users.map(({ name }) => name) ?? []}
            onDone={done}
            onClose={close}
          />
        )
      )}
    </>
  )
}

function PersonDialog({
  person,
  taken,
  onDone,
  onClose,
}: {
  person: Person | undefined
  taken: readonly string[]
  onDone: (title: string) => void
  onClose: () => void
}) {
  const { texts, server } = useMonitor()
  const words = texts.people
  const [name, setName] = useState(person?.name ?? '')
  const [role, setRole] = useState<Person['role']>(person?.role ?? 'monitor')
  const [password, setPassword] = useState('')
  const [isTried, setTried] = useState(false)
  const wanted = name.trim()
  const isTaken = person === undefined && taken.some((one) => one.toLowerCase() === wanted.toLowerCase())
  const isShort = password.length < passwordMin && !(person !== undefined && password === '')
  const act = async () => {
    setTried(true)
    if (wanted === '' || isTaken || isShort) return
    const body = { name: wanted, role, password, seen: person?.role ?? 'none' }
    await server.ask('/v1/monitor/people', { method: 'POST', body })
    onDone(words.saved(wanted))
  }
  return (
    <Dialog
      title={person === undefined ? words.add : words.changeTitle(person.name)}
      back={texts.cancel}
      action={words.save}
      onAction={act}
      onClose={onClose}
    >
      {person === undefined && (
        <TextField
          label={words.name}
          value={name}
          maxLength={100}
          autocomplete="off"
          autocapitalize="none"
          error={
            isTried && (wanted === '' || isTaken) ? (isTaken ? words.taken : words.nameMissing) : undefined
          }
          onInput={(event) => setName(event.currentTarget.value)}
        />
      )}
      <SelectField
        label={words.role}
        hint={words.means[role]}
        value={role}
        onChange={(event) => setRole(event.currentTarget.value as Person['role'])}
      >
        {personRoles.map((one) => (
          <option key={one} value={one}>
            {texts.signIn.roles[one]}
          </option>
        ))}
      </SelectField>
      <TextField
        label={words.newPassword}
        hint={person === undefined ? words.passwordHint(passwordMin) : words.passwordStays}
        type="password"
        autocomplete="new-password"
        value={password}
        maxLength={128}
        error={isTried && isShort ? words.passwordHint(passwordMin) : undefined}
        onInput={(event) => setPassword(event.currentTarget.value)}
      />
    </Dialog>
  )
}
