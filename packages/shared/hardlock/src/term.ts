import type { ClusterRequest } from './tpm/clone-file.ts'

/** What a customer declares and signs in each term of responsibility. The Portuguese text is binding. */
export const termDeclarations = `O cliente declara que:
1. O clone é usado somente na instalação acima, para a continuidade do serviço, e não aumenta as licenças contratadas.
2. Guarda o clone como guarda o original, e não o cede, empresta nem copia. Isto vale também para a máquina virtual
   cujo TPM é o clone.
3. Avisa o fornecedor no mesmo dia em que um dispositivo se perder, for furtado ou for substituído.
4. Devolve ou destrói o clone quando o contrato terminar.

Nome:        ________________________________________
CPF:         ____________________
Data:        ____/____/________
Assinatura:  ________________________________________`

/** One term for all TPMs of a request. It is signed and sent with the request, so that the vendor can answer at once. */
export function clusterTermText({ installationId, tpms }: ClusterRequest, day: string): string {
  const blank = '_'.repeat(40)
  return `TERMO DE RESPONSABILIDADE
Clones de hardlock em TPM

Cliente:     ${blank}
Instalação:  ${installationId ?? blank}
Emitido em:  ${day}

Servidores que podem assumir o serviço (contingência), e seus TPMs:
${tpms.map(({ member, serial }) => `  ${serial}  ${member}`).join('\n')}

Este termo vale para cada um desses TPMs que for liberado como clone.
${termDeclarations}


In English, for information. Term of responsibility for each of the TPMs above that becomes a clone of the customer's
hardlock. The customer uses the clones only in the installation above, which adds no licenses; keeps them as safe as the
original, and neither lends nor copies them (nor the virtual machines whose TPMs they are); tells the vendor on the same
day when a device is lost, stolen or replaced; returns or destroys them when the contract ends.
`
}
