import { useState } from 'preact/hooks'
import { chooseLanguage, chooseTheme, chosenTheme, type Theme } from './choice.ts'
import { SelectField } from './field.tsx'
import type { Language } from './format.ts'

/** The language of the pages. This browser remembers it. */
export function LanguageField({
  label,
  hint,
  language,
  onLanguage,
}: {
  label: string
  hint?: string
  language: Language
  onLanguage: (language: Language) => void
}) {
  return (
    <SelectField
      label={label}
      hint={hint}
      value={language}
      onChange={(event) => {
        const chosen = event.currentTarget.value as Language
        chooseLanguage(chosen)
        onLanguage(chosen)
      }}
    >
      <option value="pt-BR">Português</option>
      <option value="en">English</option>
    </SelectField>
  )
}

/** Light, dark, or as the system. This browser remembers it. */
export function ThemeField({
  words,
}: {
  words: { readonly theme: string; readonly themes: Readonly<Record<Theme, string>> }
}) {
  const [theme, setTheme] = useState<Theme>(chosenTheme)
  return (
    <SelectField
      label={words.theme}
      value={theme}
      onChange={(event) => {
        const chosen = event.currentTarget.value as Theme
        chooseTheme(chosen)
        setTheme(chosen)
      }}
    >
      {(['system', 'light', 'dark'] as const).map((one) => (
        <option key={one} value={one}>
          {words.themes[one]}
        </option>
      ))}
    </SelectField>
  )
}
