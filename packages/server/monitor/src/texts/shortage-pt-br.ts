const plural = (count: number, one: string, many: string) => `${count} ${count === 1 ? one : many}`

/** The texts of the panel that lists the people who cannot work, and of its dialogs. */
export const shortagePtBr = {
  title: (count: number) => `${plural(count, 'pessoa não consegue', 'pessoas não conseguem')} trabalhar`,
  free: (count: number) => plural(count, 'livre', 'livres'),
  refused: (count: number) => plural(count, 'pessoa recusada', 'pessoas recusadas'),
  inUse: (used: string, total: string) => `Unidades que servem: ${used} de ${total} em uso.`,
  cause: (cause: string) => `Causa: ${cause}.`,
  causes: {
    notDistributed:
      'O contrato tem o produto, mas esta instalação não tem unidades dele. Distribua-as no portal do fornecedor.',
    notInContract: 'O contrato não tem nenhum produto que sirva.',
    reservedForOthers: 'Uma regra guarda as unidades livres para outras pessoas.',
    overMax: 'O limite de uma regra, ou o da máquina, foi atingido.',
    excluded: 'Uma regra exclui essas pessoas.',
    coolDown: 'A unidade foi retirada há pouco. Depois da carência, é possível entrar de novo.',
    notAssigned: 'Só usuários nominais podem usar, e essas pessoas não têm unidade nominal.',
    metricExceeded: 'A empresa usa mais do que o contrato permite.',
    invalid: 'O pedido do ERP está incompleto. Explicar mostra o que falta.',
    expired: 'A chave de licença expirou.',
  } as Readonly<Record<string, string>>,
  names: (names: readonly string[], more: number) =>
    `${names.join(', ')}${more > 0 ? ` e mais ${more}` : ''}`,
  freeUnit: 'Liberar uma unidade',
  freeTitle: (what: string) => `Liberar uma unidade para ${what}`,
  freeSub: 'Estas pessoas estão sem atividade há mais tempo.',
  noActivity: (ago: string) => `entrou ${ago}, sem atividade informada`,
  noHolders:
    'Liberar não resolveria: o produto está acima do limite, ou as unidades são nominais, estão emprestadas ou ficam retidas após o uso.',
  allHolders: 'Todas as conexões',
  reason: (what: string) => `Outra pessoa precisa de uma unidade para ${what}.`,
  move: 'Mover unidades',
  moveTitle: (what: string) => `Mover unidades ociosas para ${what}`,
  moveSub: 'Unidades que o contrato já tem e que ninguém usa.',
  idleAt: (count: number, name: string, place: string) =>
    `${plural(count, 'unidade ociosa', 'unidades ociosas')} de ${name} em ${place}`,
  takenBack: (site: string) => `${site} devolve as unidades ociosas em até um minuto.`,
  moveAtPortal:
    'O portal do fornecedor mostra as unidades de todas as instalações. Mova-as lá e depois clique aqui em Atualizar licenças.',
  moveByVendor: 'Para mover unidades entre instalações, peça ao fornecedor uma chave com outra distribuição.',
  openDistribution: 'Abrir a distribuição no portal',
  undistributed: (units: string) => `Unidades compradas e não distribuídas: ${units}`,
  undistributedHint:
    'Na última atualização, nenhuma instalação as tinha. Distribua-as no portal do fornecedor e depois clique aqui em Atualizar licenças.',
  ask: (count: number) => `Pedir mais ${count}`,
  nothingElse: 'Nada além das pessoas acima',
  askSeveral: 'Pedir essas unidades',
  enough: (units: string) => `Unidades a mais que resolveriam: ${units}.`,
  moreRows: (count: number) => `Faltas que não aparecem aqui: ${count}.`,
  unchecked: (count: number) =>
    `Pode haver mais pessoas. Recusas que não foram conferidas de novo: ${count}.`,
  askSub:
    'Cada pessoa conta uma vez, mesmo que tenha tentado várias. As unidades em uso acima do limite e as reservadas também contam.',
  moveFirst: (count: number) =>
    `O contrato tem ${plural(count, 'unidade ociosa', 'unidades ociosas')} em outro lugar. Tente primeiro Mover unidades.`,
  orderLabel: 'Pedido ao fornecedor',
  order: (count: number, product: string, what: string) =>
    `Precisamos de mais ${plural(count, 'unidade', 'unidades')} de ${product}: há pessoas recusadas em ${what}.`,
  askByMail: 'Copie este texto e envie ao seu fornecedor.',
  openRequests: 'Continuar no portal',
}

export type ShortageTexts = typeof shortagePtBr
