import type { ResultOf } from '@tranca/client'
import type { RefreshRequest } from '@tranca/license-key/activation'
import { Dialog, Notice, Rows, toast } from '@tranca/web'
import { useEffect, useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

type UsageDays = NonNullable<RefreshRequest['usage']>

interface Preview {
  readonly identity: ResultOf<'activation.get'>['state']
  /**
   * The exact text of the request that would be sent. Undefined if the cluster has no identity with which to send one.
   */
  readonly file?: string
  readonly usage: UsageDays
  /** True if the configuration names the vendor's service. */
  readonly hasService: boolean
}

/** Shows what the vendor would get to know about the use of licenses, and sends it. */
export function VendorButton() {
  const { texts, me } = useMonitor()
  const [isOpen, setOpen] = useState(false)
  const isAdmin = me.role === 'admin'
  return (
    <>
      <button
        class="button"
        type="button"
        disabled={!isAdmin}
        title={isAdmin ? undefined : texts.notAllowed}
        onClick={() => setOpen(true)}
      >
        {texts.vendor.button}
      </button>
      {isOpen && <VendorDialog onClose={() => setOpen(false)} />}
    </>
  )
}

function VendorDialog({ onClose }: { onClose: () => void }) {
  const { texts, server } = useMonitor()
  const [preview, setPreview] = useState<Preview>()
  const [trouble, setTrouble] = useState('')
  const words = texts.vendor
  useEffect(() => {
    const read = async (): Promise<Preview> => {
      const { state: identity } = await server.ask<ResultOf<'activation.get'>>('/v1/ops/activation.get')
      if (identity !== 'active' && identity !== 'late') return { identity, usage: [], hasService: false }
      const { file, page } = await server.ask<ResultOf<'activation.request'>>('/v1/ops/activation.request', {
        method: 'POST',
        body: { sendUsage: true },
      })
      const { usage = [] } = (JSON.parse(file) as { body: RefreshRequest }).body
      return { identity, file, usage, hasService: page !== '' }
    }
    read().then(setPreview, (error: Error) => setTrouble(error.message))
  }, [])
  const days = new Set(preview?.usage.map(({ day }) => day)).size
  const canSend = preview?.hasService === true && days > 0
  const send = async () => {
    const answer = await server.ask<ResultOf<'activation.refresh'>>('/v1/ops/activation.refresh', {
      method: 'POST',
      body: { sendUsage: true },
    })
    onClose()
    toast(words.sent(days), answer.installed ? texts.refresh.done(answer.serial) : undefined)
  }
  return (
    <Dialog
      title={words.title}
      will={
        days > 0
          ? [
              { tone: 'info', text: words.will(days) },
              { tone: 'info', text: words.also },
            ]
          : []
      }
      back={canSend ? texts.cancel : texts.close}
      {...(canSend && { action: words.send, onAction: send })}
      {...(preview?.file !== undefined && days > 0 && { aside: <SaveLink file={preview.file} /> })}
      onClose={onClose}
    >
      <div role="status">{preview === undefined && trouble === '' && words.asking}</div>
      {trouble !== '' && <Notice tone="bad" title={trouble} />}
      {preview && <PreviewOf preview={preview} days={days} />}
    </Dialog>
  )
}

function PreviewOf({ preview, days }: { preview: Preview; days: number }) {
  const { texts, format } = useMonitor()
  const words = texts.vendor
  const { identity, file, usage, hasService } = preview
  if (file === undefined) {
    return (
      <Notice title={words.noIdentity}>
        <p>{words.identities[identity]}</p>
      </Notice>
    )
  }
  if (days === 0) {
    return (
      <Notice tone="ok" title={words.nothing}>
        <p>{words.nothingHint}</p>
      </Notice>
    )
  }
  return (
    <>
      {!hasService && (
        <Notice tone="warn" title={words.noService}>
          <p>{words.noServiceHint}</p>
        </Notice>
      )}
      <Rows
        label={words.title}
        columns={[
          { title: words.day },
          { title: texts.usage.by.product, look: 'num' },
          { title: texts.usage.unitHours, look: 'num' },
          { title: texts.usage.denied, look: 'num' },
        ]}
        rows={usage.map(({ day, product, unitMs, denied }) => ({
          key: `${day} ${product}`,
          cells: [
            format.calendarDay(day),
            String(product),
            format.number(unitMs / hourMs),
            format.number(denied),
          ],
        }))}
      />
      <details>
        <summary>{words.exact}</summary>
        <pre class="letter" tabIndex={0}>
          {file}
        </pre>
      </details>
    </>
  )
}

const hourMs = 3_600_000

/** The link that saves the usage request as a file, to keep it or to upload it to the portal. */
function SaveLink({ file }: { file: string }) {
  const { texts } = useMonitor()
  const [url, setUrl] = useState('')
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([file], { type: 'application/json' }))
    setUrl(made)
    return () => URL.revokeObjectURL(made)
  }, [file])
  return (
    <a class="button" href={url} download="tranca-request.json">
      {texts.vendor.save}
    </a>
  )
}
