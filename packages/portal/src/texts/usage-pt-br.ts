/** Usage by feature, and the optional size of the company. */
export const usagePtBr = {
  byFeature: {
    title: 'Uso por funcionalidade',
    feature: 'Funcionalidade',
    unitHours: 'Horas de uso',
    checkouts: 'Entradas',
    foot: 'O pico é o da instalação que mais usou. Pedidos que indicam só o número do produto não aparecem aqui.',
  },
  companySize: {
    consent: 'Informar o porte da empresa ao fornecedor',
    employees: 'Número de empregados',
    hint: 'Só é enviado com este consentimento. Se você retirar o consentimento, o número é apagado.',
    noNumber: 'Digite um número inteiro maior que zero.',
  },
}
