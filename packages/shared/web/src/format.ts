export type Language = 'pt-BR' | 'en'

const secondMs = 1_000
const minuteMs = 60_000
const hourMs = 3_600_000
const dayMs = 86_400_000

const words = {
  'pt-BR': {
    now: 'agora',
    yesterday: 'ontem',
    today: 'hoje',
    tomorrow: 'amanhã',
    ago: (text: string) => `há ${text}`,
    days: (count: number) => `${count} ${count === 1 ? 'dia' : 'dias'}`,
  },
  en: {
    now: 'now',
    yesterday: 'yesterday',
    today: 'today',
    tomorrow: 'tomorrow',
    ago: (text: string) => `${text} ago`,
    days: (count: number) => `${count} ${count === 1 ? 'day' : 'days'}`,
  },
} as const

/** A space that does not break, between a number and its unit. */
const nb = '\u00a0'

/** Numbers and times as people of a language write them. Times are epoch milliseconds, durations milliseconds. */
export class Format {
  readonly language: Language
  readonly #zone: string | undefined
  readonly #number: Intl.NumberFormat

  /** @param zone IANA name; absent: the zone of this machine */
  constructor(language: Language, zone?: string) {
    this.language = language
    this.#zone = zone
    this.#number = new Intl.NumberFormat(language, { maximumFractionDigits: 1 })
  }

  number(value: number): string {
    return this.#number.format(value)
  }

  /** Formats a percentage. It rounds down, so that only a full total shows 100%. */
  percent(part: number, total: number): string {
    if (total <= 0) return ''
    const percent = this.number(Math.floor((part / total) * 100))
    return this.language === 'en' ? `${percent}%` : `${percent}${nb}%`
  }

  /** Formats a duration by its two largest units, such as `3 h 12 min`. */
  duration(ms: number): string {
    const { days } = words[this.language]
    if (ms < secondMs) return `${this.number(Math.max(0, Math.round(ms)))}${nb}ms`
    if (ms < minuteMs) return `${Math.floor(ms / secondMs)}${nb}s`
    if (ms < hourMs) return pair(ms, minuteMs, 'min', secondMs, 's')
    if (ms < dayMs) return pair(ms, hourMs, 'h', minuteMs, 'min')
    return days(Math.floor(ms / dayMs)).replace(' ', nb)
  }

  ago(ms: number): string {
    const { now, ago } = words[this.language]
    return ms < secondMs ? now : ago(this.duration(ms))
  }

  /**
   * Formats a moment as briefly as is clear: `09:14` or `09:14:07`, `ontem, 22:05`, `25 nov., 14:20`, `31 mar. 2027,
   * 14:20`.
   */
  moment(atMs: number, nowMs: number, seconds = false): string {
    const { yesterday, tomorrow } = words[this.language]
    const days = this.#dayNumber(atMs) - this.#dayNumber(nowMs)
    const time = this.time(atMs, seconds)
    if (days === 0) return time
    if (days === -1) return `${yesterday}, ${time}`
    if (days === 1) return `${tomorrow}, ${time}`
    const sameYear = this.#part(atMs, { year: 'numeric' }) === this.#part(nowMs, { year: 'numeric' })
    return `${sameYear ? this.#shortDay(atMs) : this.day(atMs)}, ${time}`
  }

  time(atMs: number, seconds = false): string {
    return this.#part(atMs, {
      hour: '2-digit',
      minute: '2-digit',
      ...(seconds && { second: '2-digit' }),
      hourCycle: 'h23',
    })
  }

  /** An hour of the day: `9 h`, `09:00`. */
  hour(atMs: number): string {
    return this.language === 'pt-BR' ? `${Number(this.time(atMs).slice(0, 2))}${nb}h` : this.time(atMs)
  }

  /** Formats a day without its year, such as `31 mar.` */
  dayOfYear(atMs: number): string {
    return this.#shortDay(atMs)
  }

  /** Formats a day with its year, such as `31 mar. 2027`. */
  day(atMs: number): string {
    return `${this.#shortDay(atMs)} ${this.#part(atMs, { year: 'numeric' })}`.replaceAll(' ', nb)
  }

  /** A calendar day, YYYY-MM-DD, that belongs to no zone. */
  calendarDay(day: string): string {
    if (day === '') return ''
    return new Format(this.language, 'UTC').day(Date.parse(`${day}T12:00:00Z`))
  }

  /** Formats a day with a fixed width, for table columns: `31/03/2027` or `2027-03-31`. */
  columnDay(day: string): string {
    return this.language === 'pt-BR' ? day.split('-').reverse().join('/') : day
  }

  /** Formats a moment with its full date and time, for tooltips and exports. */
  exact(atMs: number): string {
    return new Intl.DateTimeFormat(this.language, {
      dateStyle: 'medium',
      timeStyle: 'medium',
      timeZone: this.#zone,
    }).format(atMs)
  }

  #shortDay(atMs: number): string {
    const day = this.#part(atMs, { day: 'numeric' })
    const month = this.#part(atMs, { month: 'short' })
    return `${day} ${month}`
  }

  /** Days since 1970 in this zone. */
  #dayNumber(atMs: number): number {
    const text = new Intl.DateTimeFormat('en-CA', { timeZone: this.#zone }).format(atMs)
    return Math.round(Date.parse(`${text}T00:00:00Z`) / dayMs)
  }

  #part(atMs: number, options: Intl.DateTimeFormatOptions): string {
    return new Intl.DateTimeFormat(this.language, { ...options, timeZone: this.#zone }).format(atMs)
  }
}

function pair(ms: number, large: number, largeName: string, small: number, smallName: string): string {
  const whole = Math.floor(ms / large)
  const rest = Math.floor((ms % large) / small)
  const first = `${whole}${nb}${largeName}`
  return rest === 0 ? first : `${first}${nb}${rest}${nb}${smallName}`
}
