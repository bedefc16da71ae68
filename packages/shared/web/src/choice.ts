import type { Language } from './format.ts'

export type Theme = 'light' | 'dark' | 'system'

const languageKey = 'tranca.language'
const themeKey = 'tranca.theme'

/** Returns the language that the user chose in this browser, or else the browser's first supported language. */
export function chosenLanguage(): Language {
  const chosen = read(languageKey)
  if (chosen === 'pt-BR' || chosen === 'en') return chosen
  const wanted = navigator.languages.find((language) => /^(pt|en)\b/i.test(language))
  return wanted?.toLowerCase().startsWith('en') ? 'en' : 'pt-BR'
}

export function chooseLanguage(language: Language): void {
  write(languageKey, language)
  showLanguage(language)
}

export function showLanguage(language: Language): void {
  document.documentElement.lang = language
}

export function chosenTheme(): Theme {
  const chosen = read(themeKey)
  return chosen === 'light' || chosen === 'dark' ? chosen : 'system'
}

export function chooseTheme(theme: Theme): void {
  write(themeKey, theme)
  showTheme(theme)
}

export function showTheme(theme: Theme): void {
  const { dataset } = document.documentElement
  if (theme === 'system') delete dataset.theme
  else dataset.theme = theme
}

// Reads a stored choice. If the browser forbids storage, a choice lasts only as long as the page.
function read(key: string): string | null {
  try {
    return localStorage.getItem(key)
  } catch {
    return null
  }
}

function write(key: string, value: string): void {
  try {
    localStorage.setItem(key, value)
  } catch {}
}
