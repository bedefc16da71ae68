import type { RowEntry } from '../../src/index.ts'

/** States that no letter of a table shows. A pattern matches a row's letter and its JSON. */
const patterns = {
  'the marks of the cluster': /^x.*"lineage"/,
  'a cluster that was set back': /^x.*"setBack"/,
  'the mark of a table': /^B.*"mark"/,
  'a table that is ahead': /^B.*"aheadMs"/,
  'a second database': /^B.*"first"/,
  'lost numbers': /^W.*"lost":\["/,
  'numbers that were declared lost': /^g.*"wasConfirmed":true/,
  'a claim': /^M.*"isDismissed":false/,
  'a dismissed claim': /^M.*"isDismissed":true/,
  'a held counter': /^c.*"heldFrom":[1-9]/,
  'a counter with rollbacks': /^c.*"rollbacks"/,
  'a number that is set aside': /^D.*"isSetAside":true/,
  'a number that its table cannot settle': /^D.*"databaseBehind"/,
  'the place of a member': /^n.*"place"/,
}
/** Only level 6 writes these. Each release up to 0.6.0 has recorded some logs at that level. */
const untilLevel9 = { 'a number on trial': /^c.*"trial"/, 'two live tables': /^B.*"twinMs"/ }
const onlyLevel6 = { 'an emptied table': /^B.*"isEmptied":true/ }
const sinceLevel7 = {
  'the marks of an emptied table': /^B.*"emptied"/,
  'another table with the same id': /^B.*"other"/,
  'a counter with failing numbers': /^c.*"failures"/,
  'a clone that a client has used': /^x.*"copies":\[\{/,
  'a budget of memory': /^x.*"budget"/,
  'a closed name': /^X/,
  'unfinished work': /^Y/,
  'a conflict with a site': /"conflicts":\[\{/,
}
const WAITING_KEY = 'a key that waits for its day'

/** The kinds that the logs of a release with this feature level must reach. */
export function rowKindsOf(level: number): string[] {
  const kinds = { ...patterns, ...(level >= 7 ? sinceLevel7 : onlyLevel6), ...(level <= 9 && untilLevel9) }
  return [...Object.keys(kinds), WAITING_KEY]
}

/** The kinds that a ledger has. */
export function rowKindsIn(rows: readonly RowEntry[]): string[] {
  const texts = rows.map(({ key, value }) => key[0] + JSON.stringify(value))
  const { wallMs } = rows.find(({ key }) => key === 'x')!.value as { wallMs: number }
  const isWaiting = ({ key, value }: RowEntry) =>
    key[0] === 'i' && Date.parse((value as { validFrom: string }).validFrom) > wallMs
  return Object.entries({ ...patterns, ...untilLevel9, ...onlyLevel6, ...sinceLevel7 })
    .filter(([, pattern]) => texts.some((text) => pattern.test(text)))
    .map(([kind]) => kind)
    .concat(rows.some(isWaiting) ? WAITING_KEY : [])
}
