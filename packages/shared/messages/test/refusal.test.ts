import t from 'tap'
import { gapReasonText } from '../src/texts/gap-reason.ts'
import { causeText } from '../src/texts/refusal.ts'
import { sharedTexts, Wording } from '../src/texts/wording.ts'

const textOf = (code: string, detail: Record<string, unknown>) =>
  causeText({ code, detail, message: '' }, new Wording('pt-BR'), 'http')

t.test('a page or a program is told an option only together with its command', async (t) => {
  for (const [language, all] of Object.entries(sharedTexts)) {
    const texts: Record<string, string> = all
    const bare = Object.keys(texts)
      .filter((key) => key.startsWith('cause.'))
      .filter((key) => {
        const sentences = (texts[key.replace('cause.', 'http.')] ?? texts[key]!).split('. ')
        return sentences.some((sentence) => /^(?:(?!tranca ).)* --[a-z]/.test(sentence))
      })
    // Only the command line revokes credentials.
    const revocations = [
      'cause.unknownClient',
      'cause.unknownClient.serial',
      'cause.notRevocable.shared',
      'cause.credentialRevoked',
    ]
    t.strictSame(
      bare.filter((key) => !revocations.includes(key)),
      [],
      language,
    )
  }
})

t.test('a refusal says what is there now, in words', async (t) => {
  const holders = [{ owner: 'bruno', client: 'app-2' }]
  t.match(
    textOf('changedMeanwhile', { what: 'holders', name: 'a', holders }),
    "Agora está com 'bruno' de app-2",
  )
  t.match(textOf('notHeld', { name: 'a', holders }), "Quem está: 'bruno' de app-2")
  t.match(
    textOf('changedMeanwhile', { what: 'filing', is: 'open', protocol: '' }),
    "'a declarar' (protocolo: -)",
  )
  t.match(textOf('badFiling', { gap: 7, is: 'accepted', wanted: 'filed' }), /'aceita'.*'transmitida'/)
  t.equal(gapReasonText('notCommitted', 'en'), 'its transaction ended without a commit')
})
