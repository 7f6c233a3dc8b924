import { ref, shallowRef } from 'vue'
import type { SIDES } from '../code/code-form.ts'

export type Side = (typeof SIDES)[number]

/** What the page for shared code shows. */
export interface CodePart {
  key: 'shared' | 'every' | 'variables' | `groups.${string}` | `modules.${string}`
  /** It belongs to the selected scenario, not to the task. */
  isOwn: boolean
}

/** A line at which a script has failed. It is marked as long as the script has this text. */
export interface MarkedLine {
  holder: object
  field: string
  text: string
  line: number
  message: string
  /** Its editor has not taken the focus yet. */
  wantsFocus: boolean
}

export function createCodeSelection() {
  return {
    /** Which script of the selected step is shown. Null until its tab or the user has chosen. */
    codeSide: ref<Side | null>(null),
    codePart: ref<CodePart>({ key: 'shared', isOwn: false }),
    markedLine: shallowRef<MarkedLine | null>(null),
  }
}

const IN_NAMED_PART = /^code\.(groups|modules)(?:\[("(?:[^"\\]|\\.)*")\]|\.(.*?)(?:\.(?:before|after))?$)/s

/** @param path of a `CodePlace` or a problem. A name may be quoted: `code.groups["My books"].after`. */
export function codePartAt(path: string): CodePart['key'] {
  const [, list, quoted, plain] = IN_NAMED_PART.exec(path) ?? []
  if (list === 'groups' || list === 'modules') return `${list}.${plain ?? (JSON.parse(quoted!) as string)}`
  if (path.startsWith('code.variables')) return 'variables'
  return path.startsWith('code.shared') ? 'shared' : 'every'
}

/** The name of a group or module. Null for a part that is not in this list. */
export function nameInPart(key: CodePart['key'], list: 'groups' | 'modules'): string | null {
  return key.startsWith(`${list}.`) ? key.slice(list.length + 1) : null
}
