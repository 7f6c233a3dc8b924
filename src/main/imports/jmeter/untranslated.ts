import type { StepCode } from '../../../shared/task/code.ts'
import type { ImportNotes } from '../common/notes.ts'
import { scriptKindOf } from './code/element-code.ts'
import type { PlanData } from './data.ts'
import { isRequest } from './element-kinds.ts'
import type { PlanElement } from './document/plan.ts'
import type { Sampler } from './sampler.ts'
import { isScript, plainScript } from './plain/scripts.ts'
import { lines, noteUntranslated, type CodeParts } from './plan-code.ts'
import { extractorNames, isIdleListener, type Survey } from './survey.ts'

/** The scripts that a task without code leaves out. */

export function isLeftOut(element: PlanElement): boolean {
  return isScript(element) && (scriptKindOf(element) === 'listener' ? !isIdleListener(element) : !plainScript(element))
}

/** Whether a script belongs to a sampler that the task may lack. */
export function isOfLeftOut({ parent, type }: PlanElement): boolean {
  return parent !== null && parent.type.endsWith('Sampler') && !isRequest(parent) && !/Timer$|Listener$/.test(type)
}

/** Reports a script, and returns it as a comment if it has no translation. */
export function noteScript(element: PlanElement, survey: Survey, notes: ImportNotes): string {
  const written = survey.script(element)
  if (!written.ok) return noteUntranslated(element, written, notes)
  notes.skip(
    element.place,
    isOfLeftOut(element) ? 'of-left-out' : scriptKindOf(element) === 'assertion' ? 'unchecked' : 'script',
  )
  return ''
}

/** @param shown the scripts that other steps have already. These are added. */
export function commentsOf(
  { element, scope }: Sampler,
  shown: Set<PlanElement>,
  survey: Survey,
  notes: ImportNotes,
): StepCode {
  const siblings = element.parent?.children.filter(({ isEnabled }) => isEnabled) ?? []
  const samplers = (elements: PlanElement[]): PlanElement[] => elements.filter((one) => scriptKindOf(one) === 'sampler')
  const comments = (elements: readonly PlanElement[]): string => {
    const scripts = elements.filter((one) => isLeftOut(one) && !shown.has(one))
    for (const one of scripts) shown.add(one)
    return lines(...scripts.map((one) => noteScript(one, survey, notes)))
  }
  const before = comments([
    ...samplers(siblings.slice(0, siblings.indexOf(element))),
    ...scope.filter(({ type }) => /PreProcessor$|Timer$/.test(type)),
  ])
  const after = comments([...scope, ...(siblings.findLast(isRequest) === element ? samplers(siblings) : [])])
  return { ...(before !== '' && { before }), ...(after !== '' && { after }) }
}

/** Whether a script without a translation exchanges variables with the plan. Only a task with code keeps these for it. */
export function exchangesVariables(elements: readonly PlanElement[], survey: Survey): boolean {
  const scripts = elements.filter((one) => survey.isUntranslated(one) && isLeftOut(one))
  const read = [...survey.names(scripts.length > 0 ? elements : [], 'reads').named].flatMap(extractorNames)
  const { named: written } = survey.names(scripts, 'writes')
  return survey.names(scripts, 'reads').named.size > 0 || read.some((name) => written.has(name))
}

/** Reports the properties that the plan reads, and that only scripts without a translation set. */
export function noteLostProperties({ elements, survey, values, notes }: Omit<CodeParts, 'hasTimers'>): void {
  const scripts = elements.filter((one) => isLeftOut(one) && survey.isUntranslated(one))
  if (scripts.length === 0) return
  const others = elements.filter((one) => !scripts.includes(one))
  const [read, set] = [survey.names(others, 'propertyReads').named, survey.names(others, 'propertyWrites').named]
  for (const script of scripts) {
    const loadsFile = /\bprops\s*\.\s*(?:load|putAll)\b/.test(script.properties.allText())
    const named = survey.names(loadsFile ? scripts : [script], 'propertyWrites').named
    for (const name of read)
      if (!set.has(name) && !values.propertyNames().includes(name) && (loadsFile ? !named.has(name) : named.has(name)))
        notes.skip(name, 'lost-property', { script: script.place })
  }
}

const WRITES_FILE = /__StringToFile|(?:File|Print)Writer|FileOutputStream|\.write|\bFile\b.*(?:\.append|<<)/

/** Reports the data files that a script of the plan seems to write. */
export function noteWrittenFiles(elements: readonly PlanElement[], data: PlanData, notes: ImportNotes): void {
  const writers = elements.filter((one) => isScript(one) && WRITES_FILE.test(one.properties.allText()))
  for (const reader of writers.length > 0 ? elements.filter(({ type }) => type.includes('CSVDataSet')) : []) {
    const file = data.writtenPath(reader)
    const name = file.split(/[/\\]/).at(-1)!.toLowerCase()
    const writer = name && writers.find(({ properties }) => properties.allText().toLowerCase().includes(name))
    if (writer) notes.skip(`${reader.place}: ${file}`, 'written-file', { file, script: writer.place })
  }
}
