import { Dialog, Problem, TextField, toast } from '@tranca/web'
import { useState } from 'preact/hooks'
import { useMonitor } from './context.ts'

/** The minimum length of a password, the same as in `tranca user add`. */
export const passwordMin = 10

/** The dialog in which a local user changes their own password. */
export function PasswordDialog({ onClose }: { onClose: () => void }) {
  const { texts, server } = useMonitor()
  const words = texts.password
  const [typed, setTyped] = useState({ password: '', newPassword: '', again: '' })
  const [errors, setErrors] = useState<Partial<typeof typed>>({})
  const { password, newPassword, again } = typed
  const act = async () => {
    const found = {
      ...(password === '' && { password: words.presentMissing }),
      ...(newPassword.length < passwordMin && { newPassword: texts.people.passwordHint(passwordMin) }),
      ...(again !== newPassword && { again: words.differs }),
    }
    setErrors(found)
    if (Object.keys(found).length > 0) return
    try {
      await server.ask('/v1/me/password', { method: 'POST', body: { password, newPassword } })
    } catch (error) {
      const left = error instanceof Problem ? error.fields.attemptsLeft : undefined
      if (typeof left !== 'number') throw error
      return setErrors({ password: `${words.wrong} ${texts.signIn.left(left)}` })
    }
    onClose()
    toast(words.changed)
  }
  const field = (name: keyof typeof typed, label: string) => (
    <TextField
      label={label}
      type="password"
      autocomplete={name === 'password' ? 'current-password' : 'new-password'}
      hint={name === 'newPassword' ? texts.people.passwordHint(passwordMin) : undefined}
      value={typed[name]}
      maxLength={128}
      error={errors[name]}
      onInput={({ currentTarget: { value } }) => setTyped((before) => ({ ...before, [name]: value }))}
    />
  )
  return (
    <Dialog
      title={words.change}
      will={[{ tone: 'info', text: words.othersEnd }]}
      back={texts.cancel}
      action={words.change}
      onAction={act}
      onClose={onClose}
    >
      {field('password', words.present)}
      {field('newPassword', texts.people.newPassword)}
      {field('again', words.again)}
    </Dialog>
  )
}
