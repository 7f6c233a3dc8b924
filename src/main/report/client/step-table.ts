import { nextSort, sortLines, stepCsv, type StepColumn } from '../../../shared/compare/step-table.ts'
import { stepCard, type StepChoice, type StepTable } from '../page/step-table.ts'

/** By the id of the table. Kept when the language changes. */
const choices = new Map<string, StepChoice>()

/** Draws a table of steps again, with the buttons that sort it, copy it, open a transaction and chart a line. */
export function activateStepTable(table: StepTable): void {
  const choice = choices.get(table.id) ?? { sort: null, charted: null, toggled: new Map<string, boolean>() }
  choices.set(table.id, choice)
  const card = cardOf(table)
  if (card === null) return
  const { scrollLeft = 0, scrollTop = 0 } = card.querySelector('.scroll') ?? {}
  card.outerHTML = stepCard(table, choice)?.text ?? ''
  cardOf(table)?.querySelector('.scroll')?.scrollTo(scrollLeft, scrollTop)
  cardOf(table)?.addEventListener('click', ({ target }) => {
    if (target instanceof HTMLButtonElement) press(target, table, choice)
  })
}

function press(button: HTMLButtonElement, table: StepTable, choice: StepChoice): void {
  const { name, value } = button
  if (name === 'csv') return void copy(stepCsv(sortLines(table.lines, choice.sort)), button, table)
  if (name === 'sort') choice.sort = nextSort(choice.sort, value as StepColumn)
  else if (name === 'fold') choice.toggled.set(value, button.ariaExpanded !== 'true')
  else choice.charted = choice.charted === value ? null : value
  activateStepTable(table)
  const buttons = [...(cardOf(table)?.querySelectorAll('button') ?? [])]
  buttons.find((one) => one.name === name && one.value === value)?.focus()
}

/** Where the browser allows no access to the clipboard, the text is shown and selected for the reader to copy. */
async function copy(text: string, button: HTMLElement, table: StepTable): Promise<void> {
  try {
    await navigator.clipboard.writeText(text)
    button.textContent = table.words('report.copied')
  } catch {
    const shown = cardOf(table)?.querySelector('pre') ?? document.createElement('pre')
    shown.textContent = text
    button.parentElement?.after(shown)
    getSelection()?.selectAllChildren(shown)
  }
}

function cardOf({ id }: StepTable): Element | null {
  return document.querySelector(`[data-steps="${id}"]`)
}
