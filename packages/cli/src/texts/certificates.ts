/** The texts of the certificates. */
export const certificatesEn = {
  'option.certConfig': "a node's configuration: its cluster and members",
  'option.certMembers': 'list of members, in place of a configuration: name=host,... numbered from 1',
  'option.certId': 'id of the member in the cluster',
  'option.cert': 'your certificate (PEM), if the cluster requires one',
  'argument.certFolder': "folder of the cluster's certificates",
  'argument.certFiles': 'certificates (PEM)',
  'help.cert': 'Certificates for a cluster, if you have no certificate authority',
  'help.cert.init': 'Create an authority, a certificate for each member, and one for the administrator',
  'help.cert.client': 'Create a certificate for a client, with its role',
  'help.cert.member': 'Create a certificate for a member that was added later or has a new address',
  'help.cert.renew':
    'Renew the certificates; the private keys do not change. Alone: all that tranca init has made, on the machine where it ran',
  'help.cert.show':
    'Show whose certificates these are and when they end; exit code 1 if one is not valid now',
  'say.certInit': '{members} members of {cluster} have certificates now. The authority is {ca}.',
  'say.certCopy':
    "Copy {ca} and each member's own .crt and .key to the folder of its configuration. The key must belong to the user that runs the node. Add the lines above to that configuration.",
  'say.certTry': 'Then try: tranca status --ca {ca} --cert {cert} --key {key}',
  'say.certOffline':
    'IMPORTANT: {key} can create a certificate for anybody. Keep it offline, away from the members, with a copy in a safe place. You need it only to create new certificates.',
  'say.certShort':
    '{file} ends on {until}, with its authority. Before that day, create a new authority in another folder: tranca cert init.',
  'cause.AUTHORITY_DAMAGED':
    '{file} is damaged, or comes from a later version of Tranca. Copy this file from another member.',
} as const

export const certificatesPtBr: Readonly<Record<keyof typeof certificatesEn, string>> = {
  'option.certConfig': 'configuração de um nó: o cluster e os membros',
  'option.certMembers':
    'lista de membros, no lugar de uma configuração: name=host,... numerados a partir de 1',
  'option.certId': 'número do membro no cluster',
  'option.cert': 'o seu certificado (PEM), se o cluster exigir',
  'argument.certFolder': 'pasta dos certificados do cluster',
  'argument.certFiles': 'certificados (PEM)',
  'help.cert': 'Certificados para um cluster, se você não tem uma autoridade certificadora',
  'help.cert.init':
    'Cria uma autoridade certificadora, um certificado para cada membro e um para o administrador',
  'help.cert.client': 'Cria um certificado para um cliente, com o papel dele',
  'help.cert.member': 'Cria um certificado para um membro que entrou depois ou mudou de endereço',
  'help.cert.renew':
    'Renova os certificados; as chaves privadas não mudam. Sozinho: todos os que o tranca init criou, na máquina em que ele foi executado',
  'help.cert.show':
    'Mostra de quem são os certificados e até quando valem; código de saída 1 se algum não vale agora',
  'say.certInit': '{members} membros de {cluster} agora têm certificado. A autoridade é {ca}.',
  'say.certCopy':
    'Copie {ca} e o .crt e o .key de cada membro para a pasta da configuração dele. A chave precisa pertencer ao usuário que executa o nó. Acrescente as linhas acima a essa configuração.',
  'say.certTry': 'Depois, experimente: tranca status --ca {ca} --cert {cert} --key {key}',
  'say.certOffline':
    'IMPORTANTE: com {key} é possível criar um certificado para qualquer um. Guarde esse arquivo offline, longe dos membros, com uma cópia em lugar seguro. Ele só é necessário para criar novos certificados.',
  'say.certShort':
    '{file} vence em {until}, junto com a autoridade. Antes desse dia, crie uma nova autoridade em outra pasta: tranca cert init.',
  'cause.AUTHORITY_DAMAGED':
    '{file} está danificado ou é de uma versão mais nova do Tranca. Copie esse arquivo de outro membro.',
}
