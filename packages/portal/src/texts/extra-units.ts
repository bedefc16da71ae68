/** The texts about extra units, which a contract has only for a limited period. */
export const extraUnitsPtBr = {
  extraUnits: {
    title: 'Unidades extras',
    foot: 'São divididas como as unidades de produção e chegam com a próxima chave.',
    add: 'Adicionar unidades extras',
    remove: 'Remover',
    removeTitle: 'Remover estas unidades extras?',
    removeHint: 'Um cluster que já as recebeu fica com elas até a próxima chave.',
    changed: 'Outra pessoa já mudou ou removeu estas unidades extras. Feche e confira a lista.',
    validFrom: 'Primeiro dia',
    validUntil: 'Último dia',
    wrong: 'Informe um número inteiro acima de zero e os dois dias. O último não pode vir antes do primeiro.',
    label: (name: string, from: string, until: string): string => `${name}, extras de ${from} a ${until}`,
  },
}

export const extraUnitsEn: typeof extraUnitsPtBr = {
  extraUnits: {
    title: 'Extra units',
    foot: 'They are divided like the units of production, and come with the next key.',
    add: 'Add extra units',
    remove: 'Remove',
    removeTitle: 'Remove these extra units?',
    removeHint: 'A cluster that has them already keeps them until its next key.',
    changed: 'Somebody else has changed or removed these extra units. Close this and look at the list.',
    validFrom: 'First day',
    validUntil: 'Last day',
    wrong: 'Type a whole number above zero and both days. The last day cannot be before the first.',
    label: (name, from, until) => `${name}, extra from ${from} to ${until}`,
  },
}
