// This file lists the names that people would take for the same name. The callers look each of them up, so that no index
// of all names is needed.

const ZEROS_MAX = 12
/** The number of ways to write the beginning of a name that a search follows at once. */
const VARIANTS_MAX = 16

/** The soft hyphen, the characters without a width, and the byte order mark. */
const INVISIBLE = /[\u00ad\u200b-\u200f\u2060\ufeff]/g

/** Returns the names that differ from `name` at most by Unicode form, leading zeros, and characters that cannot be seen. */
export function spellingsOf(name: string): string[] {
  if (name === '') return ['']
  const visible = name.normalize('NFKC').replace(INVISIBLE, '').trim()
  const bare = [name, visible].map((one) => one.replace(/^0+(?=.)/, ''))
  const forms = new Set(bare.flatMap((one) => [one, one.normalize('NFC'), one.normalize('NFD')]))
  return [...forms].flatMap((form) =>
    Array.from({ length: ZEROS_MAX + 1 }, (_, zeros) => '0'.repeat(zeros) + form),
  )
}

/**
 * Returns the texts that differ from `name` at most by letter case, and with which an existing name begins.
 *
 * @param isBeginning says whether any existing name begins with a text
 */
export function caseVariants(name: string, isBeginning: (text: string) => boolean): string[] {
  let found = ['']
  for (const letter of name) {
    const letters = [...new Set([letter, letter.toLowerCase(), letter.toUpperCase()])]
    found = found
      .flatMap((begun) => letters.map((one) => begun + one))
      .filter(isBeginning)
      .slice(0, VARIANTS_MAX)
    if (found.length === 0) break
  }
  return found
}
