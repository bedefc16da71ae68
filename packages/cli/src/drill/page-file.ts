import { appendFileSync, lstatSync, rmSync, writeFileSync } from 'node:fs'
import { type DrillReport, reportPage } from '@tranca/drill/internal'
import type { Context } from '../context.ts'
import { failed } from '../errors.ts'

/** Tries the file of `--html` before the drill, and leaves it as it was. @throws CliError `USAGE` */
export function checkPageFile(file: string): void {
  orRefuse(file, () => {
    const isNew = lstatSync(file, { throwIfNoEntry: false }) === undefined
    appendFileSync(file, '')
    if (isNew) rmSync(file)
  })
}

/** @throws CliError `USAGE` */
export function writePage({ texts }: Context, file: string, report: DrillReport): void {
  const page = reportPage(report, texts.language)
  orRefuse(file, () => writeFileSync(file, page))
}

function orRefuse(file: string, write: () => void): void {
  try {
    write()
  } catch (error) {
    throw failed(`--html: ${JSON.stringify(file)}`, error)
  }
}
