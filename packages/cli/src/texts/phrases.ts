import { type HardlockErrorCode, hardlockAdvice } from '@tranca/hardlock'
import { hardlockAdvicePtBr } from './hardlock.ts'

/**
 * English sentences that are made where no language is known: what is wrong with a command line, what the cluster expected
 * of a field, what a node or a hardlock lacks. Here is each one in Portuguese; a test finds those that are missing.
 *
 * `{1}` is any value, `{1-}` one word, and `{1*}` a phrase, which is translated too. The first one that fits counts.
 */
const phrases: readonly (readonly [english: string, portuguese: string])[] = [
  // --- Commander ---
  ["unknown option '{1}'\n(Did you mean {2}?)", "opção desconhecida: '{1}'. Você quis dizer {2}?"],
  ["unknown option '{1}'", "opção desconhecida: '{1}'"],
  ["unknown command '{1}'\n(Did you mean {2}?)", "comando desconhecido: '{1}'. Você quis dizer {2}?"],
  ["unknown command '{1}'", "comando desconhecido: '{1}'"],
  ["missing required argument '{1}'", "falta o argumento '{1}'"],
  ["option '{1}' argument missing", "falta o valor da opção '{1}'"],
  ["required option '{1}' not specified", "falta a opção '{1}'"],
  ["option '{1}' cannot be used with option '{2}'", "a opção '{1}' não combina com a opção '{2}'"],
  [
    "too many arguments for '{1}'. Expected {2-} argument{3} but got {4-}.",
    "argumentos demais para '{1}': são {4}, esperava-se {2}.",
  ],
  [
    "too many arguments for '{1}'. Expected {2-} argument but got {3-}.",
    "argumentos demais para '{1}': são {3}, esperava-se {2}.",
  ],
  [
    "option '{1}' argument '{2}' is invalid. Allowed choices are {3}.",
    "opção '{1}': '{2}' não é válido. Valores aceitos: {3}.",
  ],

  // --- configurations ---
  ['{1}: {2*}: Invalid input: expected {3*}, received undefined', '{1}: {2}: falta; esperava-se {3}'],
  ['{1}: {2*}: Invalid input: expected {3*}, received {4-} (value: {5})', '{1}: {2}: {5}; esperava-se {3}'],
  ['{1}: {2*}: Invalid input: expected {3*}, received {4-}', '{1}: {2}: esperava-se {3}'],
  ['{1}: {2*}: Too small: expected {3-} to {4-} {5}', '{1}: {2}: pequeno demais; esperava-se {5}'],
  ['{1}: {2*}: Too big: expected {3-} to {4-} {5}', '{1}: {2}: grande demais; esperava-se {5}'],
  ['{1}: {2*}: Invalid option: expected one of {3}', '{1}: {2}: esperava-se um destes valores: {3}'],
  ['{1}: {2*}: Unrecognized key: {3}', '{1}: {2}: campo desconhecido: {3}'],
  ['{1}: {2*}: Unrecognized keys: {3}', '{1}: {2}: campos desconhecidos: {3}'],
  [
    "{1}members: {2-} {3} of '{4}' is also used by {5}",
    "{1}members: {3} ({2} de '{4}') também é usado por {5}",
  ],
  ['{1}: {2*}: expected {3*} (value: {4})', '{1}: {2}: {4}; esperava-se {3}'],
  ['(whole file)', '(arquivo inteiro)'],
  ['number', 'um número'],
  ['string', 'um texto'],
  ['array', 'uma lista'],
  ['object', 'um grupo de campos'],
  ['boolean', 'true ou false'],
  ['{1}: {2} at line {3-}, column {4-}', '{1}: linha {3}, coluna {4}: isto não é YAML válido'],

  // --- what is missing ---
  [
    'no setting is named; see tranca sequence configure --help',
    'nenhuma configuração foi indicada; veja tranca sequence configure --help',
  ],
  [
    '--from: missing, a backup or directories of stopped nodes',
    '--from: falta um backup ou os diretórios de nós parados',
  ],
  ['--out: missing, the file to write', '--out: falta o arquivo a gravar'],
  [
    '[version], --versions, --set, --restore: expected one of them',
    '[version], --versions, --set, --restore: esperava-se só um deles',
  ],
  ['--dry-run: expected --set or --restore with it', '--dry-run: esperava-se também --set ou --restore'],
  ['--role: missing; expected {1}', '--role: falta; esperava-se {1}'],
  ['{1}: missing; {2*}', '{1}: falta; {2}'],
  ['{1}: missing', '{1}: falta'],
  ['{1}: absent; expected {2*}', '{1}: falta; esperava-se {2}'],
  [
    'the folder of the authority: bring it back from where it is kept',
    'a pasta da autoridade: traga-a de volta de onde está guardada',
  ],
  [
    'the key of the authority, from where it is kept',
    'a chave da autoridade, que deve estar guardada em outro lugar',
  ],
  [
    '{1-}: only root may read it: run the command with sudo',
    '{1}: só o root pode ler: execute o comando com sudo',
  ],
  ['the code of the rejection', 'o código da rejeição'],
  ['the number that the authority gave', 'o número que a SEFAZ deu'],
  ['nothing can be believed without it', 'sem ela não dá para confiar em nada'],
  ['it is kept in the gap ledger', 'o motivo fica no registro de lacunas'],
  ['the client and the history of the cluster get it', 'o cliente e o histórico do cluster recebem o motivo'],
  ['the holder and the log see it', 'quem está com a unidade e o log veem o motivo'],
  ['say when the unit is free again', 'diga quando a unidade fica livre de novo'],
  ['the first day of the authorization', 'o primeiro dia da autorização'],
  ['the last day of the authorization', 'o último dia da autorização'],
  ['--export inutnfe needs it', '--export inutnfe precisa disso'],
  ['the configuration of the member', 'a configuração do membro'],
  ['the member that is to lead, or --dry-run', 'o membro que deve liderar, ou --dry-run'],
  ['one of the devices that are there: {1}', 'um dos dispositivos presentes: {1}'],
  ['one of the members that answer: {1}', 'um dos membros que respondem: {1}'],
  ['no node runs there', 'nenhum nó está rodando ali'],
  ['no machine has this name', 'nenhuma máquina tem esse nome'],
  ['the network has no way to this machine', 'a rede não chega a essa máquina'],
  ['another program listens there', 'outro programa atende nessa porta'],
  ['no answer in time', 'sem resposta a tempo'],
  [
    'its certificate is for another address: renew it with this one; until then, add --server-name with the name of the cluster',
    'o certificado dele é para outro endereço: crie um novo com este; até lá, acrescente --server-name com o nome do cluster',
  ],
  [
    'its certificate is of another authority: give the right --ca FILE',
    'o certificado dele é de outra autoridade: informe o --ca ARQUIVO certo',
  ],
  [
    "the node's certificate is not valid yet, or a clock is wrong: here it is {1}",
    'o certificado do nó ainda não é válido, ou um relógio está errado: aqui são {1}',
  ],
  [
    "the node's certificate has ended, or a clock is wrong: here it is {1}",
    'o certificado do nó venceu, ou um relógio está errado: aqui são {1}',
  ],
  ['the node does not speak TLS{1}', 'o nó não fala TLS{1}'],
  ['the node does not speak TLS', 'o nó não fala TLS: tire as opções --ca, --cert e --key'],
  [
    'a program is there, and may expect TLS: give it --ca FILE',
    'há um programa ali, e ele talvez exija TLS: informe --ca ARQUIVO',
  ],
  [
    '--id: absent, and this machine has none of the addresses in --members; expected {1*}',
    '--id: falta, e esta máquina não tem nenhum dos endereços de --members; esperava-se {1}',
  ],

  [
    '--add: expected one machine; run the command once for each',
    '--add: esperava-se uma máquina só; execute o comando uma vez para cada uma',
  ],
  [
    '--id: {1-} belongs to a member; expected a number that none has had',
    '--id: {1} é de um membro; esperava-se um número que nenhum membro já teve',
  ],
  [
    '--add: {1-} was prepared already: look into {2}; expected another machine, or a new --id',
    '--add: {1} já foi preparada: veja em {2}; esperava-se outra máquina, ou um --id novo',
  ],

  // --- options that do not go together ---
  ['{1}: expected only one of them', '{1}: esperava-se só uma das duas'],
  ['{1}: expected one of them', '{1}: esperava-se uma das duas'],
  ['{1}: one goes with the other', '{1}: uma precisa da outra'],
  ['{1}: both are needed', '{1}: as duas são necessárias'],
  ['{1}: only with {2}', '{1}: só com {2}'],
  ['{1}: not together with {2} or {3}', '{1}: não combina com {2} nem com {3}'],
  ['{1}: not together with {2}', '{1}: não combina com {2}'],
  ['--in-doubt: a list of its own', '--in-doubt: é uma lista à parte'],
  [
    '--hardlock: expected no --vendor-key beside it: soft hardlocks come with a license key of their own',
    '--hardlock: não combina com --vendor-key: hardlocks de software já vêm com uma chave de licença',
  ],
  ['lock run: no command after --', 'lock run: falta o comando depois de --'],

  // --- files ---
  ['{1}: no such file or directory', '{1}: esse arquivo não existe'],
  [
    '{1}: a node uses this directory; expected one of a stopped node',
    '{1}: um nó está usando este diretório; esperava-se o de um nó parado',
  ],
  ['{1}: there is no such directory', '{1}: esse diretório não existe'],
  ['{1}: file already exists', '{1}: o arquivo já existe'],
  ['{1}: permission denied', '{1}: sem permissão'],
  ['{1}: operation not permitted', '{1}: operação não permitida'],
  ['{1}: illegal operation on a directory', '{1}: é um diretório, esperava-se um arquivo'],
  ['{1}: not a directory', '{1}: não é um diretório'],
  ['{1}: no space left on device', '{1}: o disco está cheio'],
  ['{1} does not exist; the package for Windows brings it', '{1} não existe; vem com o pacote para Windows'],
  ['{1} exists', '{1} já existe'],
  [
    "--config: {1} was not written by 'tranca site join'",
    "--config: {1} não foi gravado por 'tranca site join'",
  ],
  [
    '{1} declarations: name a folder for them with --out',
    '{1} pedidos: indique uma pasta para eles com --out',
  ],

  // --- backups, and directories of nodes ---
  [
    '{1} exists already; nothing was written. Choose another name',
    '{1} já existe; nada foi gravado. Escolha outro nome',
  ],
  ['{1}.part: the disk is full', '{1}: o disco está cheio; nada foi gravado'],
  ['{1}: this file is not a backup of Tranca', '{1}: este arquivo não é um backup do Tranca'],
  ['{1}: the backup is damaged: {2}', '{1}: o backup está danificado. Use um anterior'],
  [
    '{1}: the backup is of format {2-}, expected {3-}',
    '{1}: o backup tem o formato {2}, e esta versão lê o {3}. Use a versão do Tranca que o gravou',
  ],
  [
    'a process answers at {1}: stop all members before a restore. If the process is not a member, use --ignore',
    'um processo responde em {1}: pare todos os membros antes de restaurar. Se ele não é um membro, use --ignore',
  ],
  [
    'id: {1-} is not one of the members: the restored node must be one of them',
    'id: {1} não está entre os membros (members): o nó restaurado precisa ser um deles',
  ],
  [
    "{1} belongs to cluster '{2}', but the configuration is for cluster '{3}'. To make a test system from it, use {4}",
    "{1} é do cluster '{2}', mas a configuração é do cluster '{3}'. Para criar um sistema de teste a partir dele, use {4}",
  ],
  [
    "a test system needs a new cluster name, the same in both places: found --as-new-cluster '{1}', 'cluster: {2}' in the configuration, and '{3}' in {4}",
    "um sistema de teste precisa de um nome de cluster novo, igual nos dois lugares: há --as-new-cluster '{1}', 'cluster: {2}' na configuração e '{3}' em {4}",
  ],
  [
    "members: {1-} is an address of cluster '{2}': a test system needs other addresses",
    "members: {1} é um endereço do cluster '{2}': um sistema de teste precisa de outros endereços",
  ],
  ['no backup and no directory was given', 'não foi informado nenhum backup nem diretório'],
  [
    '{1} is of {2}, {3} of {4}: give files of only one',
    '{1} é de {2}, e {3} é de {4}: informe só os de um deles',
  ],
  [
    '{1} and {2} have two histories: they differ at index {3-}, although both know that this entry is committed. Give only the one that matches the data of the ERP',
    '{1} e {2} têm duas histórias: são diferentes no índice {3}, embora os dois saibam que essa entrada foi confirmada. Informe só o que bate com os dados do ERP',
  ],
  [
    '{1}: the directory has no data, because it never belonged to a cluster',
    '{1}: o diretório não tem dados, porque nunca pertenceu a um cluster',
  ],
  [
    'a process uses the directory (file {1}). Stop the other process first; nothing was changed',
    'um processo usa o diretório {1}. Pare-o antes; nada foi alterado',
  ],
  [
    'a process is using the directory (file {1}). Stop the other process first; nothing was changed',
    'um processo usa o diretório {1}. Pare-o antes; nada foi alterado',
  ],
  [
    'user {1-} may not read or write (file {2}). Run this command as root; nothing was changed',
    'o usuário {1} não pode ler nem gravar {2}. Execute este comando como root; nada foi alterado',
  ],
  [
    'the directory belongs to cluster {1-}, not to {2-} (file {3}). Check the data directory and the ids in the configuration; nothing was changed',
    'o diretório é do cluster {1}, não do {2} ({3}). Confira o diretório de dados e o nome do cluster na configuração; nada foi alterado',
  ],
  [
    'the directory belongs to node {1-}, not to {2-} (file {3}). Check the data directory and the ids in the configuration; nothing was changed',
    'o diretório é do nó {1}, não do {2} ({3}). Confira o diretório de dados e o id na configuração; nada foi alterado',
  ],

  // --- certificates ---
  [
    'the certificate is not that of an authority made by "tranca cert init"',
    'o certificado não é o de uma autoridade criada por "tranca cert init"',
  ],
  ["the authority's key cannot be read", 'não é possível ler a chave da autoridade'],
  [
    "the authority's key is not the one of its certificate",
    'a chave da autoridade não é a do certificado dela',
  ],
  ['{1}: not for a member or client of {2}', '{1}: não é de um membro nem de um cliente de {2}'],
  ['{1}: it does not say what its holder is for', '{1}: não diz para que serve'],
  ['{1}: no certificate in it (PEM)', '{1}: não há nenhum certificado nele (PEM)'],

  // --- after an emergency ---
  [
    'counters that are not settled since an emergency: {1-}, such as {2} in {3}, which has no number {4}: find the largest number in the ERP ({5})',
    'contadores não conciliados desde uma emergência: {1}, como {2} em {3}, que não tem o número {4}: procure o maior número no ERP ({5})',
  ],
  [
    'numbers issued twice in an emergency: {1-}, such as {2-} of {3} in {4}: correct the documents, then file gap record {5-} ({6})',
    'números emitidos duas vezes em uma emergência: {1}, como {2} de {3} em {4}: corrija os documentos e depois marque o registro de lacuna {5} ({6})',
  ],

  // --- after a restore ---
  [
    'counters held since a restore: {1-}. Compare them with the ERP (tranca sequence list --held)',
    'contadores retidos desde uma restauração: {1}. Compare-os com o ERP (tranca sequence list --held)',
  ],
  [
    'members from before the restore have served again: stop the ERP and correct the numbers. The cluster holds its sequences once all members are upgraded',
    'membros de antes da restauração voltaram a atender: pare o ERP e corrija os números. O cluster retém as sequências quando todos os membros forem atualizados',
  ],
  [
    'the clock of this machine shows the year {1-}: correct it before a restore',
    'o relógio desta máquina mostra o ano {1}: corrija-o antes de restaurar',
  ],

  // --- lines of a table ---
  [
    "{1}line {2-}: '{3}' has a control character, such as a tab or a line break",
    "{1}linha {2}: '{3}' tem um caractere de controle, como tabulação ou quebra de linha",
  ],
  ['{1}line {2-}: the name is missing', '{1}linha {2}: falta o nome'],
  ['{1}line {2-}: the column "{3}" is missing', '{1}linha {2}: falta a coluna "{3}"'],
  ['{1}line {2-}: a quote is missing', '{1}linha {2}: faltam aspas'],
  ["{1}line {2-}: '{3}' is not a number of a sequence", "{1}linha {2}: '{3}' não é um número de sequência"],
  [
    "{1}line {2-}: '{3}' has lost its digits; format the column as text and save again",
    "{1}linha {2}: '{3}' perdeu dígitos; formate a coluna como texto e salve de novo",
  ],
  ["{1}line {2-}: width '{3}', expected {4*}", "{1}linha {2}: tamanho '{3}', esperava-se {4}"],
  [
    '{1}lines {2-} and {3-}: the same counter of {4} twice',
    '{1}linhas {2} e {3}: o mesmo contador de {4} duas vezes',
  ],
  [
    "{1}line {2-}: '{3}' has {4-} digits, and '{5}' has {6-}",
    "{1}linha {2}: '{3}' tem {4} dígitos, e '{5}' tem {6}",
  ],
  [
    "{1}line {2-}: '{3}' has letters, and the numbers of '{4}' have none",
    "{1}linha {2}: '{3}' tem letras, e os números de '{4}' não têm",
  ],
  [
    '{1}line {2-}: this is SXF, which has single numbers and no counters; export SXE',
    '{1}linha {2}: esta é a SXF, que tem números avulsos e não contadores; exporte a SXE',
  ],
  [
    '{1}line {2-}: "{3}" and "{4}" are both the column {5-}; remove one',
    '{1}linha {2}: "{3}" e "{4}" são a mesma coluna ({5}); remova uma',
  ],
  [
    '{1}line {2-}: {3} would not be used; rename to {4}, or remove',
    '{1}linha {2}: {3}: a leitura ignoraria isso; renomeie para {4}, ou remova',
  ],
  [
    '{1}line {2-}: {3-} cells for {4-} titles; look for a separator too many or too few',
    '{1}linha {2}: {3} células para {4} títulos; procure um separador a mais ou a menos',
  ],
  [
    "{1}line {2-}: '{3}' in the column {4-} stands for a missing value",
    "{1}linha {2}: '{3}' na coluna {4} indica um valor ausente",
  ],
  [
    "{1}line {2-}: digits '{3}', expected decimal or soma1",
    "{1}linha {2}: dígitos '{3}', esperava-se decimal ou soma1",
  ],
  ["{1}line {2-}: '{3}' cannot be the next number", "{1}linha {2}: '{3}' não pode ser o próximo número"],
  [
    "{1}line {2-}: company '{3}', but the key '{4}' names another one",
    "{1}linha {2}: empresa '{3}', mas a chave '{4}' indica outra",
  ],
  [
    `{1}line {2-}: the column "{3}" is missing, and the cluster has '{4}'`,
    `{1}linha {2}: falta a coluna "{3}", e o cluster tem '{4}'`,
  ],
  [
    "{1}line {2-}: '{3}' looks like '{4}' with other zeros or case; format the columns as text, and write them as the ERP does",
    "{1}linha {2}: '{3}' parece '{4}' com outros zeros ou maiúsculas; formate as colunas como texto e escreva-as como no ERP",
  ],
  [
    "{1}line {2-}: '{3}' may be '{4}' or '{5}'; give the full name and the company",
    "{1}linha {2}: '{3}' pode ser '{4}' ou '{5}'; informe o nome completo e a empresa",
  ],
  [
    "{1}line {2-}: the period is missing, and other lines of '{3}' have one",
    "{1}linha {2}: falta o período, e outras linhas de '{3}' têm um",
  ],
  ["{1}line {2-}: period '{3}', expected {4*}", "{1}linha {2}: período '{3}', esperava-se {4}"],
  [
    '{1}: no line has the titles: expected at least {2}',
    '{1}: nenhuma linha tem os títulos: esperava-se pelo menos {2}',
  ],

  // --- documents of the tax authority ---

  // --- times ---
  [
    '--until: {1} is too late; expected up to {2}: at most {3-} days',
    '--until: {1} é tarde demais; esperava-se até {2}: no máximo {3} dias',
  ],
  [
    '--until: {1} is too late; expected up to {2}: {3}',
    '--until: {1} é tarde demais; esperava-se até {2}, o fim da licença',
  ],
  ["--until: '{1}' is not ahead", "--until: '{1}' já passou"],
  ['--to: it is not after --from', '--to: não é depois de --from'],
  ["--valid-until: '{1}' is over; expected {2*}", "--valid-until: '{1}' já passou; esperava-se {2}"],
  [
    "'{1}' is not a duration: expected a number with ms, s, m or h, such as 30s",
    "'{1}' não é uma duração: esperava-se um número com ms, s, m ou h, como 30s",
  ],
  [
    '--ttl {1}: expected at least {2} with --grace {3}',
    '--ttl {1}: esperava-se pelo menos {2} com --grace {3}',
  ],

  // --- this machine ---
  ['--user {1}: only root can become another user', '--user {1}: só root pode assumir outro usuário'],
  [
    'services of Windows only; here systemd runs members: {1}',
    'só para serviços do Windows; aqui o systemd cuida dos membros: {1}',
  ],
  ['this helper is started by {1}', 'este auxiliar é iniciado por {1}'],
  ['{1} does not stop', '{1} não para'],
  [
    '--address: no interface of this machine is in the network of {1}; expected {2}',
    '--address: nenhuma interface desta máquina está na rede de {1}; esperava-se {2}',
  ],
  ['this is a container ({1})', 'isto é um contêiner ({1})'],

  // --- warnings of nodes ---
  [
    'the clock of this node is {1} s ahead of the clocks of the other members: correct it',
    'o relógio deste nó está {1} s adiantado em relação aos dos outros membros: acerte-o',
  ],
  [
    'the clock of this node is {1} s behind the clocks of the other members: correct it',
    'o relógio deste nó está {1} s atrasado em relação aos dos outros membros: acerte-o',
  ],
  [
    "the clock of '{1}' is {2} s ahead of the clock of this node: correct the wrong one",
    "o relógio de '{1}' está {2} s adiantado em relação ao deste nó: acerte o que estiver errado",
  ],
  [
    "the clock of '{1}' is {2} s behind the clock of this node: correct the wrong one",
    "o relógio de '{1}' está {2} s atrasado em relação ao deste nó: acerte o que estiver errado",
  ],
  [
    'numbers set aside: {1-}. A program died with them, and nobody could use them since: confirm those that are on a document, roll back the others ({2})',
    'números postos de lado: {1}. Um programa morreu com eles, e ninguém conseguiu usá-los depois: confirme os que estão em um documento e devolva os outros ({2})',
  ],
  [
    'numbers in doubt: {1-}, the oldest for {2-} h: ask whether their documents were accepted ({3})',
    'números em dúvida: {1}, o mais antigo há {2} h: pergunte o que aconteceu com os documentos ({3})',
  ],
  [
    'gaps that should have been declared to the tax authority: {1-} ({2})',
    'lacunas que já deveriam ter sido inutilizadas na SEFAZ: {1} ({2})',
  ],
  [
    'license not refreshed for {1-} days{2}: tranca key refresh',
    'licença sem renovação há {1} dias{2}: tranca key refresh',
  ],
  [
    'license not refreshed for {1-} days: tranca key refresh',
    'licença sem renovação há {1} dias: tranca key refresh',
  ],
  [
    '1 client reaches this node, but not the leader: this node relays the requests',
    '1 cliente alcança este nó, mas não o líder: este nó repassa os pedidos',
  ],
  [
    '{1-} clients reach this node, but not the leader: this node relays the requests',
    '{1} clientes alcançam este nó, mas não o líder: este nó repassa os pedidos',
  ],
  [
    'members cannot reach this node by one of its paths: {1}',
    'outros membros não alcançam este nó por um dos caminhos: {1}',
  ],
  ["a path to '{1}' does not work: {2}", "um caminho até '{1}' não funciona: {2}"],
  ['the last good backup in {1} is {2-} h old', 'o último backup bom em {1} tem {2} h'],
  ['no backup has been written to {1} for {2-} h', 'nenhum backup foi gravado em {1} nas últimas {2} h'],
  [
    'the helper process for the virtual address died, and was started again ({1-} since the start of the node)',
    'o processo auxiliar do endereço virtual caiu e foi reiniciado ({1} vezes desde que o nó iniciou)',
  ],
  ['two machines have the virtual address {1-}: {2}', 'duas máquinas têm o endereço virtual {1}: {2}'],
  [
    'this machine cannot have the virtual address {1-} at {2-}: {3}',
    'esta máquina não pode ter o endereço virtual {1} em {2}: {3}',
  ],
  [
    "the configuration of '{1}' has the virtual address {2}, but the one of '{3}' has {4}",
    "a configuração de '{1}' tem o endereço virtual {2}, mas a de '{3}' tem {4}",
  ],
  [
    'only an emergency key lets the cluster work today',
    'hoje o cluster só funciona por uma chave de emergência',
  ],
  [
    'a soft hardlock is in use: it proves nothing, and the license key accepts it until {1-}',
    'um hardlock de software está em uso: ele não prova nada, e a chave de licença só o aceita até {1}',
  ],
  [
    "hardlock {1-} of '{2}' is at '{3}', too: one of them is a copy",
    "o hardlock {1} de '{2}' também está em '{3}': um deles é uma cópia",
  ],
  ['hardlock {1-} belongs to another customer', 'o hardlock {1} é de outro cliente'],
  ['hardlock: {1*}. {2*}', 'hardlock: {1}. {2}'],

  // --- why a node cannot work ---
  ['no leader is known', 'nenhum líder é conhecido'],
  [
    'this node leads, but has not committed an entry of its term yet',
    'este nó lidera, mas ainda não confirmou nenhuma entrada do seu mandato',
  ],
  ['the disk is full', 'o disco está cheio'],
  [
    'no member proves a hardlock: Tranca grants nothing now. Plug one in or install an emergency key',
    'nenhum membro comprova um hardlock: o Tranca não concede nada agora. Conecte um ou instale uma chave de emergência',
  ],
  [
    'no member proves a hardlock: Tranca gives no new licenses. Plug one in',
    'nenhum membro comprova um hardlock: o Tranca não concede novas licenças. Conecte um',
  ],
  ["'{1}' is not where the ledger has it: {2*}", "'{1}' não está onde o cluster o registrou: {2}"],
  ['another process answers at {1-} ({2*})', 'outro processo responde em {1} ({2})'],
  ['it answers at {1-}, not at {2-}', 'ele responde em {1}, não em {2}'],
  [
    'member {1-} says that it has the whole snapshot of this node, but it does not follow',
    'o membro {1} diz que tem a cópia completa deste nó, mas não o acompanha',
  ],
  [
    "two histories: member '{1}' holds other entries from index {2-} or earlier. The log of this node ends at {3-}. Decide which side to keep, and run 'tranca node repair' on the other side",
    "duas histórias: o membro '{1}' tem outras entradas a partir do índice {2} ou antes. O log deste nó termina em {3}. Decida qual lado manter e execute 'tranca node repair' no outro",
  ],
  [
    "member '{1}' takes part with less than it had: {2}. This node accepts nothing until a leader shows all entries up to {3-}",
    "o membro '{1}' participa com menos do que tinha: {2}. Este nó não aceita nada até que um líder mostre todas as entradas até {3}",
  ],
  [
    "two histories: member '{1}' holds other entries than this node",
    "duas histórias: o membro '{1}' tem entradas diferentes das deste nó",
  ],
  [
    "member '{1}' accepts nothing: it remembers more than {2} came back with",
    "o membro '{1}' não aceita nada: ele se lembra de mais do que {2} trouxe de volta",
  ],
  ["'{1}' refuses this process: {2}", "'{1}' recusa este processo: {2}"],
  [
    'at index {1-} the ledger of this node differs from the ledger of member {2-}',
    'no índice {1}, os dados deste nó são diferentes dos dados do membro {2}',
  ],
  [
    'this node is empty: a new cluster begins when all its founders are connected',
    'este nó está vazio: um cluster novo começa quando todos os fundadores estiverem conectados',
  ],
  [
    'this node has no vote until a quorum of members has confirmed it',
    'este nó não tem voto até que uma maioria dos membros o confirme',
  ],
  [
    'this node rejoins: no vote until it has caught up',
    'este nó está voltando: não tem voto até ficar em dia com os outros',
  ],
  [
    "{1} came with an empty directory. If the disk is not mounted, mount it. If the data is lost, run 'tranca node repair' there",
    "{1} iniciou com um diretório vazio. Se o disco não está montado, monte-o. Se os dados se perderam, execute 'tranca node repair' lá",
  ],
  [
    "entries {1-} to {2-} are missing: '{3}' knows that they were acknowledged, but no member has them. Bring back the directory that has them, or restore a backup",
    "faltam as entradas {1} a {2}: '{3}' sabe que elas foram confirmadas, mas nenhum membro as tem. Traga de volta o diretório que as tem ou restaure um backup",
  ],
  ["{1-}: member '{2}' belongs to incarnation {3}", "{1}: '{2}' é de outra encarnação do cluster"],
  [
    "member '{1}' belongs to incarnation {2-} of the cluster, this node to {3-}: one of them began anew with an empty directory. Stop that one, and run 'tranca node repair' there",
    "o membro '{1}' é da encarnação {2} do cluster, e este nó é da {3}: um dos dois recomeçou com um diretório vazio. Pare esse e execute 'tranca node repair' nele",
  ],
  [
    "member '{1}' belongs to incarnation {2-} of the cluster, this node to {3-}",
    "o membro '{1}' é da encarnação {2} do cluster, e este nó é da {3}",
  ],
  ['waits for {1*}', 'espera por {1}'],
  ["'{1}' ({2-}: {3*}), {4*}", "'{1}' ({2}: {3}), {4}"],
  ["'{1}' ({2-}: {3*})", "'{1}' ({2}: {3})"],
  ['in use by another process', 'em uso por outro processo'],
  ['this machine does not have the address', 'esta máquina não tem esse endereço'],
  ['connection refused', 'conexão recusada'],
  ['closed without an answer', 'fechou sem responder'],
  ['closed after the greeting; its log says why', 'fechou depois da saudação; o log dele diz por quê'],
  [
    'it speaks version {1-} of the protocol between members, and this node speaks version {2-}: both must run consecutive versions of Tranca',
    'ele fala a versão {1} do protocolo entre membros, e este nó fala a versão {2}: os dois precisam de versões seguidas do Tranca',
  ],
  ['connection reset', 'conexão interrompida'],
  ['host unreachable', 'máquina inacessível'],
  ['network unreachable', 'rede inacessível'],
  ['no such host', 'não existe máquina com esse nome'],
  ['no answer', 'sem resposta'],
  ['no answer within {1-} ms', 'sem resposta em {1} ms'],
  ['{1}: no answer within {2-} ms', '{1}: sem resposta em {2} ms'],
  [
    '{1-}: the certificate is of another authority. One machine makes the certificates of all members: {2}',
    '{1}: o certificado é de outra autoridade. Uma só máquina cria os certificados de todos os membros: {2}',
  ],
  [
    '{1-}: the certificate is not valid yet, or a clock is wrong: here it is {2}',
    '{1}: o certificado ainda não é válido, ou um relógio está errado: aqui são {2}',
  ],
  [
    '{1-}: the certificate has ended, or a clock is wrong: here it is {2}',
    '{1}: o certificado venceu, ou um relógio está errado: aqui são {2}',
  ],
  [
    'the authority has ended on {1-}, and by the clock of this machine it is {2-}: create a new authority in another folder',
    'a autoridade venceu em {1}, e pelo relógio desta máquina hoje é {2}: crie uma nova autoridade em outra pasta',
  ],
  [
    'the authority is valid from {1-} on, and by the clock of this machine it is {2-}: correct the clock',
    'a autoridade vale a partir de {1}, e pelo relógio desta máquina hoje é {2}: corrija o relógio',
  ],

  // --- hardlocks: what is wrong with a device ---
  [
    'no hardlock is there; a TPM counts with its --clone-file',
    'não há nenhum hardlock aqui; um TPM só conta com o --clone-file dele',
  ],
  [
    'hardlock {1-} is not there; a TPM counts with its --clone-file',
    'o hardlock {1} não está aqui; um TPM só conta com o --clone-file dele',
  ],
  ['no hardlock is there{1}', 'não há nenhum hardlock aqui{1}'],
  ['no hardlock is there', 'não há nenhum hardlock aqui'],
  ['hardlock {1-} is not there{2}', 'o hardlock {1} não está aqui{2}'],
  ['hardlock {1-} is not there', 'o hardlock {1} não está aqui'],
  ['no hardlock of type {1-} was found', 'não foi encontrado nenhum hardlock do tipo {1}'],
  ['no {1-} with serial {2-} is plugged in', 'nenhum {1} de série {2} está conectado'],
  ['no soft hardlock with serial {1-} in {2}', 'não há hardlock de software de série {1} em {2}'],
  ['there is no TPM at {1}', 'não há TPM em {1}'],
  ['the TPM at {1} is {2-}, not {3-}', 'o TPM em {1} é {2}, não {3}'],
  ['{1} was made for {2-}, not for {3-}', '{1} foi feito para {2}, não para {3}'],
  ['{1} cannot open the file ({2-})', '{1} não consegue abrir o arquivo ({2})'],
  ['{1} refuses command {2-} with {3-}', '{1} recusa o comando {2} com {3}'],
  ['{1}: answer of {2-} bytes', '{1}: resposta de {2} bytes'],
  ['{1}: report of {2-} bytes', '{1}: relatório de {2} bytes'],
  [
    '{1} is full of keys of other programs: use {2-} or restart the machine',
    '{1} está cheio de chaves de outros programas: use {2} ou reinicie a máquina',
  ],
  [
    '{1} is not there: this TPM has no clone file yet',
    '{1} não existe: este TPM ainda não tem arquivo de clone',
  ],
  ['{1} can be read by others, expected mode 0600', '{1} pode ser lido por outros; esperava-se o modo 0600'],
  ['{1} cannot be read', 'não é possível ler {1}'],
  ['{1} cannot be opened', 'não é possível abrir {1}'],
  ['{1} is used by another process', '{1} está em uso por outro processo'],
  ['{1} does not answer any more', '{1} não responde mais'],
  ['{1}: its file {2} is gone', '{1}: o arquivo {2} sumiu'],
  ['{1}: its file was replaced', '{1}: o arquivo foi trocado'],
  ['{1} is gone', '{1} sumiu'],
  ['{1} was replaced by {2-}', '{1} foi trocado por {2}'],
  ['{1} is closed', '{1} está fechado'],
  ['{1} has no secret of its own', '{1} não tem o segredo próprio'],
  ["{1} has no secret of the customer's hardlock", '{1} não tem o segredo do hardlock do cliente'],
  ['{1} has no secret', '{1} não tem segredo'],
  ['{1} has a secret already', '{1} já tem um segredo'],
  ['{1} does not answer with the new {2-} secret', '{1} não responde com o novo segredo ({2})'],
  ['{1} has {2-} bytes, expected at most {3-}', '{1} tem {2} bytes; esperava-se no máximo {3}'],
  [
    'USB devices cannot be listed; libusb-1.0 may be missing',
    'não é possível listar os dispositivos USB; talvez falte a libusb-1.0',
  ],
  ['{1} did not take the configuration of slot {2-}', '{1} não aceitou a configuração da posição {2}'],
  ['{1} does not take a request', '{1} não aceita pedidos'],
  ['{1}: the checksum of an answer does not fit', '{1}: a soma de verificação de uma resposta não confere'],
  ['{1} waits for a finger', '{1} espera um toque do dedo'],
  ['{1}: an answer ended in its middle', '{1}: uma resposta terminou no meio'],
  ['{1} gave no answer', '{1} não deu resposta'],
  ['{1} works on an answer and does not end', '{1} trabalha em uma resposta e não termina'],
  ['the hardlock did not answer within {1-} ms', 'o hardlock não respondeu em {1} ms'],
  [
    'the license key in force does not allow soft hardlocks',
    'a chave de licença em vigor não permite hardlocks de software',
  ],

  // --- hardlocks: what to do ---
  ...Object.entries(hardlockAdvicePtBr).map(
    ([code, text]) => [hardlockAdvice[code as HardlockErrorCode], text] as const,
  ),

  // --- what was expected ---
  ['a whole number from {1-} to {2-}', 'um número inteiro de {1} a {2}'],
  ['the directory of a node, such as {1}', 'o diretório de um nó, como {1}'],
  ['the number of an open session', 'o número de uma sessão aberta'],
  [
    'a hardlock of the license key, and it lists none',
    'um hardlock da chave de licença, e ela não tem nenhum',
  ],
  ['a time within the next 30 days, or 0', 'um momento nos próximos 30 dias, ou 0'],
  ['a value: product {1-} ({2}) counts by it', 'um valor: o produto {1} ({2}) conta por ele'],
  ['the line {1}', 'a linha {1}'],
  ['one of {1}', 'um destes: {1}'],
  ['a whole number above 0', 'um número inteiro acima de 0'],
  ['a whole number', 'um número inteiro'],
  [
    'a day (2026-11-22), an instant (2026-11-22T08:00) or 24h, 7d',
    'um dia (2026-11-22), um instante (2026-11-22T08:00) ou 24h, 7d',
  ],
  ['a time to come, such as {1} or {2}', 'um momento futuro, como {1} ou {2}'],
  ['a day that is still to come', 'um dia que ainda não chegou'],
  ['a day, such as {1}', 'um dia, como {1}'],
  ['{1-} and 16 letters and digits, such as {2}', '{1} e 16 letras e dígitos, como {2}'],
  ['a year, such as {1}', 'um ano, como {1}'],
  ['a month, such as {1}', 'um mês, como {1}'],
  ['none: its numbers never begin again', 'nenhum: a numeração nunca recomeça'],
  [
    'a list of rules, or { version, usageDays, rules }',
    'uma lista de regras, ou { version, usageDays, rules }',
  ],
  ['a new file', 'um arquivo novo'],
  ['a license key that asks for a hardlock', 'uma chave de licença que pede um hardlock'],
  ['an argument in UTF-8', 'um argumento em UTF-8'],
  ['a path that does not begin with ~ or $', 'um caminho que não comece com ~ nem $'],
  ['an address that this helper sets', 'um endereço que este auxiliar atribui'],
  [
    'host:port, such as {1-}, {2-} or {3-}: it has no port',
    'host:porta, como {1}, {2} ou {3}: falta a porta',
  ],
  ['host:port, such as {1-}, {2-} or {3-}', 'host:porta, como {1}, {2} ou {3}'],
  ['host:port, without a scheme or path', 'host:porta, sem http:// nem caminho'],
  ['no blanks, and ASCII only', 'um texto sem espaços nem acentos'],
  [
    'the address of one machine: all addresses are for listening only',
    'o endereço de uma só máquina: 0.0.0.0 e :: só servem para escutar',
  ],
  ['a port from {1-} to {2-}', 'uma porta de {1} a {2}'],
  ['a host name or an IP address, without a port', 'o nome de uma máquina ou um endereço IP, sem porta'],
  ['an address or a name, without a port', 'um endereço ou um nome, sem porta'],
  [
    'an address or a name without a port, in place of {1}',
    'um endereço ou um nome sem porta, no lugar de {1}',
  ],
  ['the host name or IP address of the new machine', 'o nome ou o endereço IP da nova máquina'],
  ['an address with its prefix, such as {1}', 'um endereço com o prefixo da rede, como {1}'],
  ['the address of the gateway, such as {1}', 'o endereço do gateway, como {1}'],
  [
    'letters, digits, dot, dash or underscore, up to {1-}',
    'até {1} letras, dígitos, pontos, hífens ou sublinhados',
  ],
  ['up to 80 letters, digits, - and _', 'até 80 letras, dígitos, - e _'],
  ['{1-}, such as {2}, or --file', '{1}, como {2}, ou --file'],
  ['OLD=NEW, such as {1}', 'OLD=NEW, como {1}'],
  [
    'a network on both sides, or an address on both sides',
    'uma rede dos dois lados, ou um endereço dos dois lados',
  ],
  ['two networks of the same size', 'duas redes do mesmo tamanho'],
  [
    'IPv4 networks such as {1}; write other addresses one by one',
    'redes IPv4, como {1}; escreva outros endereços um a um',
  ],
  [
    '--cluster NAME and --members NAME=HOST,..., or --add HOST',
    '--cluster NAME e --members NAME=HOST,..., ou --add HOST',
  ],
  [
    '--config FILE, or --cluster NAME and --members NAME=HOST,...',
    '--config FILE, ou --cluster NAME e --members NAME=HOST,...',
  ],
  ['{1-} or newer', '{1} ou mais novo'],
  ['{1-} or above', '{1} ou mais'],
  ['{1-} or later', '{1} ou depois'],
  ['above {1-}, the end of the range before', 'mais que {1}, o fim da faixa anterior'],
  ['{1-} decimal digits', '{1} dígitos decimais'],
  ['{1-} soma1 digits', '{1} dígitos ou letras (soma1)'],
  ['the id of a gap record of {1}', 'o id de uma lacuna de {1}'],
  ['the protocol of the authority', 'o protocolo da SEFAZ'],
  ['the period with which the number was issued', 'o período em que o número foi emitido'],
  ['the key of this installation', 'a chave desta instalação'],
  ['{1-}, {2*}', '{1}, {2}'],
  ['a product with units', 'um produto com unidades'],
  ['a chained sequence', 'uma sequência encadeada'],
  ['a name without NUL', 'um nome sem NUL'],
  ['at most {1}', 'no máximo {1}'],
  ['{1-} to {2-} characters', '{1} a {2} caracteres'],
  ['{1-} to {2-}', '{1} a {2}'],
  ['{1-} or {2-}', '{1} ou {2}'],

  // --- the frame around them ---
  [
    "'{1}' is not a supported shell: expected bash, zsh or fish",
    "o shell '{1}' não é aceito: esperava-se bash, zsh ou fish",
  ],
  ["'{1}' is not an output format: expected {2*}", "'{1}' não é um formato de saída: esperava-se {2}"],
  ["{1}: '{2}', expected {3*}", "{1}: '{2}', esperava-se {3}"],
  ["{1} '{2}', expected {3*}", "{1} '{2}', esperava-se {3}"],
  ['{1}: {2}, expected {3*}', '{1}: {2}, esperava-se {3}'],
  ['{1}: {2}; expected {3*}', '{1}: {2}; esperava-se {3}'],
  ['{1}: expected {2*}', '{1}: esperava-se {2}'],
  ['expected {1*}', 'esperava-se {1}'],
]

/** Longer texts are not sentences of ours, and would take long to compare. */
const LENGTH_MAX = 400

interface Phrase {
  readonly pattern: RegExp
  readonly isPhrase: readonly boolean[]
  readonly portuguese: string
}

/** Made when somebody needs it first: most calls make no mistake. */
let known: readonly Phrase[] | undefined

/** A text that is not in the list stays as it is. */
export function inPortuguese(text: string): string {
  // What is wrong with a file, line by line; only Commander has sentences of two lines.
  if (text.includes('\n') && !text.includes('\n(Did')) return text.split('\n').map(inPortuguese).join('\n')
  if (text.length > LENGTH_MAX) return text
  known ??= phrases.map(phraseOf)
  for (const { pattern, isPhrase, portuguese } of known) {
    const found = pattern.exec(text)
    if (found === null) continue
    return portuguese.replace(/\{(\d)\}/g, (_, digit: string) => {
      const at = Number(digit)
      const value = found[at] ?? ''
      return isPhrase[at - 1] ? inPortuguese(value) : value
    })
  }
  return text
}

function phraseOf([english, portuguese]: readonly [string, string]): Phrase {
  const kinds: string[] = []
  const source = english.split(/(\{\d[-*]?\})/).map((part) => {
    const kind = /^\{\d([-*]?)\}$/.exec(part)?.[1]
    if (kind === undefined) return part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
    kinds.push(kind)
    // Before a line of a table stands the name of its file, or nothing.
    return kind === '-' ? '(\\S+)' : english.startsWith('{1}line') && kinds.length === 1 ? '(.*?)' : '(.+?)'
  })
  return {
    pattern: new RegExp(`^${source.join('')}$`, 's'),
    isPhrase: kinds.map((kind) => kind === '*'),
    portuguese,
  }
}
