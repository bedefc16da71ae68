import { Panel } from '@tranca/web'
import { usePortal } from '../context.ts'
import { CopyField } from '../copy-field.tsx'
import { saveFile } from '../files.ts'
import { Trouble } from '../trouble.tsx'
import { useRead } from '../use-read.ts'

const KEY_FILE = 'vendor-public.pem'

/** The vendor's public key, and the lines of node.yml that name it and this service. */
export function ConfigurationPanel() {
  const { texts } = usePortal()
  const words = texts.activation.configuration
  const { value: service, trouble } = useRead('vendorService', {})
  return (
    <Panel title={words.title}>
      <div class="panel-body stack">
        <p>{words.when}</p>
        <Trouble error={trouble} />
        {service && (
          <ol class="steps">
            <li>
              <div class="stack tight">
                <span>{words.save(KEY_FILE)}</span>
                <div>
                  <button class="button" type="button" onClick={() => saveFile(KEY_FILE, service.pem)}>
                    {words.download}
                  </button>
                </div>
              </div>
            </li>
            <li>
              <div class="stack tight">
                <span>{words.add}</span>
                <CopyField label="node.yml" text={linesOf(service.url)} />
              </div>
            </li>
            <li>
              <span>{words.restart}</span>
            </li>
          </ol>
        )}
      </div>
    </Panel>
  )
}

function linesOf(url: string): string {
  return ['license:', `  vendorPublicKey: ${KEY_FILE}`, '  validation:', `    url: ${url}/`].join('\n')
}
