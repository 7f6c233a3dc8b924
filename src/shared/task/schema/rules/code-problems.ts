import { problem, type Problem } from '../../../errors.ts'
import { msg } from '../../../messages/en/code.ts'
import { didYouMean, nearest, show } from '../../../suggest.ts'
import { variableTextsIn } from '../../code-parts.ts'
import { codePlaces, hasStepCode } from '../../code.ts'
import { drawTemplates } from '../../draw.ts'
import { parseTemplate, variablesIn } from '../../expressions/template-text.ts'
import { EXPRESSIONS } from '../../masking.ts'
import { protocolOf } from '../../protocol.ts'
import type { TaskSpec } from '../../task.ts'
import { hasWord, namesSetBy, settableBy, usedByCode } from '../../code/code-mentions.ts'
import { codeValues, stepValueUses, textsWithVariables } from '../../steps/code-values.ts'
import { knownNames, templatesOf } from '../../values/template-problems.ts'
import { keepsUsers } from '../../users/user-rows.ts'
import { taskAndScenarios } from '../../parts.ts'

/** Reports what does not fit together in a task with code. The JavaScript itself is parsed when a run is prepared. */

/** @param spec canonical, without scenarios. */
export function codeProblems(spec: TaskSpec): Problem[] {
  const { code, steps } = spec
  // A scenario with a single request can inherit functions that only the others call.
  if (steps === undefined && (code?.before ?? code?.after) !== undefined) return [needsSteps()]
  return [...groupProblems(spec), ...postmanProblems(spec), ...valuesNeverSet(spec)]
}

/** Reports code that no step would execute. */
export function idleCodeProblems(task: TaskSpec): Problem[] {
  const isIdle = ({ code }: Pick<TaskSpec, 'code'>): boolean =>
    code !== undefined && (code.before ?? code.after) === undefined
  const hasSteps = taskAndScenarios(task).some(({ steps }) => steps !== undefined)
  return !hasSteps && taskAndScenarios(task).some(isIdle) ? [needsSteps()] : []
}

function needsSteps(): Problem {
  return problem('code', msg('code.needsSteps'), msg('code.addSteps'))
}

function groupProblems({ code, steps = [] }: TaskSpec): Problem[] {
  const known = Object.keys(code?.groups ?? {})
  return steps.flatMap(({ groups = [] }, i) =>
    groups
      .filter((name) => !known.includes(name))
      .map((name) =>
        problem(
          `steps[${i}].groups`,
          msg('code.groupUnknown', { name: show(name) }),
          known.length === 0 ? msg('code.addGroup') : didYouMean(name, known),
        ),
      ),
  )
}

const OF_POSTMAN = /^\{\{\s*pm\s+["']?(.*?)["']?\s*\}\}$/s
const IN_EXPRESSION = /\(\s*pm\s/
const FILLED_BY_POSTMAN = /^steps\[\d+\]\.(?:auth|request\.(?:url|headers|body|form|multipart))\b/

function postmanProblems(spec: TaskSpec): Problem[] {
  const { steps = [], draw, auth } = spec
  const texts = [
    // The headers for all steps are in the requests too.
    ...textsWithVariables({ ...spec, headers: undefined }),
    ...(steps.length === 0 ? templatesOf(spec.request) : []),
    ...Object.entries(drawTemplates(draw)).map(([name, text]) => ({ path: `draw.${name}`, text })),
  ]
  const isFilled = (path: string): boolean => {
    if (!path.startsWith('auth.'))
      return FILLED_BY_POSTMAN.test(path) && steps[Number(/\d+/.exec(path))]?.postman !== undefined
    const senders = steps.filter((step) => step.auth === undefined)
    return steps.length > 0 && auth?.type !== 'oauth2' && senders.every(({ postman }) => postman !== undefined)
  }
  const ofTexts = texts.flatMap(({ path, text }) =>
    (text.match(EXPRESSIONS) ?? []).flatMap((variable) => {
      if (IN_EXPRESSION.test(variable.replace(/'[^']*'|"[^"]*"/g, '')))
        return problem(path, msg('code.postmanNested'), msg('code.useStepValue', { variable: '(step.NAME)' }))
      const name = OF_POSTMAN.exec(variable)?.[1]
      if (name === undefined || isFilled(path)) return []
      const hint = msg('code.useStepValue', { variable: `{{step.${name}}}` })
      return problem(path, msg('code.postmanOnly', { variable }), hint)
    }),
  )
  const ofSockets = steps.flatMap(({ postman, request }, i) =>
    postman !== undefined && protocolOf(request.url) !== 'http'
      ? problem(`steps[${i}].postman`, msg('code.postmanHttp'), msg('code.removePostman'))
      : [],
  )
  return [...ofTexts, ...ofSockets]
}

function valuesNeverSet(spec: TaskSpec): Problem[] {
  const ofCode = codeValues(spec)
  if (ofCode.length === 0) return []
  const maySet = settableBy(spec)
  const { vars, env, data = {}, code: { variables = {} } = {} } = spec
  const initial = [vars, env, ...Object.values(variables)].flatMap((scope) => Object.keys(scope ?? {}))
  initial.push(...Object.values(data).flatMap(({ columns = [] }) => columns))
  const known = [...namesSetBy(spec), ...spec.steps!.flatMap(({ extract = {} }) => Object.keys(extract))]
  return stepValueUses({ ...spec, headers: undefined })
    .filter(({ name }) => ofCode.includes(name) && !maySet(name) && !initial.includes(name))
    .map(({ name, path }) => {
      const near = nearest(name, known)
      const hint = near === null ? msg('code.setIt', { name }) : msg('hint.didYouMeanValue', { value: `step.${near}` })
      return problem(path, msg('code.neverSet', { name }), hint)
    })
}

/** The variables get their values before any step, and only those of `data` again in each iteration. */
export function codeVariableProblems(spec: TaskSpec): Problem[] {
  const known = { ...knownNames(spec), hasAnyStep: true }
  return variableTextsIn(spec).flatMap(({ path, scope, text }) => {
    // A text that is no template stays as it is, because Postman's own {{name}} is resolved when it is used.
    if (!parseTemplate(text).ok && !/\{\{[^}]*\b(?:vars|env|draw)\./.test(text)) return []
    const parsed = parseTemplate(text, known)
    if (!parsed.ok) return problem(path, parsed.message, parsed.hint)
    const kinds = scope === 'data' ? ['vars', 'env', 'pm', 'data'] : ['vars', 'env', 'pm']
    return variablesIn(parsed.parts).every(({ kind }) => kinds.includes(kind))
      ? []
      : problem(path, msg('code.variableVaries'), msg('code.setInScript'))
  })
}

/** At a rate without a pool, each iteration is a new user. So what code does once per user, it does every time. */
export function newUserWarnings(spec: TaskSpec): Problem[] {
  if (!hasStepCode(spec) || keepsUsers(spec.load)) return []
  const steps = spec.steps ?? []
  const found = codePlaces(spec).find(({ path, text }) => {
    const script = { code: { shared: text } }
    if (path === 'code.shared') return hasWord(script, 'sendRequest', 'generateKey', 'generateKeyPairSync')
    const step = steps[Number(/^steps\[(\d+)\]/.exec(path)?.[1])]
    const mayCache = hasWord(script, 'sendRequest') && hasWord(script, 'if') && usedByCode(script, 'sets').length > 0
    return step?.once === undefined && mayCache
  })
  return found === undefined ? [] : [problem(found.path, msg('code.newUsers'), msg('code.addPool'))]
}
