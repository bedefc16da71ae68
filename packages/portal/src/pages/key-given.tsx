import { Dialog, Notice } from '@tranca/web'
import type { KeyDownload } from '../api/index.ts'
import { usePortal } from './context.ts'
import { saveFile } from './files.ts'
import { QrCode } from './qr-code.tsx'

/** A key that was made: its file, its QR code, and what to do with it. */
export function KeyGiven({
  given,
  title,
  steps,
  onClose,
}: {
  given: KeyDownload
  title: string
  steps: readonly string[]
  onClose: () => void
}) {
  const { texts } = usePortal()
  const words = texts.keyGiven
  return (
    <Dialog
      title={title}
      back={texts.close}
      action={words.save}
      onAction={() => saveFile(given.fileName, given.text)}
      onClose={onClose}
    >
      <Notice tone="ok" title={given.fileName}>
        <p>{words.hint}</p>
      </Notice>
      <ol class="steps">
        {steps.map((step) => (
          <li key={step}>
            <span>{step}</span>
          </li>
        ))}
      </ol>
      <QrCode text={given.text} label={words.picture} />
    </Dialog>
  )
}
