import type { Site } from '../production/site.ts'

/** A part of a drill. It starts with a healthy cluster, repairs what it breaks, and may return a text for the report. */
export interface Act {
  readonly name: string
  readonly isShort?: boolean
  run(): Promise<unknown>
}

export interface Drill {
  readonly acts: readonly Act[]
  /** What a person needs to see after a failure. */
  report(): Promise<string>
}

/** The function waits for a mail that comes from now on, and has this text. `meanwhile` runs between two looks. */
export function mailFromNow(site: Site): (text: RegExp, meanwhile?: () => Promise<unknown>) => Promise<void> {
  const before = site.outside.mails()
  return (text, meanwhile) =>
    site.until(`a mail with ${text}`, async () => {
      await meanwhile?.()
      return [...site.outside.mails()].some(([name, mail]) => !before.has(name) && text.test(mail))
    })
}
