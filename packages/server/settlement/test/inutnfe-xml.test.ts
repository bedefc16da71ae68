// Needs: xmllint
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { declarationsOf, type GapSeen, type Issuer, xmlOf } from '../src/inutnfe/index.ts'
import { gap, issuer } from './gaps.ts'

const hasXmllint = spawnSync('xmllint', ['--version']).status === 0
const schema = fileURLToPath(new URL('../../testdata/inutnfe-4.00.xsd', import.meta.url))

t.test('the XML fits the layout', { skip: hasXmllint ? false : 'xmllint is not installed' }, async (t) => {
  const validate = (xml: string) => spawnSync('xmllint', ['--noout', '--schema', schema, '-'], { input: xml })
  const nasty = gap(1, 5, 6, { reason: '  impressão <falhou> & "parou",\n série d\'água  ' })
  const cases: [GapSeen, Issuer][] = [
    [gap(1, 1, 999), issuer],
    [nasty, { ...issuer, cnpj: '11222333000181', series: 0, environment: 'homologation' }],
    [gap(1, 999_999_999), { ...issuer, model: 65, series: 999 }],
  ]
  for (const [one, from] of cases) {
    const xml = xmlOf(declarationsOf([one], from, { max: 1_000 })[0]!)
    const { status, stderr } = validate(xml)
    t.equal(status, 0, `${stderr}${xml}`)
  }
  const [declaration] = declarationsOf([nasty], issuer, { max: 1_000 })
  t.equal(declaration!.id, 'ID352612ABC34501DE3555001000000005000000006')
  const text = spawnSync('xmllint', ['--xpath', 'string(//*[local-name()="xJust"])', '-'], {
    input: xmlOf(declaration!),
  })
  t.equal(String(text.stdout).trim(), 'impressão <falhou> & "parou", série d\'água', 'as it was written')
  t.not(validate(xmlOf({ ...declaration!, reason: 'too short' })).status, 0, 'the schema does look')
})
