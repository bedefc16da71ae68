import type { Style } from '@tranca/health/texts'
import type { Format } from '@tranca/web'

/** How the monitor writes the times and numbers of a finding. */
export function valueStyle(format: Format): Omit<Style, 'said'> {
  return {
    language: format.language,
    moment: (wallMs) => `${format.day(wallMs)}, ${format.time(wallMs)}`,
    date: (wallMs) => format.day(wallMs),
    duration: (ms) => format.duration(ms),
    number: (value) => format.number(value),
    day: (day) => format.calendarDay(day),
  }
}
