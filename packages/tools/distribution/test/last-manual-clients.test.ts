// Needs: python, java, dotnet
import t from 'tap'
import { checkNames, OTHER_LANGUAGES } from './last-manual.ts'

t.setTimeout(300_000)

for (const kind of OTHER_LANGUAGES) await checkNames(t, kind)
