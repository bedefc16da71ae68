import { Dialog, Notice, Pairs } from '@tranca/web'
import { usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { bytesOf, saveFile } from '../files.ts'
import { refusalText } from '../refusal-text.ts'
import { useRead } from '../use-read.ts'

/** The dialog in which the desk reviews a signed term for a clone of the hardlock, and then programs the device. */
export function SignedTermDialog({ request, onClose }: { request: string; onClose: () => void }) {
  const { texts, format } = usePortal()
  const words = texts.signedTerm
  const { value: term, trouble } = useRead('signedTerm', { request })
  if (term === undefined) {
    if (trouble === undefined) return null
    return (
      <Dialog title={words.title} back={texts.close} onClose={onClose}>
        <Notice tone="bad" title={refusalText(trouble, texts, format)} />
      </Dialog>
    )
  }
  // Only the extension of the file's name is kept, because the customer chose that name.
  const fileName = `${term.reference}${/\.(pdf|png|jpe?g)$/i.exec(term.fileName)?.[0] ?? '.bin'}`
  const command = [
    'tranca-vendor hardlock clone',
    `--installation ${term.installation}`,
    `--term ${term.reference}`,
    `--signed-by ${quoted(term.signedBy)}`,
    `--document ${quoted(term.document)}`,
    `--file ${fileName}`,
  ].join(' ')
  return (
    <Dialog
      title={`${words.title} ${term.reference}`}
      back={texts.close}
      action={words.save}
      onAction={() => saveFile(fileName, bytesOf(term.file))}
      onClose={onClose}
    >
      <Pairs
        pairs={[
          [texts.today.installation, <span class="code">{term.installation}</span>],
          [texts.hardlock.signedBy, term.signedBy],
          [texts.hardlock.document, term.document],
        ]}
      />
      <p>{words.next}</p>
      <CopyField label={texts.newId.command} text={command} />
    </Dialog>
  )
}

/** Quotes a text for a shell. Customers write these texts, so they must not become commands. */
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`
