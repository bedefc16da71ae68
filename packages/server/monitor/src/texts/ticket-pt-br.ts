const nb = '\u00a0'

/** The texts of the page for a refused user. They address the reader directly, and avoid Tranca's own terms. */
export const ticketPtBr = {
  other: 'English',
  otherCode: 'en',
  title: 'Por que não consegui entrar?',
  causes: {
    exhausted: (what: string, total: string) => `Todas as ${total} licenças de ${what} estão em uso.`,
    overMax: (what: string) => `O limite de licenças de ${what} para você ou o seu grupo foi atingido.`,
    reservedForOthers: (what: string) => `As licenças livres de ${what} estão guardadas para outras pessoas.`,
    excluded: (what: string) => `O administrador não liberou ${what} para você.`,
    coolDown: (what: string) => `A sua licença de ${what} foi liberada para outra pessoa há pouco.`,
    notInContract: (what: string) => `A empresa não contratou ${what}.`,
    notDistributed: (what: string) => `${what} não tem licenças neste ambiente.`,
    notAssigned: (what: string) =>
      `${what} só é usado por pessoas indicadas, e você ainda não está na lista.`,
    expired: () => 'A licença do ERP venceu.',
    restricted: () => 'A licença do ERP tem um problema, e ninguém novo pode entrar.',
    metricExceeded: (what: string) => `A empresa passou do que contratou em ${what}.`,
    noHardlock: () => 'O serviço de licenças está com um problema, e ninguém novo pode entrar.',
    invalid: (what: string) => `O pedido do ERP para ${what} estava incompleto.`,
    other: (what: string) => `O ERP não conseguiu uma licença de ${what}.`,
  } as Readonly<Record<string, (what: string, total: string) => string>> & {
    readonly other: (what: string, total: string) => string
  },
  steps: {
    wait: [
      'Feche as janelas do ERP que não usa: talvez uma delas tenha a sua licença.',
      'Peça a quem está usando que saia quando terminar.',
      'Tem pressa? Ligue para o suporte e diga o número do ticket.',
    ],
    rule: [
      'Feche as janelas do ERP que não usa, e tente de novo.',
      'Precisa de mais? Peça ao suporte, e diga o número do ticket.',
    ],
    coolDown: ['Espere alguns minutos, e entre de novo.', 'Se não der certo, ligue para o suporte.'],
    support: [
      'Ligue para o suporte e diga o número do ticket.',
      'Quem já está no ERP pode continuar o trabalho.',
    ],
  },
  free: 'Há uma licença livre. Entre agora.',
  freeHint: 'Ela não fica guardada para você: quem entrar primeiro a toma.',
  freeNow: 'Livre agora',
  again: (what: string) => `Abra de novo ${what} no ERP.`,
  ahead: (count: number) =>
    `${count} ${count === 1 ? 'pessoa espera' : 'pessoas esperam'} na fila por uma licença.`,
  aheadHint: 'As próximas licenças livres vão para a fila.',
  tell: 'Avisar quando liberar',
  telling: 'Você será avisado aqui',
  tellHint: 'Deixe esta página aberta: ela fica verde e toca um som.',
  ask: 'Perguntar a quem está usando',
  askHint: 'Quem tem a licença há mais tempo recebe a pergunta no ERP. Uma pergunta a cada 5 minutos.',
  askDone: 'A pergunta foi registrada. Ela aparece se o ERP estiver recebendo mensagens.',
  askNobody: 'Não há a quem perguntar agora. Tente de novo em alguns minutos.',
  /** The message that the holder of a license receives. */
  asks: 'Alguém espera por uma licença como a sua. Se você já terminou, saia desta rotina, por favor.',
  holders: 'Quem está usando há mais tempo',
  since: (time: string, ago: string) => `desde ${time}, ${ago}`,
  more: (count: string) => `e mais ${count} ${count === '1' ? 'pessoa' : 'pessoas'}`,
  inUse: (count: string) => `${count} ${count === '1' ? 'pessoa está' : 'pessoas estão'} usando`,
  steps2: 'O que você pode fazer',
  support: (desk: string, telephone: string) =>
    [desk || 'Suporte', telephone].filter((part) => part !== '').join(': '),
  asked: 'O que foi pedido',
  when: 'Quando',
  product: 'Produto',
  state: 'Situação',
  used: (used: string, total: string) => `${used} de ${total} em uso`,
  valid: (until: string) => `ao vivo · vale até ${until}`,
  ticket: 'Ticket',
  unknown: 'Este ticket não existe, ou já passou de um dia.',
  unknownHint: 'Confira as letras e os números, ou tente entrar no ERP de novo: você recebe outro ticket.',
  paused: `Muitas tentativas. Espere 1${nb}min e tente de novo.`,
  trouble: 'O serviço não responde agora. Esta página tenta de novo sozinha.',
  open: 'Ver ticket',
}

export type TicketTexts = typeof ticketPtBr
