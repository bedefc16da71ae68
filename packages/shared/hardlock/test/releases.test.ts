// Files that a release wrote: see scripts/releases/record-files.mjs.
import { readFileSync } from 'node:fs'
import { releasesWith } from '@tranca/tool/internal/releases'
import t from 'tap'
import { formatCloneFile, formatCloneRequest, parseCloneFile, parseCloneRequest } from '../src/index.ts'

for (const { commit: release } of releasesWith('clone')) {
  const read = (name: string) =>
    readFileSync(new URL(`../../testdata/releases/${release}/${name}`, import.meta.url), 'utf8')

  await t.test(`the request of a TPM and its clone file of ${release} are read whole`, async (t) => {
    const request = parseCloneRequest(read('n1.request'), 'n1.request')
    const clone = parseCloneFile(read('n1.clone'), 'n1.clone')
    t.equal(clone.serial, request.serial)
    t.equal(formatCloneRequest(request), read('n1.request'))
    t.equal(formatCloneFile(clone), read('n1.clone'))
  })
}
