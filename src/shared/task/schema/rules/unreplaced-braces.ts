import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/task.ts'
import { joinPath } from '../../../plain-input.ts'
import { ONCE, hasVariables, parseTemplate, type KnownNames } from '../../expressions/template-text.ts'
import { EXPRESSIONS } from '../../masking.ts'
import { isPasswordName, isSecretHeader } from '../../secret-names.ts'
import { secretKindOf } from '../../secrets/secret-fields.ts'
import { secretVariableName } from '../../secrets/system-variables.ts'
import { mainRequest } from '../../steps/main-request.ts'
import type { TaskSpec } from '../../task.ts'
import { extractedNames } from '../../values/expression-variables.ts'
import { knownNames } from '../../values/template-problems.ts'

/** Goes through all texts of a task, to find the variables that would not get the value that their author means. */

/** The paths of the texts in which variables are replaced. Any other field refuses them, also one that is added later. */
const REPLACED = [
  /^(?:steps\[\d+\]\.)?request\.(?:url|headers|body|bodyFile|(?:heartbeat\.(?:reply\.)?)?send(?:Hex|Base64)?|message|expect|socketio|form|multipart\[\d+\]\.(?:name|value|file|filename))\b/,
  /^(?:steps\[\d+\]\.)?(?:checks|extract|thinkTime|auth(?!\.name))\b/,
  /^(?:headers|draw|code\.variables|transport\.(?:passphrase|certificates|userCertificate))\b|^flow.*\.(?:if|until|while|value|pause)$/,
  /^monitors\[\d+\]\.(?:url|labels|headers|auth|key|series\[\d+\]\.query)\b/,
]
/** Values from outside the task. Their braces are content, and may be secret. */
const CONTENT =
  /^(?:env|script|imported|scenarios|setupValues|steps\[\d+\]\.values|data)\b|^(?:steps\[\d+\]\.)?request\.(?:multipart\[\d+\]\.)?upload\b/
/** The braces of JavaScript and of Postman. */
const CODE = /^(?:code\.(?!variables)|flow.*\.code$|steps\[\d+\]\.(?:before|after|groups|postman)\b)/
/** Names that are only shown. */
const LABEL = /^(?:name|steps\[\d+\]\.name|flow.*\.transaction)$/
/** These repeat labels. */
const REFERENCE = /^(?:flow|thresholds|tolerances|relogin|steps\[\d+\]\.with)\b/
/** The inside of literal braces, such as `{{'{{'}}`. */
export const QUOTED: RegExp = /^\s*(?:'[^']*'|"[^"]*")\s*$/

interface Braced {
  path: string
  text: string
  /** The field holds a secret. */
  isSecret: boolean
}

/** Postman replaces the variables in the values of variables, so there `vars` keep their braces. */
export function keepsBracesInVars({ steps = [], scenarios = {} }: Pick<TaskSpec, 'steps' | 'scenarios'>): boolean {
  return [steps, ...Object.values(scenarios).map((one) => one.steps ?? [])]
    .flat()
    .some(({ postman }) => postman !== undefined)
}

/**
 * Reports variables in the fields that cannot have any.
 * @param spec a task without scenarios, or one of those of `task`.
 */
export function unreplacedProblems(spec: TaskSpec, task: TaskSpec): Problem[] {
  return bracedTexts(spec).flatMap(({ path, text }) => {
    if (REPLACED.some((pattern) => pattern.test(path))) return []
    if (path.startsWith('vars.')) return keepsBracesInVars(task) ? [] : problemsInVar(path, text)
    if (!LABEL.test(path)) return REFERENCE.test(path) ? [] : refused(path, text.match(EXPRESSIONS)?.[0])
    // The names of an import are those of its file.
    if (task.imported !== undefined) return []
    const names = { ...knownNames(spec), env: null, step: extractedNames(spec) }
    return path === 'name' && hasUrlAsName(spec) ? [] : refused(path, variableInLabel(text, names))
  })
}

/** The default name repeats a URL, perhaps of another scenario. */
export function hasUrlAsName(spec: TaskSpec): boolean {
  return [spec.request, mainRequest(spec)].some(
    ({ url }) => hasVariables(url) && url.includes(spec.name.split('/')[0]!),
  )
}

function refused(path: string, braces: string | undefined, hint = msg('variable.writeValue')): Problem[] {
  if (braces === undefined) return []
  // Other braces are not quoted, because they may be a part of a password.
  return [problem(path, msg('variable.notHere', { variable: parseTemplate(braces).ok ? braces : '{{…}}' }), hint)]
}

function problemsInVar(path: string, text: string): Problem[] {
  const found = [...text.matchAll(EXPRESSIONS)].find(
    ([braces, inner]) => braces.search(ONCE) !== 0 && !QUOTED.test(inner!),
  )
  return refused(path, found?.[0], msg('variable.inVars'))
}

/** A name may show the pattern of a path. Imported ones contain the variables of other tools, such as `{{date}}`. */
function variableInLabel(label: string, names: KnownNames): string | undefined {
  const braces = label.replace(/\S*\/\S*/g, '').match(EXPRESSIONS)
  return braces?.find(
    (written) => !/^\{\{\s*(?:uuid|date|now)\s*\}\}$/.test(written) && parseTemplate(written, names).ok,
  )
}

/** A task refuses one of its own variables in a name, such as `{{seq}}`, so that loses a pair of braces. */
export function withoutVariables(
  name: string,
  known: KnownNames = { vars: [], env: null, data: {}, hasAnyStep: true },
): string {
  const braces = variableInLabel(name, known)
  return braces === undefined
    ? name
    : withoutVariables(
        name.replaceAll(braces, () => braces.slice(1, -1)),
        known,
      )
}

/** The texts and the names of fields that have braces. */
function bracedTexts(spec: { steps?: unknown; request?: unknown }): Braced[] {
  const found: Braced[] = []
  const visit = (value: unknown, path: string, isSecret: () => boolean): void => {
    if (typeof value === 'string' ? !hasVariables(value) : typeof value !== 'object') return
    if (CONTENT.test(path) || CODE.test(path)) return
    if (typeof value === 'string') found.push({ path, text: value, isSecret: isSecret() })
    else if (Array.isArray(value)) value.forEach((item, i) => visit(item, `${path}[${i}]`, isSecret))
    else
      for (const [name, inner] of Object.entries(value ?? {})) {
        if (hasVariables(name)) found.push({ path, text: name, isSecret: false })
        visit(inner, joinPath(path, name), () => isSecretPlace(value, path, name))
      }
  }
  // In a task with steps, `request` repeats the first one.
  visit({ ...spec, ...(spec.steps !== undefined && { request: undefined }) }, '', () => false)
  return found
}

function isSecretPlace(holder: unknown, path: string, name: string): boolean {
  const [, group] = /(?:^|\.)(auth|transport|monitor|multipart|headers|form)(?:s?\[\d+\])?$/.exec(path) ?? []
  if (group === 'auth' || group === 'transport' || group === 'monitor') return secretKindOf(group, name) !== undefined
  return group !== undefined && isSecretHeader(group === 'multipart' ? (holder as { name: string }).name : name)
}

/** The name of the field whose value begins here, in a query, a form, JSON or XML. */
const FIELD_BEFORE = /([\w.[\]-]+)\\?["']?\s*[=:>]\s*\\?["']?$/

/** The secrets that would get a value of the shell. @param ofShell the names in `env` that have one, such as `PWD`. */
export function systemSecrets(spec: TaskSpec, ofShell: readonly string[]): Problem[] {
  if (ofShell.length === 0) return []
  const ofScenarios = Object.entries(spec.scenarios ?? {}).flatMap(([name, scenario]) =>
    bracedTexts(scenario).map((one) => ({ ...one, path: `${joinPath('scenarios', name)}.${one.path}` })),
  )
  const own = bracedTexts(spec.scenarios === undefined ? spec : { ...spec, request: undefined })
  return [...own, ...ofScenarios].flatMap(({ path, text, isSecret }) => {
    const names = [...text.matchAll(EXPRESSIONS)].flatMap(({ 0: expression, index }) => {
      const field = (): string => FIELD_BEFORE.exec(text.slice(Math.max(0, index - 100), index))?.[1] ?? ''
      const used: string[] = expression.match(/(?<=(?<![\w.-])env\.)\w+/g) ?? []
      return used.filter(
        (name) => ofShell.includes(name) && (isSecret || isPasswordName(name) || isSecretHeader(field())),
      )
    })
    return [...new Set(names)].map((name) =>
      problem(
        path,
        msg('warning.systemVariable', { name }),
        msg('warning.renameVariable', { name: secretVariableName(name) }),
      ),
    )
  })
}
