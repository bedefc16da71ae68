/**
 * The tax id of a Brazilian company: twelve digits or, since July 2026, letters, and two check digits. The check digits are
 * modulo 11 over the ASCII codes minus 48, so an id of digits only has the same ones as before.
 */
export function isCnpj(text: string): boolean {
  return /^[0-9A-Z]{12}[0-9]{2}$/.test(text) && !/^(.)\1{13}$/.test(text) && text.endsWith(checkDigits(text))
}

/** Without the usual punctuation, in capitals. */
export function plainCnpj(text: string): string {
  return text.replaceAll(/[\s./-]/g, '').toUpperCase()
}

function checkDigits(text: string): string {
  const first = checkDigit(text.slice(0, 12))
  return first + checkDigit(text.slice(0, 12) + first)
}

/** The weights are 2 to 9 from the right, again and again. */
function checkDigit(text: string): string {
  let sum = 0
  for (let at = 0; at < text.length; at += 1) {
    sum += (text.charCodeAt(text.length - 1 - at) - 48) * (2 + (at % 8))
  }
  const rest = sum % 11
  return String(rest < 2 ? 0 : 11 - rest)
}
