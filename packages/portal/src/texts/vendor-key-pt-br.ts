/** A change of the vendor's key, for the desk and for customers. */
export const vendorKeyPtBr = {
  lacking: {
    title: (count: string) => `Clusters sem a chave mais nova: ${count}`,
    trusts: 'Aceita',
    unknown: 'ainda não se sabe',
    needs: 'Precisa de',
    remedies: {
      none: 'nada: acompanha na próxima chave',
      configure: 'chave pública na configuração',
    },
    follows: 'acompanha',
    earlier: 'não acompanha',
    cutOff: 'não renova',
    foot: (following: string, others: string) =>
      `Acompanham sozinhos: ${following}. Outros: ${others}. Os clientes destes recebem um e-mail. Mantenha a chave anterior no processo de assinatura enquanto houver outros.`,
    cut: (shown: string, count: string) => `A lista mostra ${shown} de ${count}, os mais urgentes primeiro.`,
  },
  vendorKey: {
    changed: (alias: string) => `${alias}: o fornecedor trocou de chave`,
    cutOff: (alias: string) => `${alias} não consegue renovar: o fornecedor trocou de chave`,
    inForce: 'A autorização instalada vale até o fim.',
    configure: 'O cluster não consegue adotar a nova chave sozinho.',
    steps: (file: string) => [
      `Baixe ${file} e salve-o ao lado do node.yml, em cada membro.`,
      `No node.yml, em license, escreva vendorPublicKey: ${file}`,
      'Reinicie um membro de cada vez e renove a autorização.',
    ],
    download: 'Baixar a chave pública',
  },
}
