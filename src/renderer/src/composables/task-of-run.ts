import { isSame } from '../../../shared/plain-input.ts'
import { defined, isRecord } from '../../../shared/records.ts'
import { hasVariables } from '../../../shared/task/expressions/template-text.ts'
import { isOwnLoad, tagsWith, variantOf } from '../../../shared/task/load/load-variant.ts'
import { MASK } from '../../../shared/task/masking.ts'
import { archivedSpec } from '../../../shared/task/secrets/mask-spec.ts'
import { hasMaskedRows, unmaskColumns } from '../../../shared/task/secrets/secret-columns.ts'
import type { DataSpec, RequestSpec, ScenarioSpec, TaskSpec } from '../../../shared/task/task.ts'
import {
  hasScenarios,
  namedScenarios,
  scenarioNamed,
  scenariosOrTask,
  taskAndScenarios,
} from '../../../shared/task/parts.ts'

/**
 * Recovers a task from one of its runs. A run stores what it executed: without secrets and disabled parts, and with the
 * environment, the profile and the common headers applied. So it is compared with what the present task would execute
 * in the same way. Where both agree, the task stays as it is written. The rest is taken from the run.
 */

export interface PresentTask {
  written: TaskSpec
  /** Prepared with the environment and the profile of the run. */
  executed: TaskSpec
}

export interface TaskOfRun {
  spec: TaskSpec
  /** The paths that differ from the run but have stayed, because the run lacks their secrets or their file. */
  kept: string[]
  /** The paths of secrets that neither the run nor the task has. */
  missing: string[]
  /** The paths of `vars` that come from the run, which has only the value that `{{once …}}` had drawn. */
  varsOfRun: string[]
  /** A load differs, and the run has only what a profile or a factor made of it. */
  isLoadUnknown: boolean
  /** The flow was replaced, and the run does not have its disabled blocks. */
  lacksDisabledBlocks: boolean
}

/** One place in all versions of the task. `archived` is `executed` with the further masks of a cluster or an export. */
type Sides = Record<'run' | 'executed' | 'archived' | 'written', unknown>
type Fields = Record<string, unknown>

interface Recovery extends Omit<TaskOfRun, 'spec'> {
  hasVariant: boolean
  /** How URLs begin in the run and in the task. */
  servers: [executed: string, written: string][]
  /** The common headers of the task, with and without masks. */
  common: [name: string, value: unknown][]
}

/** @param present null if the task was deleted. */
export function taskOfRun(run: TaskSpec, present: PresentTask | null): TaskOfRun {
  const written = present === null ? undefined : withoutLaterHeaders(present, run)
  const recovery: Recovery = {
    kept: [],
    missing: [],
    varsOfRun: [],
    isLoadUnknown: false,
    lacksDisabledBlocks: false,
    hasVariant: !isOwnLoad(variantOf(run)),
    servers: present === null ? [] : movedServers(present),
    common: (written === undefined ? [] : [written, archivedSpec(written)])
      .flatMap(taskAndScenarios)
      .flatMap(({ headers = {} }) => Object.entries(headers)),
  }
  const sides = { run, written, executed: present?.executed, archived: present && archivedSpec(present.executed) }
  const spec = recovered(sides, [], recovery) as TaskSpec
  const { folder: _, ...tags } = tagsWith(spec.tags, {})
  const { folder } = (written ?? run).tags
  const { kept, missing, varsOfRun, isLoadUnknown, lacksDisabledBlocks } = recovery
  return {
    spec: { ...spec, tags: { ...tags, ...(folder !== undefined && { folder }) } },
    ...{ kept, missing, varsOfRun, isLoadUnknown, lacksDisabledBlocks },
  }
}

function recovered(sides: Sides, path: string[], recovery: Recovery): unknown {
  const { run, executed, archived, written } = sides
  const [name = '', parent] = [path.at(-1), path.at(-2)]
  if (isSame(run, executed) || (run !== undefined && isSame(run, archived))) return written
  // A secret that is removed cannot be brought back, so none is.
  if (isEnv(path.slice(0, -1)) && written !== undefined) return written
  // Only an environment sets these.
  if (name === 'servers' && (parent === 'code' || path.at(-3) === 'steps')) return written
  if (parent === 'vars' && typeof written === 'string' && hasVariables(written) && run !== undefined) return written
  if (isOfLoad(path) && run !== undefined && recovery.hasVariant) {
    recovery.isLoadUnknown = true
    return written ?? run
  }
  if (isEnv(path) || (name === 'headers' && isWorkload(path.slice(0, -1)))) {
    const fields = recoveredFields({ ...sides, run: run ?? {} }, path, recovery)
    return Object.keys(fields).length === 0 ? undefined : fields
  }
  if (run === undefined) return undefined
  if (path[0] === 'data' && path.length === 2) return recoveredData(sides, path, recovery)
  if (isWorkload(path.slice(0, -1)) && (name === 'load' || name === 'flow')) return run
  if (parent === 'vars' && isWorkload(path.slice(0, -2)) && run !== written) recovery.varsOfRun.push(path.join('.'))
  if (typeof run === 'string') return recoveredText(run, written, path, recovery)
  if (Array.isArray(run)) return recoveredList(run, sides, path, recovery)
  return isRecord(run) ? recoveredFields(sides, path, recovery) : run
}

function isWorkload(path: readonly string[]): boolean {
  return path.length === 0 || (path.length === 2 && path[0] === 'scenarios')
}

function isEnv(path: readonly string[]): boolean {
  return path.at(-1) === 'env' && (path.length === 1 || path.at(-2) === 'script')
}

function isOfLoad(path: readonly string[]): boolean {
  const isLoad = path.at(-1) === 'load' && isWorkload(path.slice(0, -1))
  return isLoad || ['rateLimits', 'script.options'].includes(path.join('.'))
}

function recoveredFields(sides: Sides, path: string[], recovery: Recovery): Fields {
  const [run, written] = [fieldsOf(sides.run), fieldsOf(sides.written)]
  const entries = inOrder(Object.keys(run), Object.keys(written)).map((name) => {
    // This only repeats the first request.
    if (name === 'request' && isWorkload(path) && (run['steps'] ?? run['scenarios']) !== undefined)
      return [name, written[name] ?? run[name]]
    const own = mapSides(sides, (side) => fieldsOf(side)[name])
    const isCommon = path.slice(-2).join() === 'request,headers' && isListed(recovery.common, [name, own.run])
    if (isCommon && own.written === undefined) return [name, undefined]
    return [name, recovered(path.join() === 'scenarios' ? asEnabled(own) : own, [...path, name], recovery)]
  })
  const fields = defined<Fields>(Object.fromEntries(entries) as Fields)
  if (!isWorkload(path) || fields['flow'] === written['flow'] || !Array.isArray(fields['steps'])) return fields
  // The steps of disabled blocks stay disabled without them.
  recovery.lacksDisabledBlocks ||= JSON.stringify(written['flow'] ?? []).includes('"disabled":true')
  const names = listOf(run['steps']).map(keyOf)
  const steps = fields['steps'].map((step: Fields) =>
    names.includes(keyOf(step)) ? step : { ...step, disabled: true },
  )
  return { ...fields, steps }
}

/** A part that the run has, but that is disabled now, is compared as it is written. */
function asEnabled(sides: Sides): Sides {
  return sides.run !== undefined && sides.executed === undefined ? { ...sides, executed: sides.written } : sides
}

function recoveredList(run: unknown[], sides: Sides, path: string[], recovery: Recovery): unknown[] {
  const [executed, written, name = ''] = [listOf(sides.executed), listOf(sides.written), path.at(-1)]
  if (name === 'thresholds' || name === 'checks')
    return inOrder(run, written).filter((one) =>
      run.includes(one) === executed.includes(one) ? written.includes(one) : run.includes(one),
    )
  if ((name !== 'steps' && name !== 'monitors') || !isWorkload(path.slice(0, -1)))
    return run.map((one, i) =>
      recovered({ ...mapSides(sides, () => undefined), run: one }, [...path, `${i}`], recovery),
    )
  return inOrder(run.map(keyOf), written.map(keyOf)).flatMap((key) => {
    const own = mapSides(sides, (side) => listOf(side).find((one) => keyOf(one) === key))
    return recovered(asEnabled(own), [...path, key], recovery) ?? []
  })
}

/** The places whose masks the store replaces by its secrets. It refuses a mask for which it has none. */
const CHECKED = /^(?:scenarios\n.*\n)?(?:steps\n.*\n)?(auth|transport|script|before|after|code(?!\nvariables))\b/

function recoveredText(run: string, written: unknown, path: string[], recovery: Recovery): unknown {
  const text = path.at(-1) === 'url' ? withWrittenServer(run, recovery) : run
  const masks = [MASK, encodeURIComponent(MASK)]
  if (text === written || !masks.some((mask) => text.includes(mask))) return text
  const [, place] = CHECKED.exec(path.join('\n')) ?? []
  const isVariable = isEnv(path.slice(0, -1))
  // The secrets in code are found by their names.
  if (place !== undefined && !isVariable && place !== 'auth' && place !== 'transport') return text
  recovery[written === undefined ? 'missing' : 'kept'].push(path.join('.'))
  if (written !== undefined || isVariable) return written
  return place === undefined ? masks.reduce((rest, mask) => rest.replaceAll(mask, ''), text) : text
}

/** A run has the rows of a small file without their secrets, and only the name of a large one. */
function recoveredData(sides: Sides, path: string[], recovery: Recovery): DataSpec {
  const [run, written] = [sides.run as DataSpec, sides.written as DataSpec | undefined]
  const isMasked = hasMaskedRows(run)
  if (written === undefined) {
    if (isMasked) recovery.missing.push(path.join('.'))
    return run
  }
  if (run.content === undefined && run.hash === written.hash) return run
  const filled = isMasked ? unmaskColumns(run, [{ ...written, secret: run.secret ?? [] }]) : run
  if (run.content !== undefined && (!isMasked || filled !== run)) return { ...run, ...filled }
  recovery.kept.push(path.join('.'))
  return written
}

function withWrittenServer(url: string, { servers }: Recovery): string {
  const found = servers.find(([start]) => url.startsWith(start) && /^(?:[/?#]|$)/.test(url.slice(start.length)))
  return found === undefined ? url : found[1] + url.slice(found[0].length)
}

/** Learns from the requests of the present task which servers the environment replaces. */
function movedServers({ written, executed }: PresentTask): Recovery['servers'] {
  const after = requestsOf(executed)
  return [...requestsOf(written)].flatMap(([key, { url }]): Recovery['servers'] => {
    const [, server = '', path = ''] = /^((?:[^/]*\/\/)?[^/?#]*)([^?#]*)/.exec(url)!
    const moved = after.get(key)?.url.replace(/[?#].*/s, '')
    return moved?.endsWith(path) === true ? [[moved.slice(0, moved.length - path.length), server]] : []
  })
}

/**
 * Removes the common headers that the run did not send with all their requests. Those that did send one get it as their
 * own, and the requests of the run bring the headers that it had instead.
 */
function withoutLaterHeaders({ written, executed }: PresentTask, run: TaskSpec): TaskSpec {
  const [then, now] = [requestsOf(archivedSpec(run)), requestsOf(archivedSpec(executed))]
  const masked = archivedSpec(written)
  /** Each later header, with the keys of the requests that keep it. */
  const laterIn = (part: ScenarioSpec, shown: ScenarioSpec, prefix: string) =>
    Object.entries(part.headers ?? {}).flatMap(([name, value]) => {
      const [before, after] = [then, now].map((all) =>
        [...all.keys()].filter(
          (key) => key.startsWith(prefix) && isSame(all.get(key)!.headers[name], shown.headers![name]),
        ),
      ) as [string[], string[]]
      const lacked = (key: string): boolean => then.has(key) && then.get(key)!.headers[name] === undefined
      const isLater = after.length > 0 && (before.length === 0 || after.some(lacked))
      return isLater ? [{ name, value, keys: after.filter((key) => before.includes(key)) }] : []
    })
  const ofTask = laterIn(written, masked, '')
  const cleaned = <Part extends ScenarioSpec>(part: Part, scenario: string, own: typeof ofTask): Part => {
    const headers = Object.entries(part.headers ?? {}).filter(([name]) => !own.some((one) => one.name === name))
    const filled = (request: RequestSpec, step: string): RequestSpec => {
      const kept = [...ofTask, ...own].filter(({ keys }) => keys.includes(`${scenario}\n${step}`))
      return {
        ...request,
        headers: { ...Object.fromEntries(kept.map((one) => [one.name, one.value])), ...request.headers },
      }
    }
    return defined<Part>({
      ...part,
      headers: headers.length === 0 ? undefined : Object.fromEntries(headers),
      request: part.request && filled(part.request, ''),
      steps: part.steps?.map((step) => ({ ...step, request: filled(step.request, step.name) })),
    })
  }
  const ofScenarios = namedScenarios(written).map(
    ([name, one]) => [name, cleaned(one, name, laterIn(one, scenarioNamed(masked, name)!, `${name}\n`))] as const,
  )
  return {
    ...cleaned(written, '', ofTask),
    ...(hasScenarios(written) && { scenarios: Object.fromEntries(ofScenarios) }),
  }
}

/** By the names of their scenario and step. */
function requestsOf(spec: TaskSpec): Map<string, RequestSpec> {
  return new Map(
    scenariosOrTask(spec).flatMap(([scenario, { steps, request }]) =>
      (steps ?? (request === undefined ? [] : [{ name: '', request }])).map(
        (step) => [`${scenario}\n${step.name}`, step.request] as const,
      ),
    ),
  )
}

/** The items of the run. Each other item of the task follows the one that it follows there. */
function inOrder<T>(run: readonly T[], written: readonly T[]): T[] {
  const all = [...run]
  written.forEach((one, i) => all.includes(one) || all.splice(i === 0 ? 0 : all.indexOf(written[i - 1]!) + 1, 0, one))
  return all
}

function isListed(list: readonly unknown[], item: unknown): boolean {
  return list.some((one) => isSame(one, item))
}

function mapSides({ run, executed, archived, written }: Sides, part: (side: unknown) => unknown): Sides {
  return { run: part(run), executed: part(executed), archived: part(archived), written: part(written) }
}

/** The name of a step or a monitor. A monitor need not have one. */
function keyOf(item: unknown): string {
  const { name, url } = fieldsOf(item)
  return String(name ?? url)
}

const fieldsOf = (value: unknown): Fields => (isRecord(value) ? value : {})
const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
