import { catalog } from '@tranca/tool/sentences'

/** The English explanations of why a member's address does not answer. */
const en = {
  diskFull: 'its disk is full; it starts again when there is room',
  nobodyThere: 'no node runs there',
  unknownHost: 'no machine has this name',
  noRoute: 'the network has no way to this machine',
  otherProgram: 'another program listens there',
  tooLate: 'no answer in time',
  otherAddress:
    'its certificate is for another address: renew it with this one; until then, add --server-name with the name of the cluster',
  otherAuthority: 'its certificate is of another authority: give the right --ca FILE',
  notValidYet: "the node's certificate is not valid yet, or a clock is wrong: here it is {now}",
  expired: "the node's certificate has ended, or a clock is wrong: here it is {now}",
  noTls: 'the node does not speak TLS',
  oldTls: 'the node does not speak TLS 1.3',
  needsTls: 'a program is there, and may expect TLS: give it --ca FILE',
  other: '{reason:said}',
} as const

const ptBr = {
  diskFull: 'o disco dele está cheio; ele volta a iniciar quando houver espaço',
  nobodyThere: 'nenhum nó está rodando ali',
  unknownHost: 'nenhuma máquina tem esse nome',
  noRoute: 'a rede não chega a essa máquina',
  otherProgram: 'outro programa atende nessa porta',
  tooLate: 'sem resposta a tempo',
  otherAddress:
    'o certificado dele é para outro endereço: crie um novo com este; até lá, acrescente --server-name com o nome do cluster',
  otherAuthority: 'o certificado dele é de outra autoridade: informe o --ca ARQUIVO certo',
  notValidYet: 'o certificado do nó ainda não é válido, ou um relógio está errado: aqui são {now}',
  expired: 'o certificado do nó venceu, ou um relógio está errado: aqui são {now}',
  noTls: 'o nó não fala TLS: tire as opções --ca, --cert e --key',
  oldTls: 'o nó não fala TLS 1.3',
  needsTls: 'há um programa ali, e ele talvez exija TLS: informe --ca ARQUIVO',
  other: '{reason:said}',
} as const

export const silences = catalog(en, ptBr, 'silence.')
