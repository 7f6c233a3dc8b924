/** The script embedded in the report of a capacity search. It switches the language, and never sends a request. */
const pages = JSON.parse(document.getElementById('data')?.textContent ?? '') as Pages

/** By language. */
type Pages = Record<string, { title: string; body: string }>

document.addEventListener('click', ({ target }) => {
  const language = (target instanceof HTMLElement && target.dataset['language']) || ''
  const [page, main] = [pages[language], document.querySelector('main')]
  if (page === undefined || main === null) return
  main.outerHTML = page.body
  document.documentElement.lang = language
  document.title = page.title
  document.querySelector<HTMLElement>(`[data-language="${language}"]`)?.focus()
})
document.documentElement.classList.add('scripted')
