import { Dialog, Notice, Pairs } from '@tranca/web'
import { usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { bytesOf, saveFile } from '../files.ts'
import { refusalText } from '../refusal-text.ts'
import { useRead } from '../use-read.ts'

/** A signed term for a clone of the hardlock: look at it, and program the device. */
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
  // The customer chose the name of the file: only its kind is kept.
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

/** For a shell: customers write these texts. */
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`
