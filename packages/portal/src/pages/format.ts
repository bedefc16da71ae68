import { Format } from '@tranca/web'

/** A contract that came from an order or from a register has no end; the store has this day for it. */
const NO_END = '2999-12-31'

/** The portal writes every day in one way: `31 Mar 2027`. */
export class PortalFormat extends Format {
  override calendarDay(day: string): string {
    if (day !== NO_END) return super.calendarDay(day)
    return this.language === 'en' ? 'further notice' : 'segunda ordem'
  }

  override columnDay(day: string): string {
    return this.calendarDay(day)
  }

  override exact(atMs: number): string {
    return `${this.day(atMs)}, ${this.time(atMs, true)}`
  }
}
