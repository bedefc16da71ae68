import type { RequestOf, ResultOf } from '@tranca/protocol'

/** The commands whose effect can be seen first. */
export type LicenseChange =
  | RequestOf<'key.installed'>
  | Pick<RequestOf<'license.rules'>, 'op' | 'rules'>
  | RequestOf<'site.delegate'>

export type Preview = ResultOf<'license.preview'>
export type Effect = Omit<Preview['effects'][number], 'fromMs' | 'untilMs'>
export type Note = Omit<Preview['notes'][number], 'fromMs' | 'untilMs'>

/** Work that yields after each small step, so that its caller can serve others in between. */
export type Steps<T = void> = Generator<void, T, void>
