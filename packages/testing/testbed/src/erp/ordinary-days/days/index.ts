import type { Day } from '../day.ts'
import { calendarDays } from './calendar.ts'
import { officeDays } from './office.ts'
import { programDays } from './programs.ts'
import { serverDays } from './servers.ts'
import { tableDays } from './tables.ts'

const all = { ...programDays, ...tableDays, ...serverDays, ...officeDays, ...calendarDays }

export type DayName = keyof typeof all
export const days: Readonly<Record<DayName, Day>> = all
export const dayNames = Object.keys(days) as DayName[]
