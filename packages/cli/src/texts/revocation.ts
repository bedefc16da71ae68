/** The texts of the list of clients, and of revocations. */
export const revocationEn = {
  'help.cert.list': 'List the certificates and tokens of clients that the cluster knows',
  'help.cert.revoke': 'Shut a client out: revoke its certificates and tokens, and end its sessions',
  'help.cert.allow': 'Let in a certificate or token of a revoked name that was made without the cluster',
  'argument.listedName': 'only this client, and who has revoked it',
  'argument.revokedName': 'the name in the certificate, or that of the token',
  'argument.allowedFile': 'the certificate (PEM), or a file with the token',
  'option.revokeSerial': 'only this certificate or token, as tranca cert list shows it',
  'option.revokeReason': 'why, for the history',
  'option.revokeForce': 'also if the cluster does not know the name or the serial number',
  'option.allowForce': 'also if it was revoked itself: takes a mistake back',
  'column.credentials': 'CREDENTIALS',
  'word.credential.valid': 'valid',
  'word.credential.ended': 'ended',
  'word.credential.revoked': 'revoked',
  'word.credential.notConfigured': 'not in access.tokens',
  'word.credential.otherAuthority': 'other authority',
  'word.credential.others': '(all others)',
  'say.revoked':
    'All certificates and tokens of {name} are revoked. Sessions ended: {sessions}. To let it in again, create a new one: tranca cert client, or tranca token new.',
  'say.revokedSerial': '{serial} of {name} is revoked. Sessions ended: {sessions}.',
  'say.revokedBackup': 'Older backups do not know this. Take a new one: tranca backup --out FILE',
  'say.revokedBy': 'Revoked at {at} by {by}. Reason: {reason}',
  'say.allowed': 'The cluster accepts {serial} of {name}.',
  'say.allowedUnknown':
    'Recorded, but still refused: access.tokens does not have this token for {name}. Add it on every member, and reload them.',
  'say.allowedEnded':
    'Recorded, but still refused: the certificate has ended. Create a new one: tranca cert client',
  'say.allowedInVain':
    'Recorded, but still refused: {serial} is in access.revoked. Remove it on every member, and reload them.',
  'say.revokedAdmin':
    'If a member has this certificate, its commands and alarms fail. Run there:\n  tranca cert client /etc/tranca/certs admin --role admin --out /etc/tranca --force',
  'say.tokenOtherName': "{file} is a token of '{found}', not of '{name}'.",
  'say.serialOtherName': "Nothing was revoked: {text} belongs to '{found}', not to '{name}'.",
  'say.serialAmbiguous':
    "Nothing was revoked: several serial numbers of '{name}' begin with {text}. tranca cert list -o json shows them whole.",
  'say.notSerial':
    "--serial: '{text}' is no serial number. Copy it from tranca cert list or tranca cert show.",
  'say.noCredentialIn': "{file} has neither a client's certificate nor a token.",
  'say.certOtherName': "{file} is a certificate of '{found}', not of '{name}'.",
  'say.certOtherCluster': "The certificate is for the cluster '{cluster}', but '{found}' has answered.",
  'say.noClusterNamed': 'No cluster was named (--addresses).',
  'say.noClusterAnswered': 'No leader has answered.',
  'say.tokenFile': 'TOKEN-FILE',
  'say.notRecorded':
    "Not recorded in the cluster's list. {why} That matters only if {name} was ever revoked. Then run: tranca cert allow {name:arg} {file:arg}",
  'say.restoreRevocations':
    'Other data on this machine knows later revocations. They stay in force: {names}.',
  'say.repairRevoked':
    'The old directory knows revocations of: {names}. If the cluster was restored from older data, check tranca cert list, and repeat those that are missing.',
  'say.restoredRevoked':
    'A client that was revoked after {at} may be accepted again. Check tranca cert list, and repeat tranca cert revoke. A newer certificate or token of a revoked name needs tranca cert allow.',
  'cause.NO_CREDENTIALS':
    'This cluster asks for no certificate or token, so it cannot shut anybody out. Give it TLS first: see security.md.',
} as const

export const revocationPtBr: Readonly<Record<keyof typeof revocationEn, string>> = {
  'help.cert.list': 'Lista os certificados e tokens de clientes que o cluster conhece',
  'help.cert.revoke': 'Bloqueia um cliente: revoga seus certificados e tokens e encerra suas sessões',
  'help.cert.allow': 'Libera um certificado ou token de um nome revogado que foi criado sem o cluster',
  'argument.listedName': 'só este cliente, e quem o revogou',
  'argument.revokedName': 'o nome no certificado, ou o do token',
  'argument.allowedFile': 'o certificado (PEM), ou um arquivo com o token',
  'option.revokeSerial': 'só este certificado ou token, como tranca cert list o mostra',
  'option.revokeReason': 'o motivo, para o histórico',
  'option.revokeForce': 'mesmo que o cluster não conheça o nome ou o número de série',
  'option.allowForce': 'mesmo que ele próprio tenha sido revogado: desfaz um engano',
  'column.credentials': 'CREDENCIAL',
  'word.credential.valid': 'válido',
  'word.credential.ended': 'vencido',
  'word.credential.revoked': 'revogado',
  'word.credential.notConfigured': 'fora de access.tokens',
  'word.credential.otherAuthority': 'outra autoridade',
  'word.credential.others': '(todos os outros)',
  'say.revoked':
    'Todos os certificados e tokens de {name} foram revogados. Sessões encerradas: {sessions}. Para liberá-lo de novo, crie outro: tranca cert client ou tranca token new.',
  'say.revokedSerial': '{serial} de {name} foi revogado. Sessões encerradas: {sessions}.',
  'say.revokedBackup': 'Os backups anteriores não sabem disso. Faça um novo: tranca backup --out ARQUIVO',
  'say.revokedBy': 'Revogado em {at} por {by}. Motivo: {reason}',
  'say.allowed': 'O cluster aceita {serial} de {name}.',
  'say.allowedUnknown':
    'Registrado, mas ainda recusado: access.tokens não tem este token para {name}. Inclua-o em todos os membros e recarregue-os.',
  'say.allowedEnded': 'Registrado, mas ainda recusado: o certificado venceu. Crie outro: tranca cert client',
  'say.allowedInVain':
    'Registrado, mas ainda recusado: {serial} está em access.revoked. Remova-o em todos os membros e recarregue-os.',
  'say.revokedAdmin':
    'Se um membro tem este certificado, os comandos e alarmes dele falham. Execute nele:\n  tranca cert client /etc/tranca/certs admin --role admin --out /etc/tranca --force',
  'say.tokenOtherName': "{file} é um token de '{found}', e não de '{name}'.",
  'say.serialOtherName': "Nada foi revogado: {text} pertence a '{found}', e não a '{name}'.",
  'say.serialAmbiguous':
    "Nada foi revogado: vários números de série de '{name}' começam com {text}. tranca cert list -o json os mostra inteiros.",
  'say.notSerial':
    "--serial: '{text}' não é um número de série. Copie-o de tranca cert list ou de tranca cert show.",
  'say.noCredentialIn': '{file} não contém um certificado de cliente nem um token.',
  'say.certOtherName': "{file} é um certificado de '{found}', e não de '{name}'.",
  'say.certOtherCluster': "O certificado é do cluster '{cluster}', mas quem respondeu foi '{found}'.",
  'say.noClusterNamed': 'Nenhum cluster foi indicado (--addresses).',
  'say.noClusterAnswered': 'Nenhum líder respondeu.',
  'say.tokenFile': 'ARQUIVO-DO-TOKEN',
  'say.notRecorded':
    'Não foi registrado na lista do cluster. {why} Isso só importa se {name} já foi revogado. Nesse caso, execute: tranca cert allow {name:arg} {file:arg}',
  'say.restoreRevocations':
    'Outros dados nesta máquina conhecem revogações posteriores. Elas continuam valendo: {names}.',
  'say.repairRevoked':
    'O diretório antigo conhece revogações de: {names}. Se o cluster foi restaurado de dados mais antigos, confira tranca cert list e repita as que faltarem.',
  'say.restoredRevoked':
    'Um cliente revogado depois de {at} pode voltar a ser aceito. Confira tranca cert list e repita tranca cert revoke. Um certificado ou token mais novo de um nome revogado precisa de tranca cert allow.',
  'cause.NO_CREDENTIALS':
    'Este cluster não pede certificado nem token, por isso não pode bloquear ninguém. Ative o TLS antes: veja seguranca.md.',
}
