import { chooseLanguage } from './choice.ts'
import type { Language } from './format.ts'

/** Shows the page in the other language, and remembers that. */
export function LanguageButton({
  texts,
  look = '',
  onLanguage,
}: {
  /** The name of the other language, in that language, and its code. */
  texts: { readonly other: string; readonly otherCode: string }
  look?: string
  onLanguage: (language: Language) => void
}) {
  const other = texts.otherCode as Language
  return (
    <button
      class={`button quiet small ${look}`}
      type="button"
      lang={other}
      onClick={() => {
        chooseLanguage(other)
        onLanguage(other)
      }}
    >
      {texts.other}
    </button>
  )
}
