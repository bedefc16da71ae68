import { Notice } from '@tranca/web'
import { to, usePortal } from '../context.ts'
import { useRead } from '../use-read.ts'

/** Lists what the vendor has not set up yet. Unlike the desk's cases, a notice cannot be closed: it stays until its cause is gone. */
export function SetupNotices() {
  const { texts, me } = usePortal()
  const { value: catalog } = useRead('catalog', {})
  const { value: keys } = useRead('keys', {})
  const missing = [
    ...(me.lacksMail ? (['mails'] as const) : []),
    ...(catalog !== undefined && catalog.current === undefined ? (['catalog'] as const) : []),
  ]
  return (
    <>
      {keys?.isUp === false && (
        <div class="first">
          <Notice tone="bad" title={texts.setup.signing.title}>
            <p>{texts.setup.signing.hint}</p>
          </Notice>
        </div>
      )}
      {missing.map((page) => (
        <div class="first" key={page}>
          <Notice
            tone="warn"
            title={texts.setup[page].title}
            action={
              <a class="button small" href={to(`desk/${page}`)}>
                {texts.pages[page]}
              </a>
            }
          >
            <p>{texts.setup[page].hint}</p>
          </Notice>
        </div>
      ))}
    </>
  )
}
