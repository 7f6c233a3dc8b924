import { AppError, problem, type Problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/code.ts'
import { msg as projectMsg } from '../../shared/messages/en/project.ts'
import { joinPath } from '../../shared/plain-input.ts'
import {
  CODE_ADAPTERS,
  CODE_MODULES,
  findCodeModule,
  isCodeLibrary,
  isRelativeModule,
} from '../../shared/task/code-modules.ts'
import { codePlaces, moduleCode, type CodePlace } from '../../shared/task/code.ts'
import { habitsIn } from '../../shared/task/code/habits.ts'
import { parsedCode } from '../../shared/task/code/parsed-code.ts'
import { enabledSpec } from '../../shared/task/scenarios/enabled-spec.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { fixedValueProblems } from '../../shared/task/values/changing-values.ts'
import { writtenPath, type WrittenPaths } from '../../shared/task/steps/enabled-steps.ts'
import { scenarioNamed } from '../../shared/task/parts.ts'

/** Finds the faults of code that show without executing it. */

interface Fault {
  found: Problem
  /** The script fails whenever it is executed. */
  isCertain: boolean
}

/**
 * Returns warnings, and throws AppError `bad-input` for a script that cannot work. Code from Postman only gets warnings,
 * because newman counts the error and goes on.
 * @param scenario the only one that is executed.
 */
export function requireValidCode(task: TaskSpec, scenario?: string): Problem[] {
  const paths: WrittenPaths = new Map()
  const workloads = workloadsIn(enabledSpec(task, paths)).filter(({ name }) => ['', scenario ?? name].includes(name))
  const faults = new Map<string, Fault>()
  for (const { name, spec } of workloads) {
    const pathOf = (inWorkload: string): string => {
      const [holder = '', field = ''] = inWorkload.split(/[.[]/)
      const isOwn = name !== '' && (holder !== 'code' || Object.hasOwn(scenarioNamed(task, name)!.code ?? {}, field))
      return writtenPath(isOwn ? `${joinPath('scenarios', name)}.${inWorkload}` : inWorkload, paths)
    }
    for (const found of fixedValueProblems(spec))
      faults.set(pathOf(found.path), { found: { ...found, path: pathOf(found.path) }, isCertain: true })
    for (const place of codePlaces(spec)) {
      const path = pathOf(place.path)
      const fault = faults.has(path)
        ? null
        : faultOf({ ...place, path }, mayFail(spec, place), requirableIn(spec, place))
      if (fault !== null) faults.set(path, fault)
    }
  }
  const problems = [...faults.values()].flatMap(({ found, isCertain }) => (isCertain ? found : []))
  if (problems.length > 0) throw new AppError('bad-input', projectMsg('environment.taskHasProblems'), { problems })
  return [...faults.values()].map(({ found }) => found)
}

function mayFail(spec: TaskSpec, { path }: CodePlace): boolean {
  if (path.startsWith('flow')) return false
  const [{ steps = [] }, habitsOf] = [spec, habitsIn(spec)]
  const index = /^steps\[(\d+)\]/.exec(path)?.[1]
  return (index === undefined ? steps : [steps[Number(index)]!]).some((step) => habitsOf(step).goesOnAfterException)
}

/** Returns a test of whether a script can `require` something. */
function requirableIn(spec: TaskSpec, { path }: CodePlace): (name: string) => boolean {
  const modules = moduleCode(spec)
  const [from = ''] = [...modules].find(([, place]) => place.path === path) ?? []
  // The import has examined what such modules require.
  if (from !== '' && habitsIn(spec)().resolvesModules) return () => true
  return (name) =>
    isRelativeModule(name)
      ? findCodeModule(name, from, (one) => modules.has(one)) !== undefined
      : isCodeLibrary(name) || (CODE_ADAPTERS.includes(name) && from === '')
}

function faultOf(
  { path, label: place, text }: CodePlace,
  isLenient: boolean,
  isKnown: (name: string) => boolean,
): Fault | null {
  const lineAt = (position: number): number =>
    text.slice(0, Math.min(position, text.trimEnd().length)).split('\n').length
  const { error, required } = parsedCode(text)
  if (error !== null) {
    const message = msg('code.syntax', { place, line: lineAt(error.position), problem: error.message })
    return {
      found: problem(path, message, msg(isLenient ? 'code.failsEachTime' : 'code.fixSyntax')),
      isCertain: !isLenient,
    }
  }
  const missing = required.find(({ name }) => !isKnown(name))
  if (missing === undefined) return null
  const message = msg('code.moduleUnknown', { place, line: lineAt(missing.start), name: missing.name })
  const hint = msg('code.modules', { names: CODE_MODULES.join(', ') })
  return { found: problem(path, message, hint), isCertain: missing.isAlways && !isLenient }
}
