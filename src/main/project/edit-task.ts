import { needsStep } from '../../shared/task/request/run-server.ts'
import { objectFields } from '../../shared/environments/task-urls.ts'
import { defined, isRecord } from '../../shared/records.ts'
import { mapScripts } from '../../shared/task/code-parts.ts'
import { defaultMethod } from '../../shared/task/schema/parts/request-schema.ts'
import type { RequestSpec, TaskSpec } from '../../shared/task/task.ts'
import { changedText } from './edit-text.ts'
import { mergeChanges } from './text/merge-changes.ts'
import { writtenTask } from '../../shared/task-text/task-yaml.ts'
import type { TextFormat } from './text/text-writer.ts'
import { isSame } from '../../shared/plain-input.ts'
import { scenariosIn, withSharedFields } from '../../shared/task/schema/parts/scenario-schema.ts'
import { defaultStepName } from '../../shared/task/schema/parts/step-schema.ts'
import { writtenLoad } from '../../shared/task/load/written-load.ts'
import { hasScenarios, mapLoads, mapParts, namedScenarios } from '../../shared/task/parts.ts'

type Fields = Record<string, unknown>

/**
 * Writes the changes of a task into the text of its file, and leaves the rest of the text as it is.
 * @param former the task that was read from the text.
 */
export function editedTask(text: string, format: TextFormat, former: TaskSpec, edited: TaskSpec): string {
  const [before, after] = [mapScripts(former, fitForBlock), mapScripts(edited, fitForBlock)]
  return changedText(text, format, (file) => {
    const written = withLongCode(file as Fields)
    const asInFile = (task: TaskSpec): Fields => withRequestsLike(writtenTask(task), written)
    const merged = repeatsRequest(written)
      ? mergeChanges(written, ...spelledLike(written, before, after))
      : mergeChanges(unshared(written, before, after), ...spelledLike(written, asInFile(before), asInFile(after)))
    return withCodeLike(withImplied(merged as Fields, after), file as Fields)
  })
}

/** A block of YAML cannot hold a CR, or end with empty lines. Neither means anything in JavaScript. */
function fitForBlock(code: unknown): unknown {
  if (typeof code !== 'string') return code
  const text = code.replaceAll('\r\n', '\n')
  const end = text.indexOf('\n', text.trimEnd().length)
  return end < 0 ? text : text.slice(0, end + 1)
}

const isShortCode = (code: unknown): boolean => typeof code === 'string' || (isRecord(code) && 'file' in code)

/** Writes out `code.shared` where the file has its short form. */
function withLongCode(task: Fields): Fields {
  return mapParts(task, (part) => (isShortCode(part['code']) ? { ...part, code: { shared: part['code'] } } : part))
}

/** Keeps that short form as long as there is no other code. */
function withCodeLike(task: Fields, file: Fields): Fields {
  return mapParts(task, (part, [scenario]) => {
    const { code } = scenario === undefined ? file : objectFields(objectFields(file['scenarios'])[scenario])
    const { shared, ...others } = objectFields(part['code'])
    return isShortCode(code) && shared !== undefined && Object.keys(others).length === 0
      ? { ...part, code: shared }
      : part
  })
}

/** The parser makes some single requests a step. The file keeps its form as long as that step has nothing else. */
function withRequestsLike(task: Fields, file: Fields): Fields {
  return mapParts(task, (part, [scenario]) => {
    const inFile =
      scenario === undefined ? file : withSharedFields(file, objectFields(objectFields(file['scenarios'])[scenario]))
    const { steps, ...others } = part
    if (inFile['steps'] !== undefined || !Array.isArray(steps) || steps.length !== 1) return part
    const { name = defaultStepName(0), request, ...more } = objectFields(steps[0])
    const isPlain = name === defaultStepName(0) && Object.keys(more).length === 0
    return isPlain && needsStep(request, [part['transport'], task['transport']]) ? { ...others, request } : part
  })
}

/** Both tasks with the names that the file uses in its loads, such as `connections` for `users`. */
function spelledLike(file: unknown, before: object, after: object): [before: object, after: object] {
  const [inFile, former] = [loadsIn(file), loadsIn(before)]
  const spelled = (load: Fields, path: string): Fields => {
    // A scenario may have been renamed, or made from the task.
    const origin = inFile.has(path) ? path : [...former].find(([, one]) => isSame(one, load))?.[0]
    return writtenLoad(load, inFile.get(origin ?? '') ?? [...inFile.values()][0])
  }
  return [mapLoads(before, spelled), mapLoads(after, spelled)]
}

function loadsIn(task: unknown): Map<string, Fields> {
  const loads = new Map<string, Fields>()
  mapLoads(task, (load, path) => {
    loads.set(path, load)
    return load
  })
  return loads
}

/** A task that was exported as JSON repeats its first request in `request`. */
function repeatsRequest(task: unknown): boolean {
  if (!isRecord(task)) return false
  const { request, steps, scenarios } = task
  return (
    (request !== undefined && steps !== undefined) ||
    Object.values(scenarios ?? {}).some(repeatsRequest) ||
    (scenarios !== undefined && task['load'] !== undefined)
  )
}

/** Fields that a file can write once for all scenarios. In a parsed task, each scenario has a copy. */
const SHARED = ['request', 'steps', 'stepOrder', 'flow', 'cookies', 'pacing', 'relogin'] as const

/** Moves the shared fields into the scenarios, if an edit makes them differ. */
function unshared(task: Fields, before: TaskSpec, after: TaskSpec): Fields {
  const scenarios = scenariosIn(task)
  const shared = SHARED.filter((field) => field in task)
  const copies = (spec: TaskSpec): unknown =>
    Object.fromEntries(namedScenarios(spec).map(([name, one]) => [name, shared.map((field) => one[field])]))
  if (scenarios === null || isSame(copies(before), copies(after))) return task
  const withValues = (fields: Fields, values: Fields): Fields =>
    defined({ ...fields, ...Object.fromEntries(shared.map((field) => [field, values[field]])) })
  const separate = scenarios.map(([name, own]) => [name, withValues(own, withSharedFields(task, own))] as const)
  return { ...withValues(task, {}), scenarios: Object.fromEntries(separate) }
}

/**
 * Keeps what follows from the position or from other fields: a step without a name keeps its name when it moves, and a
 * request without a method keeps its method when it gets a body. Scenarios get the order of the edited task.
 */
function withImplied(written: Fields, spec: Partial<Pick<TaskSpec, 'request' | 'steps' | 'scenarios'>>): Fields {
  const { request, steps, scenarios } = written
  const task = { ...written }
  if (isRecord(request) && spec.request !== undefined && !hasScenarios(spec))
    task['request'] = withMethod(request, spec.request)
  if (Array.isArray(steps) && spec.steps !== undefined)
    task['steps'] = spec.steps.map((step, index) => {
      const own = withImplied(steps[index] as Fields, step)
      return 'name' in own || step.name === defaultStepName(index) ? own : { name: step.name, ...own }
    })
  if (isRecord(scenarios) && hasScenarios(spec))
    task['scenarios'] = Object.fromEntries(
      namedScenarios(spec).map(([name, one]) => [name, withImplied(scenarios[name] as Fields, one)]),
    )
  return task
}

function withMethod(written: Fields, request: RequestSpec): Fields {
  const implied = 'bodyFile' in written ? 'POST' : defaultMethod(request)
  return 'method' in written || request.method === implied ? written : { method: request.method, ...written }
}
