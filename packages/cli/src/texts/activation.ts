/** The English texts about the vendor's activation service. */
export const activationEn = {
  'say.keyQuantity': '{name}: {from} → {to}',
  'say.clusterMark': 'Mark of this cluster: {mark}. It tells it from a copy, at the portal.',
  'say.contractEnds':
    'Even this key ends within 15 days. No key goes beyond the end of the contract: ask the vendor to renew it.',
  'word.serviceFault': 'the fault is at the vendor',
  'word.unknownVendorKey': "this cluster lacks the vendor's new public key",
  'word.retiredVendorKey': 'the vendor signs with a key that it has retired',
} as const

export const activationPtBr: Readonly<Record<keyof typeof activationEn, string>> = {
  'say.keyQuantity': '{name}: {from} → {to}',
  'say.clusterMark': 'Marca deste cluster: {mark}. No portal, ela o distingue de uma cópia.',
  'say.contractEnds':
    'Mesmo esta chave vence em até 15 dias. Nenhuma chave passa do fim do contrato: peça a renovação ao fornecedor.',
  'word.serviceFault': 'a falha é do fornecedor',
  'word.unknownVendorKey': 'este cluster não tem a nova chave pública do fornecedor',
  'word.retiredVendorKey': 'o fornecedor assina com uma chave que já desativou',
}
