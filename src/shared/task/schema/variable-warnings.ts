import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/task.ts'
import { joinPath } from '../../plain-input.ts'
import { hasVariables, parseTemplate } from '../expressions/template-text.ts'
import { EXPRESSIONS } from '../masking.ts'
import type { TaskSpec } from '../task.ts'
import { expressionWarnings } from '../workload/expression-variables.ts'
import { knownNames } from '../workload/template-problems.ts'

/** The paths of the texts in which variables are replaced. Any other field gets a warning, also one that is added later. */
const REPLACED = [
  /^(?:steps\[\d+\]\.)?request\.(?:url|headers|body|send|message|expect|socketio|form|multipart\[\d+\]\.value)\b/,
  /^(?:steps\[\d+\]\.)?(?:checks|extract|auth(?!\.name))\b/,
  /^(?:draw|transport\.passphrase)\b|^flow.*\.(?:if|until|while)$/,
  /^monitors\[\d+\]\.(?:url|labels|headers|auth|key|series\[\d+\]\.query)\b/,
]
/** Values from outside the task. Their braces are content, and may be secret. */
const CONTENT = /^(?:env|script|scenarios|setupValues|steps\[\d+\]\.values|data\.[^.]+\.content)\b/
/** Names that are only shown. Imported ones often contain the variables of another tool. */
const LABEL = /^(?:name|description|steps\[\d+\]\.name|flow.*|thresholds.*)$/

/** Warns of braces that are taken as text. */
export function variableWarnings(spec: TaskSpec): Problem[] {
  // In a task with steps, `request` repeats the first one. The default name repeats the URL.
  const fields = {
    ...spec,
    name: hasVariables(spec.request.url) ? '' : spec.name,
    ...(spec.steps && { request: undefined }),
  }
  return [...expressionWarnings(spec, knownNames(spec)), ...warningsIn(fields, '')]
}

function warningsIn(value: unknown, path: string): Problem[] {
  if (CONTENT.test(path)) return []
  if (typeof value === 'string' && /(?:bodyBase64|\]\.base64)$/.test(path))
    return notReplaced(variableInFile(value), path)
  if (typeof value === 'string') return hasVariables(value) && !isReplaced(value, path) ? notReplaced(value, path) : []
  if (Array.isArray(value)) return value.flatMap((item, i) => warningsIn(item, `${path}[${i}]`))
  return Object.entries(value ?? {}).flatMap(([name, inner]) => [
    ...notReplaced(name, path),
    ...warningsIn(inner, joinPath(path, name)),
  ])
}

/** The first variable near the start of a file that is sent as bytes; empty if there is none. Other braces may be chance. */
function variableInFile(base64: string): string {
  const start = atob(/^(?:[A-Za-z\d+/]{4}){0,16384}(?:[A-Za-z\d+/]{2,3})?/.exec(base64)![0])
  return start.match(/\{\{[\w .-]{3,100}\}\}/g)?.find((written) => parseTemplate(written).ok) ?? ''
}

function isReplaced(text: string, path: string): boolean {
  return path.endsWith('].filename') ? parseTemplate(text).ok : REPLACED.some((pattern) => pattern.test(path))
}

function notReplaced(text: string, path: string): Problem[] {
  const braces: string[] = text.match(EXPRESSIONS) ?? []
  const variable = braces.find((written) => parseTemplate(written).ok)
  if (braces.length === 0 || (variable === undefined && LABEL.test(path))) return []
  const hint = path.startsWith('vars.') ? msg('warning.useDraw') : msg('warning.writeValue')
  // Other braces are not quoted, because they may be a part of a password.
  return [problem(path, msg('warning.notReplaced', { variable: variable ?? '{{…}}' }), hint)]
}
