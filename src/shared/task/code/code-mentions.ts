import { joinPath } from '../../plain-input.ts'
import { CODE_ADAPTERS } from '../code-modules.ts'
import { scriptsIn, textOfCode, variableTextsIn } from '../code-parts.ts'
import { hasStepCode, type WithCode } from '../code.ts'
import { ANY, MAYBE, namesInBraces, OPAQUE, type Uses } from './code-uses.ts'
import { parsedCode } from './parsed-code.ts'
import { taskAndScenarios } from '../parts.ts'

/** What the code of a whole task may use. The answers err towards "yes": code that computes a name may use any. */

/**
 * A task, or some of its steps. With `onlyReached`, its `code` counts only as far as these steps may execute it: their
 * groups, and what they name of the shared code, also through other functions.
 */
export type Scripted = WithCode & { onlyReached?: true }

interface Mentions {
  /** The names by which it may read a variable. */
  names: ReadonlySet<string>
  /** Whether it may read any other name from the environment. */
  readsAnyVariable: boolean
  /** @param name as `id` or as `users.id`. */
  readsColumn: (name: string) => boolean
  /** It may read more than its syntax shows. */
  isOpaque: boolean
}

/** What the scripts, the imported requests and the variables of a task and its scenarios may read. */
export function mentionsOf(task: Scripted): Mentions {
  const uses = usesIn(task)
  const imported = taskAndScenarios(task)
    .flatMap(({ steps = [] }) => steps.filter(({ postman }) => postman !== undefined))
    .map(({ before: _, after: __, ...step }) => JSON.stringify(step).replaceAll('\\"', "'"))
  // The value of one variable can name another.
  const values = variableTextsIn(task).map(({ text }) => text.replaceAll(`{{'{{'}}`, '{{'))
  const isFilled = imported.length > 0 || has(uses, 'words', 'replaceIn(…)')
  const inBraces = [...[...imported, ...values].flatMap(namesInBraces), ...(isFilled ? all(uses, 'braces') : [])]
  const columns = new Set([...inBraces, ...all(uses, 'columns')])
  const [readsAnyVariable, isOpaque] = [has(uses, 'variables', ANY), has(uses, 'words', OPAQUE)]
  const passesAnyText = readsAnyVariable || isOpaque || adaptersIn(uses).length > 0
  return {
    names: new Set([
      ...columns,
      ...all(uses, 'variables'),
      ...all(uses, 'names'),
      ...(passesAnyText ? all(uses, 'texts') : []),
    ]),
    readsAnyVariable,
    readsColumn: (name) => columns.has(name) || columns.has(ANY),
    isOpaque: isOpaque || columns.has(MAYBE),
  }
}

/** Returns a test of whether code may give a value to `{{step.NAME}}`. */
export function settableBy(workload: Scripted): (name: string) => boolean {
  const uses = usesIn(workload)
  if (has(uses, 'sets', ANY) || has(uses, 'words', OPAQUE) || adaptersIn(uses).length > 0) return () => true
  return (name) => has(uses, 'sets', name)
}

/** The names in calls such as `pm.environment.set('token', …)`. */
export function namesSetBy(workload: Scripted): string[] {
  return all(usesIn(workload), 'sets').filter((name) => name !== ANY)
}

/** Whether a script has one of these words, see {@link Uses.words}. */
export function hasWord(task: Scripted, ...words: string[]): boolean {
  const uses = usesIn(task)
  return words.some((word) => has(uses, 'words', word))
}

/** Those of `CODE_ADAPTERS` that the scripts require. */
export function adaptersOf(task: Scripted): string[] {
  return adaptersIn(usesIn(task))
}

/** One kind of use of all scripts. */
export function usedByCode(task: Scripted, kind: keyof Uses): string[] {
  return all(usesIn(task), kind)
}

function usesIn(task: Scripted): Uses[] {
  if (!hasStepCode(task)) return []
  const scripts = scriptsIn(task).map(({ path, code }) => ({ path, ...parsedCode(textOfCode(code)) }))
  if (task.onlyReached !== true) return scripts.map(({ uses }) => uses)
  const isUnused = (path: string): boolean =>
    path.startsWith('code.groups') &&
    !(task.steps ?? []).some(({ groups = [] }) => groups.some((one) => path.startsWith(joinPath('code.groups', one))))
  const shared = scripts.find(({ path, parts }) => path === 'code.shared' && parts.length > 0)
  const reached = scripts.filter((one) => one !== shared && !isUnused(one.path)).map(({ uses }) => uses)
  const left = new Set(shared?.parts)
  for (const { words } of reached)
    for (const part of left)
      if (part.names.some((name) => words.has(name)) && left.delete(part)) reached.push(part.uses)
  return reached
}

function adaptersIn(uses: readonly Uses[]): string[] {
  return CODE_ADAPTERS.filter((name) => uses.some(({ words, names }) => words.has('require') && names.has(name)))
}

function has(uses: readonly Uses[], kind: keyof Uses, name: string): boolean {
  return uses.some((one) => one[kind].has(name))
}

function all(uses: readonly Uses[], kind: keyof Uses): string[] {
  return [...new Set(uses.flatMap((one) => [...one[kind]]))]
}
