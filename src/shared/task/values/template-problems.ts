import { CERTIFICATE_SECRETS } from '../request/host-certificates.ts'
import { msg } from '../../messages/en/task.ts'
import { problem } from '../../errors.ts'
import { drawTemplates } from '../draw.ts'
import { extractedBefore, extractedIn } from './extracted-before.ts'
import { authTexts } from '../request/auth-texts.ts'
import { parseExtraction } from '../expressions/extraction.ts'
import { actionsIn } from '../steps/flow-problems.ts'
import { variableTextsIn, withInheritedCode } from '../code-parts.ts'
import { hasStepCode } from '../code.ts'
import { mentionsOf, namesSetBy, type Scripted } from '../code/code-mentions.ts'
import { codeValues, providedValues } from '../steps/code-values.ts'
import { isSame, joinPath } from '../../plain-input.ts'
import { DRAWN, hasVariables, parseTemplate, variablesOf, variablesIn } from '../expressions/template-text.ts'
import type { Problem } from '../../errors.ts'
import type { DataSpec, RequestSpec, StepSpec, TaskSpec } from '../task.ts'
import type { KnownNames, Variable } from '../expressions/template-text.ts'
import { msg as expressionMsg } from '../../messages/en/expressions.ts'
import { protocolOf } from '../protocol.ts'
import { expressionProblems, expressionVariables, extractedNames } from './expression-variables.ts'
import { isField } from '../expressions/field-names.ts'
import { typeNameOf } from '../expressions/value-types.ts'
import { heartbeatTexts, SENT } from '../heartbeat.ts'
import { socketIoTexts } from '../socket-io.ts'
import { certificateTexts } from '../data/certificate-rows.ts'
import { rowPathsOf } from '../data/uploads.ts'
import { blocksIn, countersIn, listName } from '../steps/flow.ts'
import { loopData } from '../steps/loop-rows.ts'
import { msg as flowMsg } from '../../messages/en/flow.ts'
import { taskAndScenarios } from '../parts.ts'

/** The texts of a request that may contain variables, each with its path. */
export function templatesOf(request: RequestSpec): { path: string; text: string }[] {
  const headers = Object.entries(request.headers).flatMap(([name, value]) =>
    [value].flat().map((text) => ({ path: joinPath('request.headers', name), text })),
  )
  const contents = (['body', ...SENT, 'message'] as const).flatMap((name) =>
    request[name] === undefined ? [] : [{ path: `request.${name}`, text: request[name] }],
  )
  const events = socketIoTexts(request.socketio).map(([name, text]) => ({ path: `request.socketio.${name}`, text }))
  const beats = heartbeatTexts(request.heartbeat).map(([name, text]) => ({ path: `request.heartbeat.${name}`, text }))
  const fields = Object.entries(request.form ?? {}).flatMap(([name, value]) =>
    [name, value].flat().map((text) => ({ path: joinPath('request.form', name), text })),
  )
  const parts = (request.multipart ?? []).flatMap((part, index) =>
    (['name', 'value', 'filename'] as const).flatMap((key) =>
      part[key] === undefined ? [] : [{ path: `request.multipart[${index}].${key}`, text: part[key] }],
    ),
  )
  return [
    { path: 'request.url', text: request.url },
    ...headers,
    ...contents,
    ...events,
    ...beats,
    ...fields,
    ...parts,
    ...rowPathsOf(request),
  ]
}

/** Every variable that a task uses, with those of its scenarios. */
export function variablesUsed(
  spec: Pick<TaskSpec, 'request' | 'steps' | 'draw'> &
    Pick<StepSpec, 'auth'> &
    Pick<Partial<TaskSpec>, 'scenarios' | 'checks' | 'flow' | 'headers' | 'code' | 'data' | 'transport'> &
    Pick<Scripted, 'onlyReached'>,
): Variable[] {
  const workloads = taskAndScenarios(spec)
  const ofCode = workloads.flatMap((one) =>
    variablesOfCode({ ...withInheritedCode(one, spec), scenarios: {} }, spec.data),
  )
  return [...variablesNamed(spec), ...ofCode]
}

/** Like {@link variablesUsed}, without what code may read. */
export function variablesNamed(spec: Parameters<typeof variablesUsed>[0]): Variable[] {
  const workloads = taskAndScenarios(spec)
  return workloads
    .flatMap(({ request, steps, auth, headers = {}, draw, flow, transport }) => [
      ...(request === undefined ? [] : requestsOf({ request, ...(steps === undefined ? {} : { steps }) })).flatMap(
        templatesOf,
      ),
      ...(steps ?? []).flatMap(extractTexts),
      ...authTexts(auth),
      ...(steps ?? []).flatMap((step) => authTexts(step.auth)),
      ...drawTexts(draw),
      ...certificateTexts(transport),
      ...Object.values(headers)
        .flat()
        .map((text) => ({ text })),
      ...blocksIn(flow).flatMap((block) => ('value' in block ? [{ text: block.value }] : [])),
      ...blocksIn(flow).flatMap((block) => ('append' in block ? [{ text: `{{${block.append}}}` }] : [])),
      ...variablePauses({ steps, flow }).map((text) => ({ text })),
    ])
    .flatMap(({ text }): Variable[] => variablesOf(text))
    .concat(workloads.flatMap(expressionVariables))
}

/** The think times and pauses whose length comes from variables. */
export function variablePauses({
  steps = [],
  flow,
}: {
  steps?: StepSpec[] | undefined
  flow?: TaskSpec['flow']
}): string[] {
  const ofFlow = blocksIn(flow).flatMap((block) => ('pause' in block ? block.pause : []))
  return [...steps.flatMap(({ thinkTime }) => thinkTime ?? []), ...ofFlow].filter(hasVariables)
}

/** The variables in `code.variables`, and the columns that code may read. */
export function variablesOfCode(
  workload: Scripted & Pick<Partial<TaskSpec>, 'steps' | 'flow'>,
  data: TaskSpec['data'] = {},
): Variable[] {
  if (!hasStepCode(workload)) return []
  const declared: Variable[] = variableTextsIn(workload).flatMap(({ text }) => variablesOf(text))
  if (Object.keys(data).length === 0) return declared
  const { readsColumn, isOpaque } = mentionsOf(workload)
  // Until code sets it, `{{step.id}}` is the column `id`.
  const known = [...providedValues(workload), ...namesSetBy(workload)]
  const unset = codeValues(workload).filter((name) => !known.includes(name))
  // The name of the entry for large texts has a dot.
  const files = Object.entries(data).filter(([name]) => !name.includes('.'))
  const read = files.flatMap(([name, { columns = [], mode }]) =>
    columns
      .filter((column) => {
        if (readsColumn(column) || readsColumn(`${name}.${column}`)) return true
        // A mere possibility must not limit the run to the rows of a file.
        return (isOpaque || unset.includes(column)) && mode !== 'unique' && mode !== 'user'
      })
      .map((column): Variable => ({ kind: 'data', data: name, column })),
  )
  return [...declared, ...read]
}

/** The names under which the types of extracted values are kept: for code, for `{{json …}}`, and for a flow to pass on. */
export function typeNamesUsed(spec: TaskSpec): string[] {
  const asJson = variablesUsed(spec).flatMap((one) => (one.kind === 'step' && one.json ? one.name : []))
  const ofFlow = blocksIn(spec.flow).flatMap((block) => ('value' in block ? variablesOf(block.value) : []))
  const passedOn = ofFlow.flatMap((one) => (one.kind === 'step' ? one.name : []))
  const ofCode = hasStepCode(spec) ? providedValues(spec).filter((name) => !isField(name)) : []
  return [...asJson, ...passedOn, ...ofCode].map(typeNameOf)
}

/** The texts after `before` and `after` in the extractions of a step. They may contain variables. */
function extractTexts({ extract = {} }: StepSpec): { path: string; text: string }[] {
  return Object.entries(extract).flatMap(([name, expression]) => {
    const parsed = parseExtraction(expression)
    return parsed.ok && parsed.extraction.source === 'body' && parsed.extraction.near !== undefined
      ? [{ path: `extract.${name}`, text: parsed.extraction.near.text }]
      : []
  })
}

function drawTexts(draw: TaskSpec['draw']): { path: string; text: string }[] {
  return Object.entries(drawTemplates(draw)).map(([name, text]) => ({ path: `draw.${name}`, text }))
}

/**
 * Renames the columns of CSV files to the spelling that the task uses, so that `{{users.id}}` finds the column `ID`.
 * Columns that match exactly keep their names.
 */
export function columnsAsUsed(spec: TaskSpec): TaskSpec {
  if (spec.data === undefined) return spec
  const used = variablesUsed(spec)
  const data = Object.entries(spec.data).map(([name, entry]): [string, DataSpec] => {
    const { columns } = entry
    if (entry.csv === undefined || columns === undefined) return [name, entry]
    const missing = new Set(
      used.flatMap((variable) =>
        variable.kind === 'data' && variable.data === name && !columns.includes(variable.column)
          ? [variable.column]
          : [],
      ),
    )
    if (missing.size === 0) return [name, entry]
    // Code finds a column only by its exact name.
    const { names } = mentionsOf(spec)
    const kept = renamed(columns, [...missing]).map((column, i) => (names.has(columns[i]!) ? columns[i]! : column))
    return [name, { ...entry, columns: kept }]
  })
  return { ...spec, data: Object.fromEntries(data) }
}

/** Renames a column only if the match is unambiguous. */
function renamed(columns: readonly string[], names: readonly string[]): string[] {
  const alike = (one: string, list: readonly string[]): string[] =>
    list.filter((other) => other.toLowerCase() === one.toLowerCase())
  return columns.map((column) =>
    alike(column, names).length === 1 && alike(column, columns).length === 1 ? alike(column, names)[0]! : column,
  )
}

/** Reports variables that are malformed, or for which the task has no value. */
export function templateProblems(spec: TaskSpec): Problem[] {
  const known = knownNames(spec)
  const extracted = extractedBefore(spec)
  // A header for all steps waits for its values.
  const atAnyTime = spec.headers && { step: [...extractedNames(spec), ...extractedIn(spec.steps ?? [])] }
  const ofRequests = requestsOf(spec).flatMap((request, i) => {
    const waiting = Object.keys(spec.headers ?? {})
      .filter((name) => isSame(request.headers[name], spec.headers![name]))
      .map((name) => joinPath('request.headers', name))
    const problems = [...templatesOf(request), ...authTexts(spec.steps?.[i]?.auth)].flatMap((text) =>
      problemsOf([text], { ...known, ...(waiting.includes(text.path) ? atAnyTime : extracted[i]) }, request),
    )
    return spec.steps === undefined
      ? problems
      : problems.map((problem) => ({ ...problem, path: `steps[${i}].${problem.path}` }))
  })
  const ofExtracts = (spec.steps ?? []).flatMap((step, i) =>
    problemsOf(extractTexts(step), { ...known, ...extracted[i] }).map((problem) => ({
      ...problem,
      path: `steps[${i}].${problem.path}`,
    })),
  )
  return [
    ...ofRequests,
    ...ofExtracts,
    ...thinkTimeProblems(spec, known, extracted),
    ...expressionProblems(spec, known, extracted),
    ...problemsOf(
      authTexts(spec.auth),
      { ...known, step: [...extractedIn(spec.steps ?? []), ...codeValues(spec)] },
      spec.auth?.type === 'api-key' && spec.auth.in === 'query' ? undefined : spec.request,
    ),
    ...drawProblems(spec),
    ...actionProblems(spec, known),
    ...passphraseProblems(spec.transport, known),
    ...certificateProblems(spec.transport, known),
    ...problemsOf(certificateTexts(spec.transport), known),
  ]
}

/** A step pauses after its extractions, so it can use their values too. */
function thinkTimeProblems(
  { steps = [] }: TaskSpec,
  known: KnownNames,
  extracted: ReturnType<typeof extractedBefore>,
): Problem[] {
  return steps.flatMap((step, i) => {
    const names = { ...known, ...extracted[i], step: [...(extracted[i]!.step ?? []), ...extractedIn([step])] }
    return problemsOf([{ path: `steps[${i}].thinkTime`, text: step.thinkTime ?? '' }], names)
  })
}

function actionProblems(spec: TaskSpec, known: KnownNames): Problem[] {
  const { flow = [], steps = [], data = {} } = spec
  return actionsIn(flow, steps, codeValues(spec)).flatMap(({ action, path, values }) => {
    const names = { ...known, step: [...values.always], maybe: [...values.sometimes] }
    if ('append' in action) {
      const list = { path: `${path}.append`, text: `{{${action.append}}}` }
      const lacking = problemsOf([list], names).map(() =>
        problem(
          list.path,
          flowMsg('append.noList', { list: action.append }),
          flowMsg('append.setFirst', { name: listName(action.append) }),
        ),
      )
      return [...lacking, ...problemsOf([{ path: `${path}.value`, text: action.value, takesJson: true }], names)]
    }
    if ('value' in action)
      return problemsOf([{ path: `${path}.value`, text: action.value, takesJson: 'put' in action }], names)
    if ('pause' in action) return problemsOf([{ path: `${path}.pause`, text: action.pause }], names)
    if (!('count' in action) || action.rowOf === undefined) return []
    const { rowOf: name, count } = action
    const isTaken =
      loopData(flow).includes(name) || countersIn(flow).some((one) => one.rowOf === name && one.count !== count)
    return Object.hasOwn(data, name) && (data[name]!.mode ?? 'sequential') === 'sequential' && !isTaken
      ? []
      : [problem(`${path}.rowOf`, flowMsg('count.dataInvalid', { name }), flowMsg('count.chooseData'))]
  })
}

/** Checks the templates of `draw`. Each can use only the ones defined before it. */
function drawProblems({ draw, ...spec }: TaskSpec): Problem[] {
  if (draw === undefined) return []
  const names = Object.keys(draw)
  const twin = Object.hasOwn(spec.data ?? {}, DRAWN)
    ? [problem(`data.${DRAWN}`, msg('draw.dataName'), msg('draw.renameData'))]
    : []
  return [
    ...twin,
    ...drawTexts(draw).flatMap((text, i) => {
      const before = Object.fromEntries(names.slice(0, i).map((name) => [name, '']))
      return problemsOf([text], knownNames({ ...spec, draw: before }))
    }),
  ]
}

/**
 * The passphrase is needed before the first iteration, so it cannot contain variables that differ between iterations.
 */
function passphraseProblems({ passphrase = '' }: TaskSpec['transport'], known: KnownNames): Problem[] {
  const path = 'transport.passphrase'
  const varying = variablesOf(passphrase).some(({ kind }) => kind !== 'env' && kind !== 'vars')
  return varying
    ? [problem(path, msg('variable.passphrase'), msg('variable.fromEnvironment'))]
    : problemsOf([{ path, text: passphrase }], known)
}

/**
 * The names that are valid in the whole task. Values extracted by steps are not included, because they are valid only
 * in later steps.
 */
export function knownNames({ vars, env, data, draw }: Pick<TaskSpec, 'vars' | 'env' | 'data' | 'draw'>): KnownNames {
  const columns = Object.entries(data ?? {}).map(([name, spec]): [string, readonly string[] | null] => [
    name,
    spec.columns ?? null,
  ])
  if (draw !== undefined) columns.push([DRAWN, Object.keys(draw)])
  return { vars: Object.keys(vars ?? {}), env: Object.keys(env ?? {}), data: Object.fromEntries(columns) }
}

/** @param request in which the texts are sent, if they may sign parts of it. */
function problemsOf(
  texts: { path: string; text: string; takesJson?: boolean }[],
  known: KnownNames,
  request?: RequestSpec,
): Problem[] {
  return texts.flatMap(
    ({ path, text, takesJson = /^request\.(?:body|message|(?:heartbeat\.(?:reply\.)?)?send)$/.test(path) }) => {
      const parsed = parseTemplate(text, known)
      if (!parsed.ok) return [problem(path, parsed.message, parsed.hint)]
      const signs = (part: string): boolean => variablesIn(parsed.parts).some(({ kind }) => kind === part)
      const isHttp = request !== undefined && protocolOf(request.url) === 'http'
      const isHeader = isHttp && /^(?:request\.headers|auth)\b/.test(path)
      if (signs('body') && !isHeader && !(isHttp && path === 'request.url'))
        return [problem(path, expressionMsg('digest.bodyPlace'), expressionMsg('digest.nameValues'))]
      if (signs('path') && !isHeader)
        return [problem(path, expressionMsg('digest.pathPlace'), expressionMsg('digest.nameValues'))]
      const has = (how: 'raw' | 'json'): boolean => parsed.parts.some((part) => typeof part === 'object' && how in part)
      if (has('raw') && path !== 'request.url' && path !== 'request.body')
        return [problem(path, msg('variable.rawPlace'), msg('variable.rawRemove'))]
      return has('json') && !takesJson ? [problem(path, msg('variable.jsonPlace'), msg('variable.jsonRemove'))] : []
    },
  )
}

/** The requests that a task can send. */
function requestsOf({ request, steps }: Pick<TaskSpec, 'request' | 'steps'>): RequestSpec[] {
  return steps?.map((step) => step.request) ?? [request]
}

function certificateProblems({ certificates = [] }: TaskSpec['transport'], known: KnownNames): Problem[] {
  const texts = certificates.flatMap((one, i) =>
    CERTIFICATE_SECRETS.map((name) => ({ path: `transport.certificates[${i}].${name}`, text: one[name] ?? '' })),
  )
  return problemsOf(texts, known)
}
