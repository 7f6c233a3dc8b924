import { problem, type Problem } from '../../errors.ts'
import { msg } from '../../messages/en/task.ts'
import { joinPath } from '../../plain-input.ts'
import { ONCE, hasVariables, parseTemplate } from '../expressions/template-text.ts'
import { EXPRESSIONS } from '../masking.ts'
import { isPasswordName, isSecretHeader } from '../secret-names.ts'
import { secretKindOf } from '../secrets/secret-fields.ts'
import { isSystemVariable, secretVariableName } from '../secrets/system-variables.ts'
import type { TaskSpec } from '../task.ts'
import { expressionWarnings } from '../values/expression-variables.ts'
import { knownNames } from '../values/template-problems.ts'
import { mainRequest } from '../steps/main-request.ts'

/** The paths of the texts in which variables are replaced. Any other field gets a warning, also one that is added later. */
const REPLACED = [
  /^(?:steps\[\d+\]\.)?request\.(?:url|headers|body|bodyFile|send|message|expect|socketio|form|multipart\[\d+\]\.(?:value|file))\b/,
  /^(?:steps\[\d+\]\.)?(?:checks|extract|thinkTime|auth(?!\.name))\b/,
  /^(?:headers|draw|code\.variables|transport\.(?:passphrase|certificates))\b|^flow.*\.(?:if|until|while|value|pause)$/,
  /^monitors\[\d+\]\.(?:url|labels|headers|auth|key|series\[\d+\]\.query)\b/,
]
/** Values from outside the task. Their braces are content, and may be secret. */
const CONTENT = /^(?:env|script|imported|scenarios|setupValues|steps\[\d+\]\.values|data\.[^.]+\.(?:content|files))\b/
/** The braces of JavaScript and of Postman. */
const CODE = /^(?:code\.(?!variables)|flow.*\.code$|steps\[\d+\]\.(?:before|after|groups|postman)\b)/
/** Names that are only shown. Imported ones often contain the variables of another tool. */
const LABEL = /^(?:name|description|steps\[\d+\]\.name|flow.*|thresholds.*)$/

/** Warns of braces that are taken as text, and of secrets that would get their value from the shell. */
export function variableWarnings(spec: TaskSpec): Problem[] {
  // In a task with steps, `request` repeats the first one. The default name repeats a URL, perhaps of another scenario.
  const fields = {
    ...spec,
    name:
      /\/\S*\{\{/.test(spec.name) || [spec.request, mainRequest(spec)].some(({ url }) => hasVariables(url))
        ? ''
        : spec.name,
    ...(spec.steps && { request: undefined }),
    // Postman replaces variables in the values of variables.
    ...(spec.steps?.some(({ postman }) => postman !== undefined) && { vars: undefined }),
  }
  return [...expressionWarnings(spec, knownNames(spec)), ...warningsIn(fields, '')]
}

/** @param isSecret whether the field holds a secret. */
function warningsIn(value: unknown, path: string, isSecret = false): Problem[] {
  if (CONTENT.test(path) || CODE.test(path)) return []
  if (typeof value === 'string' && /(?:bodyBase64|\]\.base64)$/.test(path))
    return notReplaced(variableInFile(value), path)
  if (typeof value === 'string') {
    if (!hasVariables(value)) return []
    if (path.startsWith('vars.')) return notReplaced(value.replace(ONCE, ''), path)
    return isReplaced(value, path) ? systemSecrets(value, path, isSecret) : notReplaced(value, path)
  }
  if (Array.isArray(value)) return value.flatMap((item, i) => warningsIn(item, `${path}[${i}]`, isSecret))
  return Object.entries(value ?? {}).flatMap(([name, inner]) => [
    ...notReplaced(name, path),
    ...warningsIn(inner, joinPath(path, name), isSecretPlace(value, path, name)),
  ])
}

function isSecretPlace(holder: unknown, path: string, name: string): boolean {
  const [, group] = /(?:^|\.)(auth|transport|monitor|multipart|headers|form)(?:s?\[\d+\])?$/.exec(path) ?? []
  if (group === 'auth' || group === 'transport' || group === 'monitor') return secretKindOf(group, name) !== undefined
  return group !== undefined && isSecretHeader(group === 'multipart' ? (holder as { name: string }).name : name)
}

/** The name of the field whose value begins here, in a query, a form, JSON or XML. */
const FIELD_BEFORE = /([\w.[\]-]+)\\?["']?\s*[=:>]\s*\\?["']?$/

function systemSecrets(text: string, path: string, isSecret: boolean): Problem[] {
  const names = [...text.matchAll(EXPRESSIONS)].flatMap(({ 0: expression, index }) => {
    const field = (): string => FIELD_BEFORE.exec(text.slice(Math.max(0, index - 100), index))?.[1] ?? ''
    const used: string[] = expression.match(/(?<=(?<![\w.-])env\.)\w+/g) ?? []
    return used.filter(
      (name) => isSystemVariable(name) && (isSecret || isPasswordName(name) || isSecretHeader(field())),
    )
  })
  return [...new Set(names)].map((name) =>
    problem(
      path,
      msg('warning.systemVariable', { name }),
      msg('warning.renameVariable', { name: secretVariableName(name) }),
      name,
    ),
  )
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
