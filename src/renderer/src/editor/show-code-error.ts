import type { CodeError } from '../labels/code-error.ts'
import { scriptText, type ScriptField, type ScriptHolder } from './code/code-form.ts'
import type { Draft } from './draft.ts'
import { ownerOf } from './step-code/code-edits.ts'
import { codePartAt, groupOfPart } from './step-code/code-selection.ts'
import { stepName } from './steps/flow-form.ts'

type Shown = Pick<Draft, 'form' | 'place' | 'scenario' | 'workload' | 'selected' | 'page' | 'tab' | 'selectScenario'> &
  Pick<Draft, 'codePart' | 'markedLine'>

/** Opens the script of an error, and marks its line. Returns false if the task no longer has that script. */
export function showCodeError(draft: Shown, error: CodeError): boolean {
  const place = draft.form.scenarios.findIndex(({ name }) => name.trim() === error.scenario)
  if (place >= 0 && place !== draft.place) draft.selectScenario(place)
  const field = /\.(shared|before|after)$/.exec(error.path)?.[1] as ScriptField | undefined
  if (field === undefined) return false
  const holder = error.path.startsWith('steps') ? openStep(draft, error.step) : openPart(draft, error.path, field)
  if (holder?.[field] === undefined) return false
  const { line, message } = error
  draft.markedLine = { holder, field, text: scriptText(holder[field]), line, message, wantsFocus: true }
  return true
}

function openStep(draft: Shown, name: string | undefined): ScriptHolder | undefined {
  const { steps } = draft.workload
  const index = steps.findIndex((_, i) => stepName(steps, i) === name)
  if (index >= 0) Object.assign(draft, { selected: index, page: 'request', tab: 'code' })
  return steps[index]
}

function openPart(draft: Shown, path: string, field: ScriptField): ScriptHolder | undefined {
  const key = codePartAt(path)
  const group = groupOfPart(key)
  const owner = ownerOf(draft.form, draft.scenario, group === null ? field : 'groups')
  Object.assign(draft, { page: 'sharedCode', codePart: { key, isOwn: owner !== draft.form } })
  return group === null ? owner.code : owner.code.groups?.[group]
}
