import { toast } from '@tranca/web'
import { AskDialog } from '../ask-dialog.tsx'
import { act, usePortal } from '../context.ts'

interface ResetDialogProps {
  readonly person: { readonly email: string; readonly name: string; readonly factor?: string }
  readonly onClose: () => void
}

/** Resets the second factor of somebody who has lost the telephone. */
export function ResetDialog({ person: { email, name, factor = 'none' }, onClose }: ResetDialogProps) {
  const { texts, refresh } = usePortal()
  const { access: words, customers } = texts
  return (
    <AskDialog
      title={words.resetTitle(name)}
      sub={customers.administratorSub}
      will={[
        { tone: 'warn', text: words.resetEnds },
        { tone: 'info', text: words.resetThen },
      ]}
      fields={[{ name: 'proof', label: customers.proof, hint: customers.proofHint }]}
      action={words.reset}
      danger
      onAction={async ({ proof = '' }) => {
        await act('resetSecondFactor', { email, proof, seen: factor })
        onClose()
        refresh()
        toast(words.resetDone(name))
      }}
      onClose={onClose}
    />
  )
}
