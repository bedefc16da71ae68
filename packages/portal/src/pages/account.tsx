import { Dialog, type Language, LanguageField, Pairs, ThemeField } from '@tranca/web'
import { useState } from 'preact/hooks'
import { act, usePortal } from './context.ts'
import { SecondFactor } from './second-factor.tsx'
import { Trouble } from './trouble.tsx'

/** The person's own settings, with the button that signs out. */
export function Account({
  onClose,
  onLanguage,
}: {
  onClose: () => void
  onLanguage: (language: Language) => void
}) {
  const { texts, format, me, onMe } = usePortal()
  const words = texts.account
  const [isTying, setTying] = useState(false)
  if (isTying) {
    return (
      <Dialog title={texts.secondFactor.title} back={texts.close} onClose={onClose}>
        <SecondFactor onDone={onClose} />
      </Dialog>
    )
  }
  const leave = async () => {
    await act('signOut', {})
    onMe(null)
  }
  return (
    <Dialog
      title={me.name}
      sub={me.email}
      back={texts.close}
      action={words.leave}
      onAction={leave}
      onClose={onClose}
    >
      <LanguageField
        label={words.language}
        hint={words.languageHint}
        language={format.language}
        onLanguage={(chosen) => {
          onLanguage(chosen)
          void act('chooseLanguage', { language: chosen }).catch(() => undefined)
        }}
      />
      <ThemeField words={words} />
      <Pairs
        pairs={[[texts.secondFactor.title, me.secondFactor === 'on' ? words.factorOn : words.factorOff]]}
      />
      {me.secondFactor !== 'on' && (
        <div>
          <button class="button" type="button" onClick={() => setTying(true)}>
            {words.tie}
          </button>
        </div>
      )}
    </Dialog>
  )
}

/** The sign-out button for pages that have no menu. */
export function SignOut() {
  const { texts, me, onMe } = usePortal()
  const [trouble, setTrouble] = useState<unknown>()
  return (
    <div>
      <Trouble error={trouble} />
      <button
        class="button"
        type="button"
        onClick={() => void act('signOut', {}).then(() => onMe(null), setTrouble)}
      >
        {texts.account.leave}
      </button>{' '}
      <span class="quiet">{me.email}</span>
    </div>
  )
}
