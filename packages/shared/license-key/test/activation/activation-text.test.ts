import t from 'tap'
import { formatActivationText, readActivationText } from '../../src/activation/activation-text.ts'
import { publicKeyOfPem } from '../../src/public-key.ts'
import { generateKeyPair } from '../../src/signature.ts'

const publicKeys = [generateKeyPair(), generateKeyPair()].map(({ publicKeyPem }) =>
  publicKeyOfPem(publicKeyPem),
)
const id = { installationId: 'TR-1E09-EKM1-CC1M-9FEJ', code: 'HJKM-NPQ4' }
const whole = { ...id, service: { url: 'https://licenses.vendor.example', publicKeys } }
const line = formatActivationText(whole)

t.test('the activation text survives an e-mail', async (t) => {
  for (const text of [
    line,
    `\ufeff ${line}\r\n`,
    line.replaceAll(' ', '\r\n> '),
    line.replaceAll(' ', '\u00a0'),
    `Here it is: “${line}”`,
    `${line} ${line}`,
    line.replace(whole.service.url, `<${whole.service.url}>`),
  ]) {
    t.strictSame(readActivationText(text), whole, JSON.stringify(text))
  }
  t.strictSame(readActivationText(`tranca activate ${id.installationId} --code ${id.code}`), id)
})

t.test('a text with a part missing, or with two activations, is not read', async (t) => {
  const words = line.split(' ')
  for (const text of [
    '',
    ...[0, 1, 2].map((at) => words.toSpliced(at, 1).join(' ')),
    words.slice(0, 3).join(' '),
    `${line} TR-7K2M-9QXA-C4WD-0T6E`,
    `${line} https://other.example`,
  ]) {
    t.equal(readActivationText(text), undefined, text)
  }
})
