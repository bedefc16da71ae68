import type { Report } from '../scene/state.ts'

const name = (id: number | undefined) => `n${id ?? '?'}`

/** Every word of the page, in Portuguese. */
export const ptBr = {
  title: 'Tranca: quebre este cluster',
  lead: 'O Tranca dá ao ERP as licenças, as travas e os números das notas. Se ele parasse, a empresa parava: por isso são três servidores. Tente pará-los.',
  other: 'English',
  otherCode: 'en',
  board: 'O cluster',
  speed: 'Velocidade',
  speeds: { 0: 'Pausa', 0.1: '1/10', 0.5: '1/2', 1: 'Real', 5: '5×' } as Readonly<Record<string, string>>,
  happened: 'O que aconteceu',
  list: 'Acontecimentos, do último ao primeiro',
  nothing: 'Ainda nada.',
  seconds: (text: string) => `${text} s`,
  repair: 'Consertar tudo',
  roles: {
    leads: 'lidera',
    follower: 'acompanha',
    preCandidate: 'procura líder',
    candidate: 'pede votos',
    off: 'desligado',
    starting: 'liga',
  },
  entries: (count: string) => `${count} registros`,
  log: (committed: string, last: string) => `Últimos registros: ${committed} de ${last} confirmados`,
  hardlock: 'Hardlock',
  pull: (id: number) => `Tirar o hardlock de ${name(id)}`,
  plug: (id: number) => `Pôr o hardlock em ${name(id)}`,
  off: 'Desligar',
  on: 'Ligar',
  turnOff: (id: number) => `Desligar ${name(id)}`,
  turnOn: (id: number) => `Ligar ${name(id)}`,
  cut: 'cortar',
  join: 'emendar',
  cutWire: (a: number, b: number) => `Cortar o cabo entre ${name(a)} e ${name(b)}`,
  joinWire: (a: number, b: number) => `Emendar o cabo entre ${name(a)} e ${name(b)}`,
  erp: 'ERP',
  holds: (lock: string) => `trava ${lock}`,
  noLock: 'sem trava',
  license: 'licença da Márcia',
  noLicense: 'sem licença',
  invoice: (text: string) => `nota ${text}`,
  refused: 'recusado: sem hardlock',
  waits: (text: string) => `espera há ${text} s`,
  legend: {
    client: 'pedido do ERP',
    append: 'dados para os outros',
    vote: 'voto',
    committed: 'gravado pela maioria',
    open: 'ainda não',
    hardlock: 'Hardlock: o dispositivo da licença. Enquanto algum servidor tiver um, só lidera quem tem.',
  },
  checked: (entries: string) =>
    `Isto não é um desenho: a página executa o código dos servidores, com rede, discos e relógio simulados. Depois de cada registro, ela confere as promessas do produto: uma trava tem um só dono, nenhum número sai duas vezes, só um lidera. Conferidos até agora: ${entries}. Nenhuma promessa foi quebrada.`,
  broken: 'Uma promessa foi quebrada. Isto é um defeito do produto: por favor, conte para nós.',
  failed: 'A página parou.',
  wait: 'Um momento …',
  step: (at: number, of: number) => `${at} de ${of}`,
  again: 'Começar de novo',
  story: {
    begin: {
      title: 'O ERP trabalha',
      text: 'Márcia entrou com uma licença e edita um cadastro, com a trava dele. O ERP emite notas sem pular número. Os três servidores guardam a mesma coisa, e um deles, o líder, responde.',
      action: (leader: number) => `Desligar o líder, ${name(leader)}`,
      waiting: 'Os servidores escolhem um líder.',
    },
    died: {
      title: 'Outro assume',
      text: (now: number, seconds: string) =>
        `${name(now)} lidera, ${seconds} s depois. Márcia não percebeu nada: a licença e a trava ainda são dela, e nenhum número foi pulado.`,
      action: (leader: number) => `Tirar o hardlock de ${name(leader)}`,
      waiting: 'Os outros dois percebem o silêncio, e um deles pede votos.',
    },
    pulled: {
      title: 'Quem fica sem hardlock passa a vez',
      text: (before: number, now: number) =>
        `${name(before)} passou a vez para ${name(now)}, e continua guardando a cópia. Um tranco na porta USB não bastaria: ele conferiu por 10 segundos.`,
      action: (leader: number) => `Isolar ${name(leader)} da rede`,
      waiting: 'O líder procura o hardlock por 10 segundos antes de passar a vez.',
    },
    alone: {
      title: 'Sozinho, ninguém promete nada',
      text: (before: number, now: number) =>
        `${name(before)} ficou sem maioria e parou de responder. ${name(now)} lidera os outros dois. Nunca há dois donos da mesma trava.`,
      action: 'Consertar tudo',
      waiting: 'O líder isolado percebe que não tem maioria. Os outros escolhem um novo.',
    },
    free: {
      title: 'Agora é com você',
      text: 'Desligue dois de três: ninguém mais responde, e o ERP espera, com a trava por 30 segundos. Ligue um de volta, e tudo continua de onde parou. Ou tire os três hardlocks: o trabalho continua, e há 15 minutos para pôr um de volta.',
    },
  },
  events: {
    killed: ({ member }: Report) => `${name(member)} foi desligado`,
    started: ({ member }: Report) => `${name(member)} foi ligado`,
    cut: ({ member, other }: Report) => `cabo cortado entre ${name(member)} e ${name(other)}`,
    joined: ({ member, other }: Report) => `cabo emendado entre ${name(member)} e ${name(other)}`,
    pulled: ({ member }: Report) => `${name(member)} ficou sem hardlock`,
    plugged: ({ member }: Report) => `${name(member)} tem o hardlock de volta`,
    stands: ({ member, term }: Report) => `${name(member)} pede votos para o mandato ${term}`,
    leads: ({ member, term }: Report) => `${name(member)} lidera no mandato ${term}`,
    stopsLeading: ({ member }: Report) => `${name(member)} deixou de liderar`,
  } satisfies Record<Report['kind'], (report: Report) => string>,
}

export type Texts = typeof ptBr
