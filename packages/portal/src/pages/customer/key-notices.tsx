import { Notice } from '@tranca/web'
import type { KeyNotice } from '../../api/index.ts'
import { usePortal } from '../context.ts'
import { saveFile } from '../files.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

const KEY_FILE = 'vendor-keys.pem'

/** What the customer must do because the vendor has changed its key. A cluster that follows by itself needs no word. */
export function KeyNotices({ only }: { only?: string }) {
  const { value, trouble } = useRead('keyNotices', {})
  const shown = value?.notices.filter(
    ({ installation, remedy }) => installation === (only ?? installation) && remedy === 'configure',
  )
  return (
    <>
      <Trouble error={trouble} />
      {shown?.map((notice) => (
        <div class="first" key={notice.installation}>
          <One notice={notice} />
        </div>
      ))}
    </>
  )
}

function One({ notice: { alias, isCutOff, pem } }: { notice: KeyNotice }) {
  const words = usePortal().texts.vendorKey
  return (
    <Notice tone={isCutOff ? 'bad' : 'warn'} title={(isCutOff ? words.cutOff : words.changed)(alias)}>
      <div class="stack tight">
        <p>
          {words.configure} {words.inForce}
        </p>
        <ol class="steps">
          {words.steps(KEY_FILE).map((step) => (
            <li key={step}>
              <span>{step}</span>
            </li>
          ))}
        </ol>
        <div>
          <button class="button small" type="button" onClick={() => saveFile(KEY_FILE, pem)}>
            {words.download}
          </button>
        </div>
      </div>
    </Notice>
  )
}
