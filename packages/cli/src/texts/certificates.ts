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
    'Renew the certificates; the private keys do not change. Without arguments, it renews those of this member. With an offline authority, it renews all that tranca init has made',
  'help.cert.show':
    'Show whose certificates these are and when they end; exit code 1 if one is not valid now',
  'say.certInit':
    '{members} {members:member|members} of {cluster} {members:has a certificate|have certificates} now. The authority is {ca}.',
  'say.certCopy':
    "Copy {ca} and each member's own .crt and .key to the folder of its configuration. The key must belong to the user that runs the node. Add the lines above to that configuration.",
  'say.certTry': 'Then try: tranca status --ca {ca:arg} --cert {cert:arg} --key {key:arg}',
  'say.certOffline':
    'IMPORTANT: {key} can create a certificate for anybody. Keep it offline, away from the members, with a copy in a safe place. You need it only to create new certificates.',
  'say.certShort':
    '{file} ends on {until}, with its authority. Before that day, create a new authority in another folder: tranca cert init.',
  'cause.AUTHORITY_DAMAGED':
    '{file} is damaged, or comes from a later version of Tranca. Copy this file from another member.',
  'option.permit':
    'more domains and networks for which the authority may sign: dr.example.com,203.0.113.0/24',
  'cause.HOST_NOT_PERMITTED':
    "Nothing was changed, because the cluster's authority cannot sign for {hosts}. It is limited to {permitted}.\nChange to an authority that can, and try again. On a member:\n  tranca cert authority begin --permit {hosts:arg}\n  tranca cert authority finish\nWith an offline authority (docs/security.md):\n  tranca cert init NEW-FOLDER --config FILE --permit {hosts:arg}",
  'say.authorityWidened':
    'IMPORTANT: the authority was not made for the new addresses, so it has a new certificate. Give {ca} to all clients; their own certificates stay valid. Then write a new recovery file.',
  'option.ignoreAuthority': "also if the cluster's authority cannot sign for the new addresses yet",
  'say.moveOutside':
    'If the machines have moved already, run this command with --ignore-authority, and change the authority afterwards.',
  'say.movedOutside':
    'The authority cannot sign for {hosts}. The members work all the same, and so do clients with --server-name {cluster}. When all members run, change the authority (tranca cert authority begin). Only then can you make their new certificates.',
  'cause.AUTHORITY_CHANGING':
    'Nothing was changed, because a change of authority is under way, and its authority does not permit all of {names}. Complete it (tranca cert authority finish), then run this command again.',
  'cause.AUTHORITY_TOO_NARROW':
    "Nothing was changed, because the new authority cannot sign for {names}, which a member's certificate names. Give that member a certificate without it (tranca cert member), and finish. Then begin again, with --permit.",
  'option.certOut': 'folder for all that the client needs: its certificate, its key and ca.crt',
  'option.renewDue':
    'renew only what is due, and follow a change of authority; a timer runs this on each member',
  'option.authorityWait': 'how long to wait for the other members',
  'option.authorityForce': 'also if clients still use the old authority; they cannot connect again',
  'help.cert.authority': 'Change the authority of the cluster, without an outage',
  'help.cert.authority.begin': 'Create a new authority; all members accept both',
  'help.cert.authority.finish': 'Give the members new certificates, and drop the old authority',
  'say.certNamedCa': 'With --out, a client cannot be named ca: its certificate would replace ca.crt.',
  'say.renewDueAlone': '--due works without a folder, files or --days.',
  'say.authorityWaiting': 'Waiting for {names}. Each member looks once a minute.',
  'say.authorityBegun':
    '{names} accept the old and the new authority now.\n1. Give each client with a certificate new files, and restart it:\n   tranca cert client {certs:arg} NAME --role ROLE --out NAME --force\n2. Give {ca} to clients with a token, monitoring and the log server.\n3. Then: tranca cert authority finish',
  'say.authorityClients': 'These clients still use the old authority: {names}.',
  'say.authorityAsk':
    'Clients and log servers without the new {ca} will refuse the members. Drop the old authority?',
  'say.authorityFinished': 'All members have new certificates, and have dropped the old authority.',
  'say.authorityNoChange': 'No change of authority is under way: all members use the same one.',
  'say.authorityRecovery':
    'IMPORTANT: a recovery file from before a change has the old authority.\nWrite a new one: tranca backup --recovery-file FILE',
  'cause.CERT_NOT_ACCEPTED':
    '{ca} does not accept the authority in {folder}, so nothing was renewed. If the authority has changed, name the folder of the new one: tranca cert renew FOLDER FILE...',
  'cause.AUTHORITY_NOT_KEPT':
    '{file} is absent, or only root may see it. Run the command as root on a member. If the authority of this cluster is kept offline, see docs/security.md.',
  'cause.AUTHORITY_MEMBERS_ABSENT':
    'Nothing was changed, because these members cannot follow: {names}. Each member must run, and so must its tranca-renew.timer. Remove or replace a member that is lost.',
  'cause.AUTHORITY_MEMBERS_BEHIND':
    'Nothing was changed, because these members do not answer or lack the new authority: {names}. Start them, and run again: tranca cert authority begin',
  'cause.AUTHORITY_CLIENTS_BEHIND':
    'Nothing was changed, because these clients still use the old authority: {names}. Give them new files (tranca cert client), and let them connect. With --force, they are shut out.',
  'cause.AUTHORITY_WAITING':
    'These members have not followed yet: {names}. The cluster works meanwhile. Run this command again to wait longer, or look there: systemctl status tranca-renew',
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
    'Renova os certificados; as chaves privadas não mudam. Sem argumentos, renova os deste membro. Com uma autoridade offline, renova todos os que o tranca init criou',
  'help.cert.show':
    'Mostra de quem são os certificados e até quando valem; código de saída 1 se algum não vale agora',
  'say.certInit':
    '{members} {members:membro|membros} de {cluster} agora {members:tem|têm} certificado. A autoridade é {ca}.',
  'say.certCopy':
    'Copie {ca} e o .crt e o .key de cada membro para a pasta da configuração dele. A chave precisa pertencer ao usuário que executa o nó. Acrescente as linhas acima a essa configuração.',
  'say.certTry': 'Depois, experimente: tranca status --ca {ca:arg} --cert {cert:arg} --key {key:arg}',
  'say.certOffline':
    'IMPORTANTE: com {key} é possível criar um certificado para qualquer um. Guarde esse arquivo offline, longe dos membros, com uma cópia em lugar seguro. Ele só é necessário para criar novos certificados.',
  'say.certShort':
    '{file} vence em {until}, junto com a autoridade. Antes desse dia, crie uma nova autoridade em outra pasta: tranca cert init.',
  'cause.AUTHORITY_DAMAGED':
    '{file} está danificado ou é de uma versão mais nova do Tranca. Copie esse arquivo de outro membro.',
  'option.permit':
    'outros domínios e redes para os quais a autoridade pode assinar: dr.example.com,203.0.113.0/24',
  'cause.HOST_NOT_PERMITTED':
    'Nada foi alterado, porque a autoridade do cluster não pode assinar para {hosts}. Ela está limitada a {permitted}.\nTroque para uma autoridade que possa e tente de novo. Em um membro:\n  tranca cert authority begin --permit {hosts:arg}\n  tranca cert authority finish\nCom uma autoridade offline (docs/pt-BR/seguranca.md):\n  tranca cert init NOVA-PASTA --config ARQUIVO --permit {hosts:arg}',
  'say.authorityWidened':
    'IMPORTANTE: a autoridade não foi criada para os novos endereços, por isso tem um novo certificado. Entregue {ca} a todos os clientes; os certificados deles continuam válidos. Depois grave um novo arquivo de recuperação.',
  'option.ignoreAuthority':
    'mesmo que a autoridade do cluster ainda não possa assinar para os novos endereços',
  'say.moveOutside':
    'Se as máquinas já mudaram de endereço, execute este comando com --ignore-authority e troque a autoridade depois.',
  'say.movedOutside':
    'A autoridade não pode assinar para {hosts}. Os membros funcionam mesmo assim, e também os clientes com --server-name {cluster}. Quando todos os membros estiverem em execução, troque a autoridade (tranca cert authority begin). Só então é possível criar os novos certificados deles.',
  'cause.AUTHORITY_CHANGING':
    'Nada foi alterado, porque há uma troca de autoridade em andamento, e a nova autoridade não permite tudo isto: {names}. Conclua a troca (tranca cert authority finish) e execute este comando de novo.',
  'cause.AUTHORITY_TOO_NARROW':
    'Nada foi alterado, porque a nova autoridade não pode assinar para {names}, que consta no certificado de um membro. Dê a esse membro um certificado sem isso (tranca cert member) e conclua a troca. Depois comece outra, com --permit.',
  'option.certOut': 'pasta para tudo de que o cliente precisa: o certificado, a chave e o ca.crt',
  'option.renewDue':
    'renova só o que está perto de vencer e acompanha uma troca de autoridade; um timer executa isso em cada membro',
  'option.authorityWait': 'quanto tempo esperar pelos outros membros',
  'option.authorityForce':
    'mesmo que haja clientes com a autoridade antiga; eles não conseguirão se conectar de novo',
  'help.cert.authority': 'Troca a autoridade certificadora do cluster, sem parada',
  'help.cert.authority.begin': 'Cria uma nova autoridade; todos os membros aceitam as duas',
  'help.cert.authority.finish': 'Dá novos certificados aos membros e descarta a autoridade antiga',
  'say.certNamedCa': 'Com --out, um cliente não pode se chamar ca: o certificado dele substituiria o ca.crt.',
  'say.renewDueAlone': '--due funciona sem pasta, arquivos ou --days.',
  'say.authorityWaiting': 'Aguardando {names}. Cada membro verifica uma vez por minuto.',
  'say.authorityBegun':
    '{names} agora aceitam a autoridade antiga e a nova.\n1. Dê arquivos novos a cada cliente com certificado e reinicie-o:\n   tranca cert client {certs:arg} NOME --role PAPEL --out NOME --force\n2. Dê {ca} aos clientes com token, ao monitoramento\n   e ao servidor de logs.\n3. Depois: tranca cert authority finish',
  'say.authorityClients': 'Estes clientes ainda usam a autoridade antiga: {names}.',
  'say.authorityAsk':
    'Clientes e servidores de logs sem o novo {ca} vão recusar os membros. Descartar a autoridade antiga?',
  'say.authorityFinished': 'Todos os membros têm certificados novos e descartaram a autoridade antiga.',
  'say.authorityNoChange': 'Nenhuma troca de autoridade está em andamento: todos os membros usam a mesma.',
  'say.authorityRecovery':
    'IMPORTANTE: um arquivo de recuperação anterior à troca tem a autoridade antiga.\nGrave um novo: tranca backup --recovery-file ARQUIVO',
  'cause.CERT_NOT_ACCEPTED':
    '{ca} não aceita a autoridade de {folder}, por isso nada foi renovado. Se a autoridade mudou, informe a pasta da nova: tranca cert renew PASTA ARQUIVO...',
  'cause.AUTHORITY_NOT_KEPT':
    '{file} não existe, ou só o root pode vê-lo. Execute o comando como root em um membro. Se a autoridade deste cluster fica offline, veja docs/pt-BR/seguranca.md.',
  'cause.AUTHORITY_MEMBERS_ABSENT':
    'Nada foi alterado, porque estes membros não podem acompanhar: {names}. Cada membro precisa estar em execução, assim como o tranca-renew.timer dele. Remova ou substitua um membro perdido.',
  'cause.AUTHORITY_MEMBERS_BEHIND':
    'Nada foi alterado, porque estes membros não respondem ou não têm a nova autoridade: {names}. Inicie-os e execute de novo: tranca cert authority begin',
  'cause.AUTHORITY_CLIENTS_BEHIND':
    'Nada foi alterado, porque estes clientes ainda usam a autoridade antiga: {names}. Dê arquivos novos a eles (tranca cert client) e deixe que se conectem. Com --force, eles ficam sem acesso.',
  'cause.AUTHORITY_WAITING':
    'Estes membros ainda não acompanharam: {names}. Enquanto isso, o cluster funciona. Execute este comando de novo para esperar mais, ou verifique neles: systemctl status tranca-renew',
}
