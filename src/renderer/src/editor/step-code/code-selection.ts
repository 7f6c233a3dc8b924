import { ref, shallowRef } from 'vue'
import type { ScriptField, ScriptHolder } from '../code/code-form.ts'

/** What the page for shared code shows. */
export interface CodePart {
  key: 'shared' | 'every' | 'variables' | `groups.${string}`
  /** It belongs to the selected scenario, not to the task. */
  isOwn: boolean
}

/** A line at which a script has failed. It is marked as long as the script has this text. */
export interface MarkedLine {
  holder: ScriptHolder
  field: ScriptField
  text: string
  line: number
  message: string
  /** Its editor has not taken the focus yet. */
  wantsFocus: boolean
}

export function createCodeSelection() {
  return { codePart: ref<CodePart>({ key: 'shared', isOwn: false }), markedLine: shallowRef<MarkedLine | null>(null) }
}

/** @param path of a `CodePlace` or a problem. Only a problem quotes the name of a group: `code.groups["My books"]`. */
export function codePartAt(path: string): CodePart['key'] {
  const [, quoted, plain] = /^code\.groups(?:\[("(?:[^"\\]|\\.)*")\]|\.(.*?)(?:\.(?:before|after))?$)/s.exec(path) ?? []
  if ((quoted ?? plain) !== undefined) return `groups.${plain ?? (JSON.parse(quoted!) as string)}`
  if (path.startsWith('code.variables')) return 'variables'
  return path.startsWith('code.shared') ? 'shared' : 'every'
}

/** Null for a part that is no group. */
export function groupOfPart(key: CodePart['key']): string | null {
  return key.startsWith('groups.') ? key.slice('groups.'.length) : null
}
