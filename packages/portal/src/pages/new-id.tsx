import { formatActivationText } from '@tranca/license-key/activation-text'
import { Dialog, Notice } from '@tranca/web'
import type { NewInstallation } from '../api/index.ts'
import { usePortal } from './context.ts'
import { CopyField } from './copy-field.tsx'
import { Trouble } from './trouble.tsx'
import { useRead } from './use-read.ts'

/**
 * The dialog that shows a new id with its one-time code. The code is shown only once, so the closing button confirms
 * that it was saved.
 */
export function NewIdDialog({ made, onClose }: { made: NewInstallation; onClose: () => void }) {
  const { texts, format } = usePortal()
  const words = texts.newId
  const { value: service, trouble } = useRead('vendorService', {})
  const { id: installationId, code } = made
  return (
    <Dialog title={words.title(made.id)} back={words.kept} onClose={onClose}>
      {made.units === 0 && (
        <Notice tone="warn" title={words.noUnits}>
          <p>{words.distribute}</p>
        </Notice>
      )}
      <ol class="steps">
        <li>{words.copy}</li>
        <li>{words.paste}</li>
        <li>{words.see}</li>
      </ol>
      {service ? (
        <CopyField label={words.text} text={formatActivationText({ installationId, code, service })} />
      ) : (
        <Trouble error={trouble} />
      )}
      <CopyField label={words.terminal} text={made.command} />
      <Notice tone="warn" title={words.once}>
        <p>{words.until(format.exact(made.codeUntilMs))}</p>
      </Notice>
    </Dialog>
  )
}
