import { defined } from '../../records.ts'
import { mapScripts, withInheritedCode } from '../code-parts.ts'
import { hasStepCode, type Code, type CodeSpec } from '../code.ts'
import type { DataSpec, TaskSpec } from '../task.ts'
import { variablesUsed } from '../values/template-problems.ts'
import { mentions } from '../script.ts'
import { hasScenarios, mapScenarios, namedScenarios, stepsInTask } from '../parts.ts'

/**
 * Large parts of a task (bodies, files, rows, scripts, gRPC descriptors) are stored once, under their hash. Lists and
 * frequently written records hold a "light" task, which lacks these parts. An extra entry in its `data` lists the
 * missing parts with their hashes. It has the form of a data file that does not exist, so a light task is never run
 * in place of the whole one.
 */
interface Missing extends DataSpec {
  /** `steps.0.request.body` → hash. */
  parts: Record<string, string>
  /** Names of the data that the whole task uses. A run can end when their rows are used up. */
  uses: string[]
  /** Like `uses`, for each scenario of the task. */
  usesOf?: string[][]
  /** Set if the script has a `teardown()`. */
  teardown?: true
  /** Set if the script reads the numbers of its iterations. */
  numbers?: true
}

type Fields = Record<string, unknown>

/** Name of the extra entry. It cannot clash with a user's data, whose names contain no dot. */
const ENTRY = 'large.parts'
const NO_FILE = '(stored apart)'
/** In characters. Smaller parts stay in the task. */
const LARGE = 65_536
/** The gRPC steps of a task mostly have the same descriptor, so much smaller ones are worth storing once. */
const LARGE_IN_STEPS = 4096
const FIELDS = [
  'body',
  'bodyBase64',
  'form',
  'multipart',
  'message',
  'send',
  'sendBase64',
  'sendHex',
  'descriptor',
  'content',
  'modules',
  'files',
  'setupData',
  'sharedArrays',
  'text',
]

/**
 * Removes the large parts of a task.
 * @param keep stores a text and returns its hash.
 */
export function lightSpec(spec: TaskSpec, keep: (text: string) => string): TaskSpec {
  const parts = { ...missingIn(spec)?.parts }
  const steps = stepsInTask(spec)
  const repeated = new Set<unknown>(
    steps.flatMap(({ request: { descriptor = '' } }) => (descriptor.length > LARGE_IN_STEPS ? descriptor : [])),
  )
  const light = changed(spec, (fields, at) => {
    const large = FIELDS.filter((name) => isLarge(fields[name]) || repeated.has(fields[name]))
    if (large.length === 0) return fields
    for (const name of large) parts[`${at}.${name}`] = keep(JSON.stringify(fields[name]))
    return Object.fromEntries(Object.entries(fields).filter(([name]) => !large.includes(name)))
  })
  if (Object.keys(parts).length === 0) return spec
  const missing: Missing = {
    csv: NO_FILE,
    mode: 'sequential',
    columns: ['part'],
    rows: 1,
    hash: 'none',
    parts,
    uses: dataUsed(spec),
    ...(readsIterationNumbers(spec) ? { numbers: true } : {}),
    ...(hasTeardownFunction(spec) ? { teardown: true } : {}),
    ...(!hasScenarios(spec) ? {} : { usesOf: dataOfScenarios(spec) }),
  }
  return { ...light, data: { ...light.data, [ENTRY]: missing } }
}

/** Puts the parts back. Returns the task unchanged if one of them is not found. */
export function withLargeTexts(spec: TaskSpec, read: (hash: string) => string | null): TaskSpec {
  const missing = missingIn(spec)
  if (missing === null) return spec
  const found = Object.entries(missing.parts).map(([path, hash]) => ({
    at: path.slice(0, path.lastIndexOf('.')),
    name: path.slice(path.lastIndexOf('.') + 1),
    text: read(hash),
  }))
  if (found.some(({ text }) => text === null)) return spec
  const { data: { [ENTRY]: _, ...data } = {}, ...rest } = spec
  return changed({ ...rest, ...(Object.keys(data).length === 0 ? {} : { data }) }, (fields, at) => {
    const here = found.filter((part) => part.at === at)
    return here.reduce<Fields>((all, { name, text }) => ({ ...all, [name]: JSON.parse(text!) as unknown }), fields)
  })
}

/**
 * The `data` for one scenario of a task whose large texts are stored separately. The entry that lists these texts is
 * reduced to those of this scenario.
 * @param index the index of the scenario.
 * @param ownCode replaces parts of the task's code.
 */
export function dataForScenario(data: TaskSpec['data'], index: number, ownCode: CodeSpec = {}): TaskSpec['data'] {
  const missing = missingIn({ data })
  if (missing === null) return data
  const { [ENTRY]: _, ...others } = data!
  const { usesOf = [], ...entry } = missing
  const own = `scenarios.${index}.`
  const parts = Object.entries(missing.parts).flatMap(([path, hash]): [string, string][] => {
    if (path.startsWith(own)) return [[path.slice(own.length), hash]]
    const ofCode = /^code\.(\w+)/.exec(path)?.[1]
    const isInherited = ofCode === undefined ? /^(data|script)\./.test(path) : !Object.hasOwn(ownCode, ofCode)
    return isInherited ? [[path, hash]] : []
  })
  if (parts.length === 0) return Object.keys(others).length === 0 ? undefined : others
  return { ...others, [ENTRY]: { ...entry, parts: Object.fromEntries(parts), uses: usesOf[index] ?? [] } as Missing }
}

function dataOfScenarios(spec: TaskSpec): string[][] {
  const { request, data, draw } = spec
  const known = missingIn({ data })?.usesOf
  return namedScenarios(spec).map(([, own], i) => {
    const here = dataUsed({
      request,
      ...withInheritedCode(own, spec),
      draw: { ...draw, ...own.draw },
      data: known ? {} : (data ?? {}),
    })
    return [...new Set([...here, ...(known?.[i] ?? [])])]
  })
}

/** Hashes of the missing parts; empty for a whole task. */
export function hashesIn(spec: { data?: TaskSpec['data'] | undefined }): string[] {
  return [...new Set(Object.values(missingIn(spec)?.parts ?? {}))]
}

/** Whether parts of requests are missing, so that not all variables of the task can be seen. */
export function lacksRequestParts(spec: Pick<TaskSpec, 'data'>): boolean {
  return Object.keys(missingIn(spec)?.parts ?? {}).some((path) =>
    /\brequest\.(?!bodyBase64|descriptor)|\.text$/.test(path),
  )
}

/** Names of the data that a task uses, including data that only its removed large parts use. */
export function dataUsed(
  spec: Pick<TaskSpec, 'data' | 'request' | 'steps' | 'draw'> & Pick<Partial<TaskSpec>, 'scenarios'>,
): string[] {
  // Without its text, a script could read any column. The list of the whole task says which it does.
  const hasScripts = !Object.keys(missingIn(spec)?.parts ?? {}).some((path) => path.endsWith('.text'))
  const used = variablesUsed(hasScripts ? spec : { ...spec, data: {} })
  const here = used.flatMap((variable) => (variable.kind === 'data' ? [variable.data] : []))
  return [...new Set([...here, ...(missingIn(spec)?.uses ?? [])])]
}

/** Whether a whole or light task has teardown steps, or a script with a `teardown()`. */
export function hasTeardown(spec: TaskSpec): boolean {
  const steps = stepsInTask(spec)
  return steps.some(({ once }) => once === 'teardown') || hasTeardownFunction(spec)
}

/** A definition or an export, also as bundlers write it. The word alone is common in comments. */
const TEARDOWN = /\b(?:function|as)\s+teardown\b|\bteardown["']?\s*[:=,}]/

function hasTeardownFunction(spec: TaskSpec): boolean {
  const { script } = spec
  if (script === undefined || script.options?.['noTeardown'] === true) return false
  return Object.hasOwn(script, 'modules') ? mentions(script, TEARDOWN) : missingIn(spec)?.teardown === true
}

/** Whether the script of a whole or light task reads `__ITER` or a similar number. */
export function readsIterationNumbers({ script, data }: Pick<TaskSpec, 'script' | 'data'>): boolean {
  if (script === undefined) return false
  return Object.hasOwn(script, 'modules')
    ? mentions(script, /__ITER|iterationIn[A-Z]/)
    : missingIn({ data })?.numbers === true
}

/** The data of a whole or light task, without the entry for its missing parts. */
export function dataFilesOf({ data: { [ENTRY]: _, ...files } = {} }: Pick<TaskSpec, 'data'>): DataSpec[] {
  return Object.values(files)
}

function missingIn({ data }: { data?: TaskSpec['data'] | undefined }): Missing | null {
  return (data?.[ENTRY] as Missing | undefined) ?? null
}

type Requests = Pick<Partial<TaskSpec>, 'request' | 'steps'>

/** Applies a change to every request, to the script, to the code and to every data entry. */
function changed(task: TaskSpec, change: (fields: Fields, at: string) => Fields): TaskSpec {
  const of = <T extends object>(holder: T, at: string): T => change(holder as Fields, at) as T
  // Without its text, a script is a file that has not been read, so it is never taken for an empty one.
  const ofCode = (code: Code, at: string): Code => {
    const { file, text } = of(typeof code === 'string' ? { file: '', text: code } : code, at)
    return file === '' && text !== undefined ? text : defined<Exclude<Code, string>>({ file, text })
  }
  const spec = hasStepCode(task) ? mapScripts(task, (code, { indexed }) => ofCode(code as Code, indexed)) : task
  const requestsOf = ({ request, steps }: Requests, at: string): Requests => ({
    ...(request === undefined ? {} : { request: of(request, `${at}request`) }),
    ...(steps === undefined
      ? {}
      : { steps: steps.map((step, i) => ({ ...step, request: of(step.request, `${at}steps.${i}.request`) })) }),
  })
  return {
    ...mapScenarios(spec, (own, _, i) => ({ ...own, ...requestsOf(own, `scenarios.${i}.`) })),
    ...requestsOf(spec, ''),
    ...(spec.script === undefined ? {} : { script: of(spec.script, 'script') }),
    ...(spec.data === undefined
      ? {}
      : { data: Object.fromEntries(Object.entries(spec.data).map(([name, one]) => [name, of(one, `data.${name}`)])) }),
  }
}

function isLarge(value: unknown): boolean {
  if (typeof value === 'string') return value.length > LARGE
  return typeof value === 'object' && value !== null && JSON.stringify(value).length > LARGE
}
