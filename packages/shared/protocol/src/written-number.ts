import { type Digits, isValue } from './digits.ts'

// This file parses document numbers in the various formats that people, databases and spreadsheets write.

/**
 * Matches a number with thousands separators, such as `000.000.001` on a printed invoice, or `1,234`. It does not match
 * a text like `17.000`, whose single group of zeros may be a decimal fraction.
 */
const GROUPED = /^(?![1-9]\d*[.,]000$)\d{1,3}([., \u00a0])\d{3}(?:\1\d{3})*$/

/**
 * Parses a document number, and returns it with the sequence's full width and without its prefix. Returns undefined if
 * the text is not a valid number of the sequence.
 */
export function valueIn(
  text: string,
  { digits, width }: { readonly digits: Digits; readonly width: number },
  prefixes: readonly string[],
): string | undefined {
  const plain = withoutFraction(text)
  const bare = (written: string) => {
    const rest = GROUPED.test(written) ? written.replace(/\D/g, '') : written
    const value = /^\d+$/.test(rest) ? rest.replace(/^0+/, '').padStart(width, '0') : rest
    return isValue(value, digits, width) ? value : undefined
  }
  if (isValue(plain, digits, width)) return plain
  for (const prefix of prefixes) {
    if (/^\d+$/.test(prefix)) {
      // A prefix of only digits can be recognized only by the total length of the text. A numeric column drops the
      // prefix's leading zeros, so add them again first.
      const whole = plain.padStart(prefix.length + width, '0')
      const isPrefixed =
        plain.length > width && whole.length === prefix.length + width && whole.startsWith(prefix)
      if (isPrefixed) return bare(whole.slice(prefix.length))
    } else if (plain.startsWith(prefix)) {
      const value = bare(plain.slice(prefix.length).trim())
      if (value !== undefined) return value
    }
  }
  return bare(plain)
}

/**
 * Removes a decimal fraction of zeros, so that `17.00` becomes `17`. A text like `17.000` stays unchanged, because it
 * may mean seventeen thousand.
 */
export function withoutFraction(text: string): string {
  return text.endsWith('0') ? text.replace(/^(\d+)[.,]0(?:0|000+)?$/, '$1') : text
}
