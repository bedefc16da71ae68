/** The texts of `init --config`, and of a repeated `init` or `join`. */
export const declaredSetupEn = {
  'option.initConfig':
    'YAML file with these options, the same on all machines: they find each other without tokens',
  'option.initSecret': 'file with the secret that all machines share; --config needs it',
  'option.initCreateUntil':
    'with --config: empty machines may create a new cluster until this day (YYYY-MM-DD)',
  'option.initWait': 'with --config: wait up to this long until all members vote',
  'option.initTask': 'run a service of the set-up',
  'setup.weakSecret':
    '--secret-file: {file}: the secret is too weak; expected at least {min} random characters, such as the output of: openssl rand -hex 32',
  'setup.badDate':
    "--create-until: {text}: expected a date such as {date}, at most {days} days ahead. This machine's clock shows {now}",
  'setup.noMatch':
    'This machine is none of the members: neither its host name {host} nor its addresses match {members}. Correct --members, or give --id (1 to {count})',
  'setup.ambiguous':
    'It is not clear which member this machine is. By its addresses: {byAddress}. By its host name {host}: {byName}. Correct --members, or give --id (1 to {count})',
  'setup.notDeclared':
    'This machine is the member {name}, which --members does not name. Nothing was changed',
  'setup.waiting': '{name} is ready, and continues in the background.\n{reason}',
  'setup.member': "{name} is a member of cluster '{cluster}'.",
  'setup.unchanged': "{name} is a member of cluster '{cluster}'. Nothing was changed.",
  'setup.othersJoin':
    'Still to join: {others}. An empty machine does so with tranca init --config.\nOne with old data needs a token: tranca member invite NAME',
  'setup.tokenHint': 'If another machine needs a token: tranca member invite NAME',
  'setup.secretStored': 'This member now accepts this secret, and no other.',
  'setup.addedAlready':
    '{host} was prepared already: look into {folder}. Nothing was changed. For another member on that machine, give a new --id.',
  'setup.otherAuthority':
    "This machine is the member {name} of cluster '{cluster}'. The token is of another cluster, or of a former certificate authority. Nothing was changed",
  'setup.notKept':
    'This machine is the member {name}, but it does not keep the certificate authority: it was set up without --start, or the key was taken away. Nothing was changed. See docs/security.md',
  'setup.retired':
    'This machine was the member {name}, which was removed or has another machine now. Nothing was changed. To use it again, stop it, and move its configuration and data away',
  'setup.notCompared':
    "The cluster does not answer ({reason}), so only this machine's files were compared. Run: tranca doctor",
  'setup.difference': '{flag}: given: {wanted}; in force: {actual}\n  {step}',
  'setup.notGiven': '{flag}: not given, and stays in force: {more}\n  {step}',
  'setup.step.fixed': 'This cannot be changed. Correct the option, or use an empty machine.',
  'setup.step.members': 'To add, move or remove a member, see: tranca member --help',
  'setup.step.places': 'To change it, see: tranca member set --help',
  'setup.step.address':
    'To change it, edit {folder}/node.yml and issue a new certificate on each member: docs/security.md, "Clients".',
  'setup.step.node': 'To change it, edit {folder}/node.yml, and restart the member.',
  'setup.step.data': 'To change it, stop the member, move its data, and edit {folder}/node.yml.',
  'setup.step.permit': 'To change it: {command}',
  'setup.step.alarm': 'To change it, edit {folder}/alarm.yml on each member.',
  'setup.step.license': 'To install the key with this serial: {command}',
  'setup.step.user': 'To add the user: {command}',
  'setup.step.client': 'To add a client:\n  {command}',
  'setup.notReloaded':
    'node.yml has the new backup command, but the member could not be told. If it runs, reload or restart it.',
  'setup.applied': 'Applied: {options}',
  'setup.editedByHand': '{flag}: given: {wanted}; edited by hand, and stays in force: {actual}\n  {step}',
  'setup.clientRevoked':
    'The client {name} is revoked, and gets no new certificate. To let it in again:\n  {command}',
  'setup.clientStays':
    'The client {name} is no longer listed, and can still connect. To shut it out:\n  {command}',
  'cause.setupDiffers':
    'This machine is the member {name}, with other options. Nothing was changed.\n{lines}',
  'cause.setupSilent':
    'No answer yet from {names}. Run the same command there, and open that port between the machines.',
  'cause.setupNotEmpty':
    'The set-up has not finished on {names}. If this lasts, the same command there shows why.',
  'cause.setupCreator':
    'All machines are ready, and {names} now creates the cluster. If this lasts, the same command there shows why.',
  'cause.setupOtherSecret':
    "The secret or the cluster's name is different on {names}. Give all machines the same files, and run the command again where they have changed.",
  'cause.setupOtherOptions':
    'The options are different on {names}. Give all machines the same file, and run the command again where it has changed.',
  'cause.setupNoCluster':
    'All machines are empty, and none has a valid permission to create a cluster.\nIf they had a cluster, a new one would issue the same numbers again. Restore it\non one machine, and the others join by themselves:\n  tranca restore --from BACKUP --recovery-file FILE --start\nOnly for a new cluster, repeat the command with --create-until {date},\nor write that key into the file.',
  'cause.setupNotListed':
    'The cluster has no member {name}. To add it, run on a member: tranca member invite NAME=HOST',
  'cause.setupElsewhere':
    'The cluster looks for {name} at {address}, and does not reach this machine there. If that is its address, open the port. If it replaces {name} at another address, get a token on a member: tranca member invite NAME=HOST',
  'cause.setupNotAdmitted':
    'The member at {host} cannot admit this machine now. If most members are lost, see docs/recovery.md. Its answer:\n{lines}',
  'cause.setupNoVote': 'These members do not vote: {names}. Run the same command there, or: tranca doctor',
  'cause.setupTimeout': 'The time of --wait has passed, and the cluster is not complete.\n{lines}',
  'cause.setupNoEndpoint':
    'This machine does not answer at its own port ({why}). Check that no other program has the port, and read the log of the service tranca-join.',
  'cause.setupBusy': 'Process {pid} is still setting this machine up. Run the command again later.',
  'cause.setupDamaged': '{file} is damaged. Delete it, and run the command again.',
}

export const declaredSetupPtBr: Record<keyof typeof declaredSetupEn, string> = {
  'option.initConfig':
    'arquivo YAML com estas opções, igual em todas as máquinas: elas se encontram sem tokens',
  'option.initSecret': 'arquivo com o segredo comum a todas as máquinas; --config precisa dele',
  'option.initCreateUntil':
    'com --config: máquinas vazias podem criar um cluster novo até este dia (AAAA-MM-DD)',
  'option.initWait': 'com --config: espera no máximo este tempo até que todos os membros votem',
  'option.initTask': 'executa um serviço da instalação',
  'setup.weakSecret':
    '--secret-file: {file}: o segredo é fraco demais; esperavam-se pelo menos {min} caracteres aleatórios, como a saída de: openssl rand -hex 32',
  'setup.badDate':
    '--create-until: {text}: esperava-se uma data como {date}, no máximo {days} dias à frente. O relógio desta máquina marca {now}',
  'setup.noMatch':
    'Esta máquina não é nenhum dos membros: nem o nome dela, {host}, nem os endereços correspondem a {members}. Corrija --members ou informe --id (1 a {count})',
  'setup.ambiguous':
    'Não está claro qual membro esta máquina é. Pelos endereços: {byAddress}. Pelo nome dela, {host}: {byName}. Corrija --members ou informe --id (1 a {count})',
  'setup.notDeclared': 'Esta máquina é o membro {name}, que não consta em --members. Nada foi alterado',
  'setup.waiting': '{name} está pronta e continua em segundo plano.\n{reason}',
  'setup.member': "{name} é membro do cluster '{cluster}'.",
  'setup.unchanged': "{name} é membro do cluster '{cluster}'. Nada foi alterado.",
  'setup.othersJoin':
    'Ainda faltam: {others}. Uma máquina vazia entra com tranca init --config.\nUma com dados antigos precisa de um token: tranca member invite NOME',
  'setup.tokenHint': 'Se outra máquina precisar de um token: tranca member invite NOME',
  'setup.secretStored': 'Este membro agora aceita este segredo, e nenhum outro.',
  'setup.addedAlready':
    '{host} já foi preparada: veja em {folder}. Nada foi alterado. Para outro membro nessa máquina, informe um --id novo.',
  'setup.otherAuthority':
    "Esta máquina é o membro {name} do cluster '{cluster}'. O token é de outro cluster ou de uma autoridade certificadora anterior. Nada foi alterado",
  'setup.notKept':
    'Esta máquina é o membro {name}, mas não guarda a autoridade certificadora: foi instalada sem --start, ou a chave foi retirada. Nada foi alterado. Veja docs/pt-BR/seguranca.md',
  'setup.retired':
    'Esta máquina era o membro {name}, que foi removido ou agora tem outra máquina. Nada foi alterado. Para usá-la de novo, pare-a e retire a configuração e os dados dela',
  'setup.notCompared':
    'O cluster não responde ({reason}), então só os arquivos desta máquina foram comparados. Execute: tranca doctor',
  'setup.difference': '{flag}: informado: {wanted}; em vigor: {actual}\n  {step}',
  'setup.notGiven': '{flag}: não informado, e continua em vigor: {more}\n  {step}',
  'setup.step.fixed': 'Isto não pode ser alterado. Corrija a opção ou use uma máquina vazia.',
  'setup.step.members': 'Para acrescentar, mover ou remover um membro, veja: tranca member --help',
  'setup.step.places': 'Para alterar, veja: tranca member set --help',
  'setup.step.address':
    'Para alterar, edite {folder}/node.yml e emita um certificado novo em cada membro: docs/pt-BR/seguranca.md, "Clientes".',
  'setup.step.node': 'Para alterar, edite {folder}/node.yml e reinicie o membro.',
  'setup.step.data': 'Para alterar, pare o membro, mova os dados dele e edite {folder}/node.yml.',
  'setup.step.permit': 'Para alterar: {command}',
  'setup.step.alarm': 'Para alterar, edite {folder}/alarm.yml em cada membro.',
  'setup.step.license': 'Para instalar a chave com este número de série: {command}',
  'setup.step.user': 'Para acrescentar o usuário: {command}',
  'setup.step.client': 'Para acrescentar um cliente:\n  {command}',
  'setup.notReloaded':
    'O node.yml tem o novo comando de backup, mas não foi possível avisar o membro. Se ele está rodando, recarregue-o ou reinicie-o.',
  'setup.applied': 'Aplicado: {options}',
  'setup.editedByHand': '{flag}: informado: {wanted}; editado à mão, e continua em vigor: {actual}\n  {step}',
  'setup.clientRevoked':
    'O cliente {name} está revogado e não recebe certificado novo. Para readmiti-lo:\n  {command}',
  'setup.clientStays':
    'O cliente {name} saiu da lista e ainda pode se conectar. Para bloqueá-lo:\n  {command}',
  'cause.setupDiffers': 'Esta máquina é o membro {name}, com outras opções. Nada foi alterado.\n{lines}',
  'cause.setupSilent':
    'Ainda sem resposta de {names}. Execute lá o mesmo comando e abra essa porta entre as máquinas.',
  'cause.setupNotEmpty':
    'A instalação não terminou em {names}. Se isso demorar, o mesmo comando lá mostra o motivo.',
  'cause.setupCreator':
    'Todas as máquinas estão prontas, e {names} agora cria o cluster. Se isso demorar, o mesmo comando lá mostra o motivo.',
  'cause.setupOtherSecret':
    'O segredo ou o nome do cluster é diferente em {names}. Dê os mesmos arquivos a todas as máquinas e repita o comando onde eles mudaram.',
  'cause.setupOtherOptions':
    'As opções são diferentes em {names}. Dê o mesmo arquivo a todas as máquinas e repita o comando onde ele mudou.',
  'cause.setupNoCluster':
    'Todas as máquinas estão vazias, e nenhuma tem permissão para criar um cluster.\nSe elas já tinham um, um cluster novo emitiria os mesmos números outra vez.\nRestaure-o em uma máquina, e as outras entram sozinhas:\n  tranca restore --from BACKUP --recovery-file ARQUIVO --start\nSó para um cluster novo, repita o comando com --create-until {date}\nou escreva essa chave no arquivo.',
  'cause.setupNotListed':
    'O cluster não tem o membro {name}. Para acrescentá-lo, execute em um membro: tranca member invite NOME=HOST',
  'cause.setupElsewhere':
    'O cluster procura {name} em {address} e não alcança esta máquina lá. Se esse é o endereço dela, abra a porta. Se ela substitui {name} em outro endereço, obtenha um token em um membro: tranca member invite NOME=HOST',
  'cause.setupNotAdmitted':
    'O membro em {host} não pode admitir esta máquina agora. Se a maioria dos membros se perdeu, veja docs/pt-BR/recuperacao.md. A resposta dele:\n{lines}',
  'cause.setupNoVote': 'Estes membros não votam: {names}. Execute lá o mesmo comando, ou: tranca doctor',
  'cause.setupTimeout': 'O tempo de --wait passou, e o cluster não está completo.\n{lines}',
  'cause.setupNoEndpoint':
    'Esta máquina não responde na própria porta ({why}). Confira se outro programa usa a porta e leia o log do serviço tranca-join.',
  'cause.setupBusy': 'O processo {pid} ainda está instalando esta máquina. Repita o comando mais tarde.',
  'cause.setupDamaged': '{file} está danificado. Apague-o e repita o comando.',
}
