import { catalog } from '@tranca/tool/sentences'

/** The English messages that explain why a configuration or a restore is refused. */
const en = {
  usedTwice: "{file}: members: {field} {value} of '{name}' is also used by {other}",
  insecureWithTls: '{file}: insecure: true, but tls is also configured: expected only one of them',
  notMember: 'id: {id} is not one of the members: the restored node must be one of them',
  wrongYear: 'the clock of this machine shows the year {year}: correct it before a restore',
  otherCluster:
    "{path} belongs to cluster '{found}', but the configuration is for cluster '{cluster}'. To make a test system from it, use --as-new-cluster {cluster}",
  needsNewName:
    "a test system needs a new cluster name, the same in both places: found --as-new-cluster '{asNewCluster}', 'cluster: {cluster}' in the configuration, and '{found}' in {path}",
  sharedAddress:
    "members: {shared} is an address of cluster '{cluster}': a test system needs other addresses",
  memberAlive:
    'a process answers at {addresses}: stop all members before a restore. If the process is not a member, use --ignore',
  noSource: 'no backup and no directory was given',
  otherIncarnations:
    '{one} is of {first}, {other} of {second}: give only the files of the cluster that the ERP used last. Each restore begins an incarnation with a larger number, even if it was only a trial',
  twoHistories:
    '{one} and {other} have two histories: they differ at index {fork}, although both know that this entry is committed. Give only the one that matches the data of the ERP',
  noData: '{path}: the directory has no data, because it never belonged to a cluster',
} as const

const ptBr = {
  usedTwice: "{file}: members: {value} ({field} de '{name}') também é usado por {other}",
  insecureWithTls: '{file}: insecure: true, mas tls também está configurado: esperava-se só um dos dois',
  notMember: 'id: {id} não está entre os membros (members): o nó restaurado precisa ser um deles',
  wrongYear: 'o relógio desta máquina mostra o ano {year}: corrija-o antes de restaurar',
  otherCluster:
    "{path} é do cluster '{found}', mas a configuração é do cluster '{cluster}'. Para criar um sistema de teste a partir dele, use --as-new-cluster {cluster}",
  needsNewName:
    "um sistema de teste precisa de um nome de cluster novo, igual nos dois lugares: há --as-new-cluster '{asNewCluster}', 'cluster: {cluster}' na configuração e '{found}' em {path}",
  sharedAddress:
    "members: {shared} é um endereço do cluster '{cluster}': um sistema de teste precisa de outros endereços",
  memberAlive:
    'um processo responde em {addresses}: pare todos os membros antes de restaurar. Se ele não é um membro, use --ignore',
  noSource: 'não foi informado nenhum backup nem diretório',
  otherIncarnations:
    '{one} é de {first}, e {other} é de {second}: informe só os arquivos do cluster que o ERP usou por último. Cada restauração começa uma encarnação com número maior, mesmo que tenha sido só um teste',
  twoHistories:
    '{one} e {other} têm duas histórias: são diferentes no índice {fork}, embora os dois saibam que essa entrada foi confirmada. Informe só o que bate com os dados do ERP',
  noData: '{path}: o diretório não tem dados, porque nunca pertenceu a um cluster',
} as const

export const { say } = catalog(en, ptBr)
