import { useRef, useState } from 'preact/hooks'

interface CopyFieldProps {
  readonly label: string
  readonly text: string
  readonly words: { readonly copy: string; readonly copied: string }
}

/** The length above which a word, such as a key, may be broken anywhere. */
const WORD_LENGTH_MAX = 24

/** A line of text with a button that copies it, such as a command. */
export function CopyField({ label, text, words }: CopyFieldProps) {
  const line = useRef<HTMLElement>(null)
  const [copied, setCopied] = useState('')
  const copy = async () => {
    if (line.current !== null) getSelection()?.selectAllChildren(line.current)
    // Without HTTPS there is no clipboard: then the text is selected, and Ctrl+C takes it.
    await navigator.clipboard?.writeText(text).then(
      () => setCopied(text),
      () => undefined,
    )
  }
  return (
    <div class="field">
      <span class="label">{label}</span>
      <div class="actions nowrap-row">
        <code class="command" ref={line}>
          {text.split(/(\s+)/).map((word, at) =>
            word.includes('-') && word.length <= WORD_LENGTH_MAX ? (
              <span class="nowrap" key={at}>
                {word}
              </span>
            ) : (
              word
            ),
          )}
        </code>
        <button
          class="button"
          type="button"
          aria-label={`${words.copy}: ${text}`}
          onClick={() => void copy()}
        >
          {copied === text ? words.copied : words.copy}
        </button>
      </div>
    </div>
  )
}
