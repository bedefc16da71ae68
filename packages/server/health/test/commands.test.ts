import t from 'tap'
import type { FindingCode } from '../src/finding.ts'
import { splitAdvice } from '../src/texts/commands.ts'
import { catalogs } from '../src/texts/index.ts'

t.test('advice is divided into words and commands', async (t) => {
  t.strictSame(splitAdvice('Run: tranca undrain {name:arg} ; then there: systemctl status a.timer. Wait.'), [
    { text: 'Run:' },
    { text: 'tranca undrain {name:arg}', runsOn: 'anyMember' },
    { text: 'then there:' },
    { text: 'systemctl status a.timer', runsOn: 'named' },
    { text: 'Wait.' },
  ])
})

t.test('both languages give the same commands, so none has taken words along', async (t) => {
  const commands = (text: string) =>
    splitAdvice(text).flatMap(({ text, runsOn }) =>
      runsOn ? text.replace(/"[^"]*"|'[^']*'|\b[A-Z_]{3,}\b/g, 'X') : [],
    )
  for (const code of Object.keys(catalogs.en) as FindingCode[])
    t.strictSame(commands(catalogs['pt-BR'][code]), commands(catalogs.en[code]), code)
})
