import { Badge, Empty, Panel, Rows, Two, toast, useLive } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { CustomerCase, PortalPerson } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, usePortal } from '../context.ts'
import { isLastAdministrator } from '../last-administrator.ts'
import { ResetDialog } from './reset-dialog.tsx'

/** The people of a customer. The vendor's staff helps those who have lost a telephone, and removes those who have left. */
export function CustomerPeople({ customer: { id, people } }: { customer: CustomerCase }) {
  const { texts, format, me, refresh } = usePortal()
  const { nowMs } = useLive()
  const { customers: words, people: common, access } = texts
  const [resetting, setResetting] = useState<PortalPerson>()
  const [removing, setRemoving] = useState<PortalPerson>()
  const button = (label: string, person: PortalPerson, onClick: (person: PortalPerson) => void) => (
    <button
      class="button small quiet"
      type="button"
      disabled={me.desk === 'reader'}
      aria-label={`${label} ${person.name}`}
      onClick={() => onClick(person)}
    >
      {label}
    </button>
  )
  const isLast = removing !== undefined && isLastAdministrator(removing, people)
  return (
    <Panel title={words.people}>
      {people.length === 0 ? (
        <Empty title={words.nobody}>{words.nobodyHint}</Empty>
      ) : (
        <Rows
          label={words.people}
          columns={[
            { title: words.name },
            { title: common.role, look: 'corner' },
            { title: common.lastSignIn },
            { title: common.actions, isHidden: true, look: 'line' },
          ]}
          rows={people.map((person) => ({
            key: person.email,
            look: 'two',
            cells: [
              <Two first={person.name} second={person.email} />,
              texts.roles[person.role],
              person.state === 'invited' ? (
                <Badge tone="info">{common.invited}</Badge>
              ) : person.lastSignInMs === undefined ? (
                common.never
              ) : (
                format.moment(person.lastSignInMs, nowMs())
              ),
              <div class="row-actions">
                {person.secondFactor && button(access.reset, person, setResetting)}
                {button(common.actionLabels.remove, person, setRemoving)}
              </div>,
            ],
          }))}
        />
      )}
      {resetting && <ResetDialog person={resetting} onClose={() => setResetting(undefined)} />}
      {removing && (
        <AskDialog
          title={common.removeTitle(removing.name)}
          will={[
            isLast
              ? { tone: 'bad', text: access.lastAdministrator }
              : { tone: 'warn', text: common.removeWill },
          ]}
          fields={isLast ? [] : [{ name: 'proof', label: access.removeProof, hint: words.proofHint }]}
          back={common.keep}
          action={isLast ? undefined : common.actionLabels.remove}
          danger
          onAction={async ({ proof = '' }) => {
            await act('removeCustomerPerson', {
              customer: id,
              email: removing.email,
              proof,
              seen: removing.role,
            })
            setRemoving(undefined)
            refresh()
            toast(common.removed(removing.name))
          }}
          onClose={() => setRemoving(undefined)}
        />
      )}
    </Panel>
  )
}
