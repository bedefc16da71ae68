import { catalog } from '@tranca/tool/sentences'

/** Why a certificate or a key is of no use. */
const en = {
  notAuthority: 'the certificate is not that of an authority made by "tranca cert init"',
  keyUnreadable: "the authority's key cannot be read",
  otherCluster: '{file}: not for a member or client of {cluster}',
  noPurpose: '{file}: it does not say what its holder is for',
  otherKey: "the authority's key is not the one of its certificate",
  noCertificate: '{file}: no certificate in it (PEM)',
  notPermitted: 'the authority cannot sign for {hosts}, only for {permitted}',
  notPermittable: '{entry}: expected a host, a domain, or a network such as 203.0.113.0/24',
  publicSuffix:
    'an authority for "{name}" and for a host below it could sign for all sites below it: use a full host name',
  ended:
    'the authority has ended on {day}, and by the clock of this machine it is {today}: create a new authority in another folder',
  notBegun:
    'the authority is valid from {day} on, and by the clock of this machine it is {today}: correct the clock',
} as const

const ptBr = {
  notAuthority: 'o certificado não é o de uma autoridade criada por "tranca cert init"',
  keyUnreadable: 'não é possível ler a chave da autoridade',
  otherCluster: '{file}: não é de um membro nem de um cliente de {cluster}',
  noPurpose: '{file}: não diz para que serve',
  otherKey: 'a chave da autoridade não é a do certificado dela',
  noCertificate: '{file}: não há nenhum certificado nele (PEM)',
  notPermitted: 'a autoridade não pode assinar para {hosts}, só para {permitted}',
  notPermittable: '{entry}: esperava-se um host, um domínio ou uma rede como 203.0.113.0/24',
  publicSuffix:
    'uma autoridade para "{name}" e para um host abaixo dele poderia assinar para todos os sites abaixo dele: use um nome de host completo',
  ended:
    'a autoridade venceu em {day}, e pelo relógio desta máquina hoje é {today}: crie uma nova autoridade em outra pasta',
  notBegun:
    'a autoridade vale a partir de {day}, e pelo relógio desta máquina hoje é {today}: corrija o relógio',
} as const

export const { say } = catalog(en, ptBr)
