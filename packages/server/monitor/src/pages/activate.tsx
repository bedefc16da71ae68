import type { ResultOf } from '@tranca/client'
import type { LicenseKey } from '@tranca/license-key'
import { type ActivationText, readActivationText } from '@tranca/license-key/activation-text'
import { AreaField, type Consequence, Dialog } from '@tranca/web'
import { useState } from 'preact/hooks'
import type { Texts } from '../texts/index.ts'
import { useMonitor } from './context.ts'
import { changesOf } from './key-changes.ts'

type ActivationResult = ResultOf<'activation.activate'>

/** The limit on the length of a pasted activation text. A text with eight keys is far shorter. */
const TEXT_MAX = 4_000

/**
 * Binds the cluster to an installation id, with the text that the vendor's portal shows.
 *
 * @param replaces the installation of the key in force; empty without a key
 */
export function ActivateDialog({ replaces, onClose }: { replaces: string; onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.activate
  const [text, setText] = useState('')
  const [isTried, setTried] = useState(false)
  const [answer, setAnswer] = useState<ActivationResult>()
  const read = readActivationText(text)
  const activate = async () => {
    setTried(true)
    if (read === undefined) return
    setAnswer(
      await server.ask<ActivationResult>('/v1/ops/activation.activate', { method: 'POST', body: read }),
    )
  }
  if (answer !== undefined) {
    return (
      <Dialog
        key="done"
        title={words.done}
        sub={words.renews}
        will={
          hasUnits(answer) ? changesOf(answer, texts.authorization) : [{ tone: 'warn', text: words.noUnits }]
        }
        back={texts.close}
        onClose={onClose}
      />
    )
  }
  return (
    <Dialog
      title={words.title}
      sub={words.where}
      will={read && effectsOf(read, replaces, words)}
      back={texts.cancel}
      action={words.button}
      onAction={activate}
      onClose={onClose}
    >
      <AreaField
        label={words.text}
        rows={4}
        spellcheck={false}
        autocomplete="off"
        maxLength={TEXT_MAX}
        value={text}
        error={isTried && read === undefined ? words.incomplete : undefined}
        onInput={(event) => setText(event.currentTarget.value)}
      />
    </Dialog>
  )
}

/** An installation that got no share at the portal has a valid key, and refuses every user. */
function hasUnits({ file }: ActivationResult): boolean {
  if (file === undefined) return true
  const { products, delegation } = (JSON.parse(file) as { body: LicenseKey }).body
  // The key of a site needs no units, because the site gets them from its center.
  if (delegation !== undefined) return true
  return products.some(
    ({ nature, distribution }) =>
      nature !== 'enabling' &&
      (distribution === undefined || distribution.production + distribution.development > 0),
  )
}

function effectsOf(
  { installationId, service }: ActivationText,
  replaces: string,
  words: Texts['activate'],
): Consequence[] {
  const effects: Consequence[] = [{ tone: 'info', text: words.becomes(installationId) }]
  if (service !== undefined) effects.push({ tone: 'info', text: words.trusts(service.url) })
  const isOther = replaces !== '' && replaces !== installationId
  return isOther ? [{ tone: 'warn', text: words.replaces(replaces) }, ...effects] : effects
}
