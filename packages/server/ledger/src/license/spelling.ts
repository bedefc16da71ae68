import { withoutBlankEnds } from '../names.ts'
import type { Subject } from './rules.ts'

// This file normalizes names, because ERPs and people write the same name in different ways. All spellings must count
// as one license consumer. Without this, a user or a machine could count twice, and all users whose name is only spaces
// would count as one.

/**
 * Returns the identity with normalized user, group, company and host names. Returns the same object if no name changes.
 */
export function normalizedSubject(subject: Subject, isCaseSensitive: boolean): Subject {
  const user = normalizedUser(subject.user, isCaseSensitive)
  const group = plain(subject.group)
  const company = plain(subject.company)
  // Host names are never case-sensitive.
  const host = foldCase(plain(subject.host))
  const isSame =
    user === subject.user && group === subject.group && company === subject.company && host === subject.host
  return isSame ? subject : { ...subject, user, group, company, host }
}

export function normalizedUser(user: string, isCaseSensitive: boolean): string {
  const name = plain(user)
  return isCaseSensitive ? name : foldCase(name)
}

/**
 * Returns a name without spaces at its ends, and with each accent composed into its letter (NFC). macOS writes an
 * accent as a separate character (NFD). Only accents that exist in every Unicode version are composed, because all
 * members must get the same result.
 */
function plain(name: string): string {
  const text = withoutBlankEnds(name)
  return ACCENT.test(text) ? text.replace(ACCENTED, (letter) => letter.normalize('NFC')) : text
}

const ACCENT = /[\u0300-\u036f]/
const ACCENTED = /[A-Za-zÀ-ÿ][\u0300-\u036f]+/g

/**
 * Converts a name to lower case. Only letters whose lower case is the same in every Unicode version are converted,
 * because all members must get the same result.
 */
function foldCase(name: string): string {
  return UPPER.test(name) ? name.replace(UPPERS, (letter) => letter.toLowerCase()) : name
}

const UPPER = /[A-ZÀ-ÖØ-Þ]/
const UPPERS = /[A-ZÀ-ÖØ-Þ]/g
