import { go, Problem, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { CustomerCase } from '../../api/index.ts'
import { AskDialog } from '../ask-dialog.tsx'
import { act, read, to, usePortal } from '../context.ts'
import { once } from '../once.ts'

/** Asks for the customer that stays, and shows both before the merge, which cannot be undone. */
export function MergeDialog({ customer, onClose }: { customer: CustomerCase; onClose: () => void }) {
  const { texts, refresh } = usePortal()
  const words = texts.customers
  const [both, setBoth] = useState<{ readonly from: CustomerCase; readonly into: CustomerCase }>()
  if (both === undefined) {
    return (
      <AskDialog
        key="choice"
        title={words.mergeTitle(customer.name)}
        fields={[{ name: 'into', label: words.into, hint: words.intoHint }]}
        action={words.mergeReview}
        onAction={async ({ into = '' }) => {
          if (into === customer.id) throw new Problem(400, { type: 'invalid', field: 'into', value: into })
          // The second click of a double click must not hit the button that merges.
          const other = await once(`merge into ${into}`, () => read('customer', { customer: into }))
          setBoth({ from: customer, into: other })
        }}
        onClose={onClose}
      />
    )
  }
  const { from, into } = both
  const sizeOf = ({ name, id, companies, contracts, installations, people }: CustomerCase) =>
    words.mergeSize(`${name} (${id})`, [companies.length, contracts, installations, people.length])
  return (
    <AskDialog
      key="review"
      title={words.mergeInto(from.name, into.name)}
      will={[
        { tone: 'bad', text: words.mergeGone(from.name) },
        { tone: 'warn', text: `${sizeOf(from)} ${words.mergeMoves}` },
        { tone: 'info', text: sizeOf(into) },
      ]}
      action={words.merge}
      danger
      onAction={async () => {
        const seen = { from: from.revision, into: into.revision }
        await act('mergeCustomers', { from: from.id, into: into.id, seen })
        onClose()
        refresh()
        toast(words.merged)
        go(to('desk/customers', { id: into.id }))
      }}
      onClose={onClose}
    />
  )
}
