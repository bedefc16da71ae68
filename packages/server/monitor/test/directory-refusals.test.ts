import { InvalidCredentialsError } from 'ldapts'
import t from 'tap'
import { Connection } from '../src/server/directory/connection.ts'

t.test('an account that Active Directory restricts is not told that its password is wrong', async (t) => {
  const refusalOf = (code: string) => {
    const message = `80090308: LdapErr: DSID-0C09044E, comment: AcceptSecurityContext error, data ${code}, v2580`
    const bind = () => Promise.reject(new InvalidCredentialsError(message))
    return new Connection({ bind } as never).bind('cn=ana', 'secret')
  }
  t.strictSame(await Promise.all(['52e', '52f', '532'].map(refusalOf)), [
    'wrongPassword',
    'accountDisabled',
    'passwordExpired',
  ])
})
