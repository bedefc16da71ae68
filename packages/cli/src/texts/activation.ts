/** Texts about the vendor's service, in English. */
export const activationEn = {
  'say.keyQuantity': '{name}: {from} → {to}',
  'say.clusterMark': 'Mark of this cluster: {mark}. It tells it from a copy, at the portal.',
  'word.serviceFault': 'the fault is at the vendor',
  'word.unknownVendorKey': "this cluster lacks the vendor's new public key",
  'cause.vendorUnreachable.serviceFault':
    "The vendor's service has a fault and cannot answer now. Your network is in order, and the installed key stays in force. Try again later, or call the vendor.",
  'cause.vendorUnreachable.tooManyAttempts':
    "The vendor's service has seen too many wrong codes, and refuses for some minutes. Make a new code at the portal, and try again later.",
  'cause.vendorUnreachable.unknownVendorKey':
    "The vendor signs with key {keyId}, which this cluster does not trust. The installed key stays in force. Get the public key from the vendor's portal (Activation), add it to the file of license.vendorPublicKey on each member, and restart one member at a time.",
  'cause.invalid.service':
    "The vendor's address or public key in the activation text is not valid ({field}). Copy the whole text from the portal again. The address must begin with https://.",
  'cause.keyOtherVendor.service':
    'This text is from a portal with vendor key {value}, but the cluster trusts only {expected}. Check that it is the portal of your vendor. Only license.vendorPublicKey in the configuration changes which keys the cluster trusts.',
} as const

export const activationPtBr: Readonly<Record<keyof typeof activationEn, string>> = {
  'say.keyQuantity': '{name}: {from} → {to}',
  'say.clusterMark': 'Marca deste cluster: {mark}. No portal, ela o distingue de uma cópia.',
  'word.serviceFault': 'a falha é do fornecedor',
  'word.unknownVendorKey': 'este cluster não tem a nova chave pública do fornecedor',
  'cause.vendorUnreachable.serviceFault':
    'O serviço do fornecedor está com uma falha e não consegue responder agora. A sua rede está em ordem, e a chave instalada continua em vigor. Tente mais tarde, ou ligue para o fornecedor.',
  'cause.vendorUnreachable.tooManyAttempts':
    'O serviço do fornecedor recebeu códigos errados demais e recusa por alguns minutos. Gere outro código no portal e tente mais tarde.',
  'cause.vendorUnreachable.unknownVendorKey':
    'O fornecedor assina com a chave {keyId}, em que este cluster não confia. A chave instalada continua em vigor. Baixe a chave pública no portal do fornecedor (Ativação), acrescente-a ao arquivo de license.vendorPublicKey em cada membro e reinicie um membro de cada vez.',
  'cause.invalid.service':
    'O endereço ou a chave pública do fornecedor no texto de ativação não é válido ({field}). Copie de novo o texto inteiro do portal. O endereço precisa começar com https://.',
  'cause.keyOtherVendor.service':
    'Este texto é de um portal com a chave de fornecedor {value}, mas o cluster só confia em {expected}. Confira se é o portal do seu fornecedor. Só license.vendorPublicKey, na configuração, muda as chaves em que o cluster confia.',
}
