import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { Icon, type IconName } from './icon.tsx'
import { Notice } from './parts.tsx'

export interface Consequence {
  readonly tone: 'ok' | 'info' | 'warn' | 'bad'
  readonly text: ComponentChildren
}

export interface DialogProps {
  /** The dialog's question. It should name the thing that the action affects. */
  readonly title: string
  readonly sub?: ComponentChildren
  /** The consequences of the action, the worst first. */
  readonly will?: readonly Consequence[] | undefined
  readonly children?: ComponentChildren
  /**
   * True puts the fields above the consequences. Consequences that change with the input would otherwise move the
   * fields.
   */
  readonly fieldsFirst?: boolean
  /** Content that is shown left of the buttons. */
  readonly aside?: ComponentChildren
  /** The label of the button that cancels. It should say what stays as it is. */
  readonly back: string
  /** The label of the button that acts, which repeats the action. If absent, the dialog only informs. */
  readonly action?: string | undefined
  readonly danger?: boolean
  readonly disabled?: boolean
  /** Runs the action. If it throws, the error is shown and the dialog stays open. */
  readonly onAction?: () => Promise<void> | void
  readonly onClose: () => void
}

const icons: Readonly<Record<Consequence['tone'], IconName>> = {
  ok: 'ok',
  info: 'info',
  warn: 'warn',
  bad: 'bad',
}

/**
 * A dialog that asks before an action. The focus starts on the first field, or else on the cancel button. Escape
 * cancels.
 */
export function Dialog(props: DialogProps) {
  const { title, sub, will = [], children, aside, back, action, danger, disabled, onAction, onClose } = props
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  const [isBusy, setBusy] = useState(false)
  const [trouble, setTrouble] = useState('')
  const [tries, setTries] = useState(0)
  useEffect(() => {
    const element = dialog.current
    if (element === null) return
    const before = document.activeElement
    element.showModal()
    element
      .querySelector<HTMLElement>('.dialog-body input, .dialog-body select, .dialog-body textarea, .back')
      ?.focus()
    return () => {
      if (element.open) element.close()
      if (before instanceof HTMLElement && before.isConnected) before.focus()
    }
  }, [])
  // An error is scrolled into view, because it may be outside the visible part of a long dialog.
  useEffect(() => {
    if (tries === 0) return
    const field = dialog.current?.querySelector<HTMLElement>('[aria-invalid]')
    if (field) field.focus()
    else dialog.current?.querySelector('.dialog-body > .notice:last-child')?.scrollIntoView()
  }, [tries])
  /**
   * The dialog stays open while its action runs, because the action cannot be recalled and the person must see its
   * result.
   */
  const leave = () => {
    if (!isBusy) onClose()
  }
  const act = async (event: Event) => {
    event.preventDefault()
    if (action === undefined || disabled || isBusy) return
    setBusy(true)
    setTrouble('')
    try {
      await onAction?.()
    } catch (error) {
      setTrouble((error as Error).message)
    } finally {
      setBusy(false)
      setTries((before) => before + 1)
    }
  }
  return (
    <dialog
      ref={dialog}
      aria-labelledby={id}
      onCancel={(event) => {
        // A file field also fires `cancel`, when the person chooses no file. That must not close the dialog.
        if (event.target !== event.currentTarget) return
        event.preventDefault()
        leave()
      }}
      onClose={({ currentTarget }) => {
        // Browsers close a modal dialog at the second Escape, whatever the page does.
        if (!currentTarget.isConnected) return
        if (isBusy) currentTarget.showModal()
        else onClose()
      }}
    >
      <form method="dialog" noValidate onSubmit={(event) => void act(event)}>
        <div class="dialog-head">
          <h2 id={id}>{title}</h2>
          {sub !== undefined && <p>{sub}</p>}
        </div>
        <div class="dialog-body">
          {props.fieldsFirst && children}
          {will.length > 0 && (
            <ul class="will">
              {will.map(({ tone, text }, at) => (
                <li key={at}>
                  <Icon name={icons[tone]} tone={tone} />
                  <span>{text}</span>
                </li>
              ))}
            </ul>
          )}
          {!props.fieldsFirst && children}
          {trouble !== '' && <Notice tone="bad" title={trouble} />}
        </div>
        <div class="dialog-foot">
          {aside !== undefined && <span class="left">{aside}</span>}
          <button class="button back" type="button" disabled={isBusy} onClick={leave}>
            {back}
          </button>
          {action !== undefined && (
            <button
              class={`button ${danger ? 'danger' : 'main'} ${isBusy ? 'busy' : ''}`}
              type="submit"
              disabled={disabled || isBusy}
            >
              {isBusy && <Icon name="turn" />}
              {action}
            </button>
          )}
        </div>
      </form>
    </dialog>
  )
}
