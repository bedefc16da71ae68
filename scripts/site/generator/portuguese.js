// The texts of the default theme, in Portuguese.

export const portuguese = {
  nav: [{ text: 'Encontre a sua tarefa', link: '/pt-BR/README' }],
  outline: { level: [2, 3], label: 'Nesta página' },
  docFooter: { prev: 'Página anterior', next: 'Próxima página' },
  returnToTopLabel: 'Voltar ao início',
  skipToContentLabel: 'Ir para o conteúdo',
  darkModeSwitchLabel: 'Aparência',
  darkModeSwitchTitle: 'Usar o tema escuro',
  lightModeSwitchTitle: 'Usar o tema claro',
  notFound: {
    title: 'Página não encontrada',
    quote: 'Use a busca ou volte à página inicial.',
    linkText: 'Página inicial',
    linkLabel: 'Ir para a página inicial',
  },
}

export const portugueseSearch = {
  button: { buttonText: 'Buscar', buttonAriaLabel: 'Buscar' },
  modal: {
    displayDetails: 'Mostrar trechos',
    resetButtonTitle: 'Limpar a busca',
    backButtonTitle: 'Fechar a busca',
    noResultsText: 'Nenhum resultado para',
    footer: {
      selectText: 'abrir',
      navigateText: 'navegar',
      navigateUpKeyAriaLabel: 'seta para cima',
      navigateDownKeyAriaLabel: 'seta para baixo',
      closeText: 'fechar',
    },
  },
}
