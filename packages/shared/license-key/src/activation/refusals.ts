/** A text for people in each language; `{name}` stands for a field of the refusal. */
interface Texts {
  readonly status: number
  readonly en: string
  readonly 'pt-BR': string
}

/** Why the service refuses a request: the status over HTTP, and what a person is told. */
export const activationRefusals = {
  unknownId: {
    status: 404,
    en: 'The service does not know this installation id. Copy it from the portal: Installations.',
    'pt-BR': 'O serviço não conhece este id de instalação. Copie-o do portal: Instalações.',
  },
  codeInvalid: {
    status: 403,
    en: 'The one-time code is wrong, or was used, or is older than 7 days. Make a new one on the portal.',
    'pt-BR': 'O código de uso único está errado, já foi usado ou tem mais de 7 dias. Gere outro no portal.',
  },
  blocked: {
    status: 409,
    en: "This id belongs to cluster '{cluster}' since {since}. Make a new id on the portal.",
    'pt-BR': "Este id pertence ao cluster '{cluster}' desde {since}. Crie um novo id no portal.",
  },
  duplicate: {
    status: 409,
    en: "Two clusters use this id: '{cluster}' and '{other}', since {since}. One is a copy. Choose on the portal which one stays.",
    'pt-BR':
      "Dois clusters usam este id: '{cluster}' e '{other}', desde {since}. Um deles é uma cópia. Escolha no portal qual fica.",
  },
  eulaPending: {
    status: 403,
    en: 'The license agreement was not accepted yet. An administrator of the contract accepts it on the portal.',
    'pt-BR': 'O contrato de licença ainda não foi aceito. Um administrador do contrato o aceita no portal.',
  },
  noContract: {
    status: 403,
    en: 'The installation has no contract in force. Talk to the vendor.',
    'pt-BR': 'A instalação não tem contrato em vigor. Fale com o fornecedor.',
  },
  retired: {
    status: 403,
    en: 'This id was given up on {since}. Make a new id on the portal.',
    'pt-BR': 'Este id foi devolvido em {since}. Crie um novo id no portal.',
  },
  revoked: {
    status: 403,
    en: 'The vendor revoked the installation on {since}: {reason}. Talk to the vendor.',
    'pt-BR': 'O fornecedor revogou a instalação em {since}: {reason}. Fale com o fornecedor.',
  },
  ended: {
    status: 403,
    en: 'The contract ended on {since}. Talk to the vendor.',
    'pt-BR': 'O contrato terminou em {since}. Fale com o fornecedor.',
  },
  emergencyExceeded: {
    status: 429,
    en: 'All emergency keys of three months are used. The next one is possible on {next}. The vendor can help by telephone.',
    'pt-BR':
      'Todas as chaves de emergência de três meses foram usadas. A próxima é possível em {next}. O fornecedor pode ajudar por telefone.',
  },
} as const satisfies Readonly<Record<string, Texts>>

export type ActivationCause = keyof typeof activationRefusals
export const activationCauses = Object.keys(activationRefusals) as readonly ActivationCause[]

export interface ActivationRefusal {
  readonly cause: ActivationCause
  /** The cluster that has the id; for `duplicate` one of the two. */
  readonly cluster?: string
  readonly other?: string
  /** Day of the event. */
  readonly since?: string
  /** First day on which the request is possible again. */
  readonly next?: string
  /** The vendor's words. */
  readonly reason?: string
}

/** The text of a refusal, with its fields. */
export function refusalText(refusal: ActivationRefusal, language: 'en' | 'pt-BR'): string {
  const text: string = activationRefusals[refusal.cause][language]
  return text.replace(/\{(\w+)\}/g, (_, name: string) => refusal[name as keyof ActivationRefusal] ?? '?')
}

/**
 * The text of a cluster's refusal that only passes on one of the service; undefined for all others.
 *
 * @param clean makes the vendor's words safe to show
 */
export function vendorRefusalText(
  code: string,
  detail: Readonly<Record<string, unknown>>,
  language: 'en' | 'pt-BR',
  clean: (text: string) => string,
): string | undefined {
  const cause = activationCauses.find((each) => code === 'vendorRefused' && each === detail.refusal)
  return cause === undefined ? undefined : clean(refusalText({ ...detail, cause }, language))
}
