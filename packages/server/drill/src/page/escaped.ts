const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/** Escapes a text for HTML and its attributes. */
export function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (letter) => entities[letter]!)
}
