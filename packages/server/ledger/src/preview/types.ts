import type { RequestOf, ResultOf } from '@tranca/protocol'

/** The commands whose effect on license holders can be previewed before they are applied. */
export type LicenseChange =
  RequestOf<'key.installed'> | Pick<RequestOf<'license.rules'>, 'op' | 'rules'> | RequestOf<'site.delegate'>

export type Preview = ResultOf<'license.preview'>
export type Effect = Omit<Preview['effects'][number], 'fromMs' | 'untilMs'>
export type Note = Omit<Preview['notes'][number], 'fromMs' | 'untilMs'>

/** A generator that yields after each small step of work, so that its caller can serve other requests in between. */
export type Steps<T = void> = Generator<void, T, void>
