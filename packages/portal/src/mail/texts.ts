import { fill } from '@tranca/tool/sentences'
import type { Language } from '../api/index.ts'

/** The templates of the service's e-mails. In their texts, `{name}` stands for a value. */
export type Template =
  | 'invitation'
  | 'invitationToAccept'
  | 'password'
  | 'eula'
  | 'emergency'
  | 'ending'
  | 'ended'
  | 'contractEnding'
  | 'contractEnded'
  | 'duplicate'
  | 'revoked'
  | 'silentUsage'
  | 'sharesChanged'
  | 'undistributed'
  | 'unconfirmed'
  | 'unconfirmedUnknownEnd'
  | 'keyConfigure'
  | 'keyCutOff'

interface Letter {
  readonly subject: string
  readonly text: string
}

const letters: Readonly<Record<Language, Readonly<Record<Template, Letter>>>> = {
  'pt-BR': {
    invitation: {
      subject: 'Seu acesso ao portal de licenças de {vendor}',
      text: `Olá, {name}.

{by} deu a você acesso ao portal de licenças de {vendor}, pela empresa {customer}.
Escolha sua senha em até três dias:

{link}`,
    },
    invitationToAccept: {
      subject: 'Convite para o portal de licenças de {vendor}',
      text: `Olá, {name}.

{by} convidou você para o portal de licenças de {vendor}, pela empresa {customer}.
Entre com sua senha para aceitar ou recusar. Até lá, nada muda para você:

{link}`,
    },
    sharesChanged: {
      subject: 'Contrato {contract}: as unidades das suas instalações mudaram',
      text: `O contrato {contract} mudou, e com ele as unidades destas instalações:

{changes}

Quando um contrato tem menos unidades do que foi distribuído, todas as partes diminuem na mesma proporção.
Cada cluster recebe a nova parte na próxima atualização. Quem já usa uma unidade continua com ela até sair.

Um administrador pode distribuir as unidades de outra forma no portal: {link}`,
    },
    undistributed: {
      subject: 'Contrato {contract}: há unidades não distribuídas',
      text: `O contrato {contract} tem unidades que nenhuma instalação recebeu:

{units}

Ninguém pode usá-las até que um administrador as distribua no portal, na página Distribuição: {link}

Depois disso, cada cluster recebe a sua parte na próxima atualização.`,
    },
    keyConfigure: {
      subject: '{alias}: o cluster precisa da nova chave pública de {vendor}',
      text: `{vendor} trocou a chave que assina as licenças.
O cluster da instalação {alias} ({installation}) não consegue adotá-la sozinho.

O portal tem o arquivo da chave e os passos, em Instalações: {link}
A autorização instalada vale até o fim.`,
    },
    keyCutOff: {
      subject: '{alias}: o cluster não consegue mais renovar a autorização',
      text: `{vendor} não usa mais a chave em que confia o cluster da instalação {alias} ({installation}).
A autorização instalada vale até o fim, mas o cluster recusa as novas.

O portal diz o que fazer, em Instalações: {link}`,
    },
    unconfirmed: {
      subject: '{alias}: a nova autorização foi instalada?',
      text: `A última autorização que o cluster da instalação {alias} ({installation}) confirmou vale até {until}.
Existe uma mais nova, válida até {newest}, mas o cluster não informou que a instalou.

Confira em um servidor do cluster:

  tranca key show

Se a validade for {newest}, está tudo certo. Senão, instale a nova autorização ou peça outra no portal: {link}`,
    },
    unconfirmedUnknownEnd: {
      subject: '{alias}: a nova autorização foi instalada?',
      text: `O portal não sabe até quando vale a última autorização que o cluster da instalação {alias} ({installation}) confirmou.
Existe uma mais nova, válida até {newest}, mas o cluster não informou que a instalou.
Este lembrete se repete a cada 15 dias, até que o cluster informe a nova autorização.

Confira em um servidor do cluster:

  tranca key show

Se a validade for {newest}, está tudo certo. Senão, instale a nova autorização ou peça outra no portal: {link}`,
    },
    password: {
      subject: 'Nova senha do portal de licenças',
      text: `Olá, {name}.

Alguém pediu uma nova senha para este endereço. Se foi você, escolha a senha aqui, em até três dias:

{link}

Se não foi você, ignore esta mensagem: nada muda.`,
    },
    eula: {
      subject: 'Termos de uso {version}: sua cópia',
      text: `Olá, {name}.

Você aceitou os termos de uso {version} em nome de {customer}, em {at}.
Itens opcionais: {choices}.

{text}`,
    },
    emergency: {
      subject: 'Chave de emergência gerada para {alias}',
      text: `A {number}ª chave de emergência da instalação {alias} ({installation}) foi gerada para {day}.

Quem: {by}
Motivo: {reason}

Ela vale só nesse dia. Se ninguém da sua empresa pediu a chave, ligue para {phone}.`,
    },
    ending: {
      subject: '{alias}: a autorização acaba em {days} dia(s)',
      text: `A autorização da instalação {alias} ({installation}) vale até {until}. Faltam {days} dia(s).

Último contato do cluster: {last}.

Em um servidor do cluster, execute:

  tranca key refresh

O comando diz o que impede a atualização. Se o cluster não tem acesso à internet, envie o pedido pelo portal: {link}`,
    },
    ended: {
      subject: '{alias}: a autorização acabou',
      text: `A autorização da instalação {alias} ({installation}) acabou em {until}.

Em um servidor do cluster, execute "tranca key refresh". Para trabalhar hoje, gere uma chave de emergência no portal: {link}`,
    },
    contractEnding: {
      subject: 'O contrato {contract} termina em {until}',
      text: `O contrato {contract} termina em {until}. Para renová-lo, ligue para {vendor}: {phone}.

Os clusters não recebem autorização além desse dia. Quando a autorização acaba, ninguém recebe licença.
Depois da renovação, cada cluster recebe a nova autorização na próxima atualização.

Você também pode pedir a renovação no portal: {link}`,
    },
    contractEnded: {
      subject: 'O contrato {contract} terminou em {until}',
      text: `O contrato {contract} terminou em {until}. Para renová-lo, ligue para {vendor}: {phone}.

Os clusters não recebem novas autorizações. Quando a autorização acaba, ninguém recebe licença.
Depois da renovação, execute "tranca key refresh" em um servidor de cada cluster.`,
    },
    duplicate: {
      subject: '{alias}: dois clusters usam a mesma identidade',
      text: `Dois clusters usam o id {installation} ({alias}): {first} e {second}.

As renovações estão paradas até que um administrador escolha, no portal, qual deles fica com o id: {link}

A autorização atual continua válida até {until}.`,
    },
    revoked: {
      subject: '{alias}: a licença foi revogada',
      text: `A licença da instalação {alias} ({installation}) foi revogada. Motivo: {reason}

A última autorização vale até {until}. Dúvidas: {phone}.`,
    },
    silentUsage: {
      subject: '{alias}: nenhum registro de uso em 30 dias',
      text: `Os termos de uso pedem o envio do registro de uso. A instalação {alias} ({installation}) não envia nada há 30 dias.

Um cluster com id de instalação envia o registro sozinho, a menos que "license.validation.sendUsage" seja false na configuração.
Clusters com hardlock precisam de "sendUsage: true".
Veja com "tranca usage preview" o que seria enviado. Nada foi bloqueado.`,
    },
  },
  en: {
    invitation: {
      subject: 'Your access to the license portal of {vendor}',
      text: `Hello, {name}.

{by} gave you access to the license portal of {vendor}, for {customer}.
Choose your password within three days:

{link}`,
    },
    invitationToAccept: {
      subject: 'An invitation to the license portal of {vendor}',
      text: `Hello, {name}.

{by} invites you to the license portal of {vendor}, for {customer}.
Sign in with your password to accept or decline. Until then, nothing changes for you:

{link}`,
    },
    sharesChanged: {
      subject: 'Contract {contract}: the units of your installations have changed',
      text: `The contract {contract} has changed, and with it the units of these installations:

{changes}

When a contract has fewer units than were distributed, all shares shrink in the same proportion.
Each cluster gets its new share with its next refresh. Users who have a unit keep it until they leave.

An administrator can distribute the units in another way in the portal: {link}`,
    },
    undistributed: {
      subject: 'Contract {contract}: units are not distributed',
      text: `The contract {contract} has units that no installation has received:

{units}

Nobody can use them until an administrator distributes them in the portal, on the page Distribution: {link}

After that, each cluster gets its share with its next refresh.`,
    },
    keyConfigure: {
      subject: '{alias}: the cluster needs the new public key of {vendor}',
      text: `{vendor} has changed the key that signs licenses.
The cluster of the installation {alias} ({installation}) cannot take it by itself.

The portal has the key and the steps, under Installations: {link}
The installed authorization is valid until its end.`,
    },
    keyCutOff: {
      subject: '{alias}: the cluster can no longer renew its authorization',
      text: `{vendor} no longer uses the key that the cluster of the installation {alias} ({installation}) trusts.
The installed authorization is valid until its end, but the cluster refuses new ones.

The portal says what to do, under Installations: {link}`,
    },
    unconfirmed: {
      subject: '{alias}: is the new authorization installed?',
      text: `The last authorization that the cluster of the installation {alias} ({installation}) confirmed is valid until {until}.
There is a newer one, valid until {newest}, but the cluster has not reported it as installed.

Check on a server of the cluster:

  tranca key show

If it shows {newest}, all is well. If not, install the new authorization, or get another one in the portal: {link}`,
    },
    unconfirmedUnknownEnd: {
      subject: '{alias}: is the new authorization installed?',
      text: `The portal does not know the end of the last authorization that the cluster of the installation {alias} ({installation}) confirmed.
There is a newer one, valid until {newest}, but the cluster has not reported it as installed.
This reminder repeats every 15 days, until the cluster reports the new authorization.

Check on a server of the cluster:

  tranca key show

If it shows {newest}, all is well. If not, install the new authorization, or get another one in the portal: {link}`,
    },
    password: {
      subject: 'A new password for the license portal',
      text: `Hello, {name}.

Somebody asked for a new password for this address. If it was you, choose it here within three days:

{link}

If it was not you, ignore this message: nothing changes.`,
    },
    eula: {
      subject: 'Terms of use {version}: your copy',
      text: `Hello, {name}.

You accepted the terms of use {version} for {customer} on {at}.
Optional items: {choices}.

{text}`,
    },
    emergency: {
      subject: 'An emergency key for {alias}',
      text: `Emergency key number {number} of the installation {alias} ({installation}) was made for {day}.

By: {by}
Reason: {reason}

It is valid on that day only. If nobody in your company asked for it, call {phone}.`,
    },
    ending: {
      subject: '{alias}: the authorization ends in {days} day(s)',
      text: `The authorization of the installation {alias} ({installation}) is valid until {until}: {days} more day(s).

Last contact of the cluster: {last}.

On a server of the cluster, run:

  tranca key refresh

It says what prevents the refresh. If the cluster has no internet access, send its request through the portal: {link}`,
    },
    ended: {
      subject: '{alias}: the authorization has ended',
      text: `The authorization of the installation {alias} ({installation}) ended on {until}.

On a server of the cluster, run "tranca key refresh". To work today, make an emergency key in the portal: {link}`,
    },
    contractEnding: {
      subject: 'Contract {contract} ends on {until}',
      text: `The contract {contract} ends on {until}. To renew it, call {vendor}: {phone}.

Your clusters get no authorization beyond that day. When an authorization ends, nobody gets a license.
After the renewal, each cluster gets its new authorization with its next refresh.

You can also ask for the renewal in the portal: {link}`,
    },
    contractEnded: {
      subject: 'Contract {contract} ended on {until}',
      text: `The contract {contract} ended on {until}. To renew it, call {vendor}: {phone}.

Your clusters get no new authorization. When an authorization ends, nobody gets a license.
After the renewal, run "tranca key refresh" on a server of each cluster.`,
    },
    duplicate: {
      subject: '{alias}: two clusters use one identity',
      text: `Two clusters use the id {installation} ({alias}): {first} and {second}.

Renewals have stopped until an administrator chooses in the portal which one keeps the id: {link}

The current authorization stays valid until {until}.`,
    },
    revoked: {
      subject: '{alias}: the license was revoked',
      text: `The license of the installation {alias} ({installation}) was revoked. Reason: {reason}

The last authorization is valid until {until}. Questions: {phone}.`,
    },
    silentUsage: {
      subject: '{alias}: no usage for 30 days',
      text: `The terms of use ask for the usage log. The installation {alias} ({installation}) has sent nothing for 30 days.

A cluster with an installation id sends it by itself, unless "license.validation.sendUsage" is false in its configuration.
Clusters with a hardlock need "sendUsage: true".
"tranca usage preview" shows what would be sent. Nothing was blocked.`,
    },
  },
}

/** Returns the subject and text of an e-mail, with its values filled in. */
export function compose(
  language: Language,
  template: Template,
  data: Readonly<Record<string, string>>,
): Letter {
  // A queued e-mail may have a template that only another version of the service knows.
  if (!Object.hasOwn(letters[language], template))
    throw new Error(`this version sends no letter of the kind ${template}`)
  const { subject, text } = letters[language][template]
  const write = (words: string) =>
    fill(words, data, { plain: (value) => localDateIn(language, String(value)), missing: () => '' })
  // A subject is one line, whatever a name contains.
  return { subject: write(subject).replace(/\s+/g, ' '), text: `${write(text)}\n` }
}

/** Instants (`...T...Z`) and days, as people of a language write them; the clock is that of Brasília. */
function localDateIn(language: Language, value: string): string {
  if (/^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(value)) {
    const style = { dateStyle: 'long', timeStyle: 'short', timeZone: 'America/Sao_Paulo' } as const
    return new Intl.DateTimeFormat(language, style).format(new Date(value))
  }
  if (!/^\d{4}-\d\d-\d\d$/.test(value)) return value
  return new Intl.DateTimeFormat(language, { dateStyle: 'long', timeZone: 'UTC' }).format(new Date(value))
}
