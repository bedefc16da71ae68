import { appendFileSync, lstatSync, rmSync, writeFileSync } from 'node:fs'
import { type DrillReport, reportPage } from '@tranca/drill/internal'
import type { Context } from '../context.ts'
import { failed } from '../errors.ts'

/** Checks that the `--html` file can be written, without changing it. @throws CliError `USAGE` if it cannot */
export function checkPageFile(file: string): void {
  orRefuse(file, () => {
    const isNew = lstatSync(file, { throwIfNoEntry: false }) === undefined
    appendFileSync(file, '')
    if (isNew) rmSync(file)
  })
}

/** Writes the report to `file` as an HTML page. @throws CliError `USAGE` if the file cannot be written */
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
