import type { Language } from '../../../shared/messages/message.ts'
import type { ComparisonData } from '../page/comparison-data.ts'
import { comparisonBody, stepTablesOf, titleOf } from '../page/comparison.ts'
import { reportWords } from '../page/view.ts'
import { activateStepTable } from './step-table.ts'

/** The script embedded in a comparison report. It switches the language, sorts the steps, and never sends a request. */
const data = JSON.parse(document.getElementById('data')?.textContent ?? '') as ComparisonData

document.addEventListener('click', ({ target }) => {
  const language = target instanceof HTMLElement ? (target.dataset['language'] as Language | undefined) : undefined
  const main = document.querySelector('main')
  if (language === undefined || main === null) return
  const open = [...main.querySelectorAll('.fold[open]')].map(({ id }) => id)
  main.outerHTML = comparisonBody(data, language).text
  for (const id of open) document.getElementById(id)?.setAttribute('open', '')
  activateTables(language)
  document.documentElement.lang = language
  document.title = titleOf(data.comparison, reportWords(language))
  document.querySelector<HTMLElement>(`[data-language="${language}"]`)?.focus()
})
document.documentElement.classList.add('scripted')
activateTables(data.language)

function activateTables(language: Language): void {
  for (const table of stepTablesOf(data.comparison, reportWords(language))) activateStepTable(table)
}
