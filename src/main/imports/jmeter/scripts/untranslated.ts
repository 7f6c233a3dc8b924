import type { PlanNotes } from '../document/plan-notes.ts'
import type { PlanData } from '../variables/data.ts'
import { isScript } from '../document/element-kinds.ts'
import type { PlanElement } from '../document/plan.ts'

import type { PlanValues } from '../variables/values.ts'
import { isIdleListener, extractorNames, type Survey } from './survey.ts'
import { scriptNamesOf } from './script-names.ts'
import type { Gap } from '../../../../shared/task/import-record.ts'

/** What follows from the scripts that are not executed. */

interface PlanParts {
  elements: readonly PlanElement[]
  survey: Survey
  values: PlanValues
  notes: PlanNotes
}

const CHANGES_VERDICT = /^set(?:Successful|Response|Stop|Failure|Ignore)|^(?:stop|exit|askThreadsToStop)/
const CHANGES_REQUESTS = /\bsampler\b|[cC]urrentSampler|(?:Header|Cookie)Manager|Next(?:Thread)?Loop|LogicalAction/
const OF_FILES = /File|Path|Writer|Reader|Stream|CSV/i

/** Undefined if leaving out a script changes neither the verdict nor what is sent, as with one that writes a report. */
export function gapOfScript(script: PlanElement, elements: readonly PlanElement[], survey: Survey): Gap | undefined {
  const written = survey.script(script)
  if (written.ok || script.type.endsWith('Timer')) return undefined
  if (script.type.endsWith('Assertion') || survey.calls(script, CHANGES_VERDICT)) return 'verdict'
  const others = elements.filter((one) => one !== script && !survey.isUntranslated(one))
  const names = scriptNamesOf(script, written.original)
  const [variables, properties] = [survey.names(others, 'reads'), survey.names(others, 'propertyReads')]
  const read = new Set([...variables.named].flatMap(extractorNames))
  const setsWhatIsRead = names.some(
    ({ mayWrite, writes, writesAny, isGuessed, propertyWrites, computedProperties }) =>
      mayWrite &&
      (writes.some((name) => variables.isOpen || read.has(name)) ||
        (writesAny && !isGuessed) ||
        propertyWrites.some((name) => properties.isOpen || properties.named.has(name)) ||
        computedProperties.some((start) => [...properties.named].some((name) => name.startsWith(start)))),
  )
  // A sampler may send requests of its own.
  const maySend = script.type.endsWith('Sampler') && !OF_FILES.test(written.unknown)
  return written.line === 0 || setsWhatIsRead || maySend || CHANGES_REQUESTS.test(written.original)
    ? 'write'
    : undefined
}

/** Reports the properties that the plan reads, and that only scripts without a translation set. */
export function noteLostProperties({ elements, survey, values, notes }: PlanParts): void {
  const scripts = elements.filter((one) => survey.isUntranslated(one) && !isIdleListener(one))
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
export function noteWrittenFiles(elements: readonly PlanElement[], data: PlanData, notes: PlanNotes): void {
  const writers = elements.filter((one) => isScript(one) && WRITES_FILE.test(one.properties.allText()))
  for (const reader of writers.length > 0 ? elements.filter(({ type }) => type.includes('CSVDataSet')) : []) {
    const file = data.writtenPath(reader)
    const name = file.split(/[/\\]/).at(-1)!.toLowerCase()
    const writer = name && writers.find(({ properties }) => properties.allText().toLowerCase().includes(name))
    if (writer) notes.skip(`${reader.place}: ${file}`, 'written-file', { file, script: writer.place })
  }
}
