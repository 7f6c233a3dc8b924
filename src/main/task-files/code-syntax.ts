import { parse, type AnyNode } from 'acorn'
import { AppError, problem, type Problem } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/code.ts'
import { msg as projectMsg } from '../../shared/messages/en/project.ts'
import { joinPath } from '../../shared/plain-input.ts'
import {
  BRUNO_ADAPTER,
  CODE_ADAPTERS,
  CODE_MODULES,
  findCodeModule,
  isCodeLibrary,
  isRelativeModule,
} from '../../shared/task/code-modules.ts'
import { codePlaces, moduleCode, sharedCode, type CodePlace } from '../../shared/task/code.ts'
import { enabledSpec } from '../../shared/task/scenarios/enabled-spec.ts'
import { workloadsIn } from '../../shared/task/scenarios/scenarios.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { writtenPath, type WrittenPaths } from '../../shared/task/workload/enabled-steps.ts'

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
  for (const { name, spec } of workloads)
    for (const place of codePlaces(spec)) {
      const [holder, field = ''] = place.path.split(/[.[]/)
      const isOwn = name !== '' && (holder !== 'code' || Object.hasOwn(task.scenarios![name]!.code ?? {}, field))
      const path = writtenPath(isOwn ? `${joinPath('scenarios', name)}.${place.path}` : place.path, paths)
      const fault = faults.has(path)
        ? null
        : faultOf({ ...place, path }, isFromPostman(spec, place), requirableIn(spec, place))
      if (fault !== null) faults.set(path, fault)
    }
  const problems = [...faults.values()].flatMap(({ found, isCertain }) => (isCertain ? found : []))
  if (problems.length > 0) throw new AppError('bad-input', projectMsg('environment.taskHasProblems'), { problems })
  return [...faults.values()].map(({ found }) => found)
}

function isFromPostman({ steps = [] }: TaskSpec, { path }: CodePlace): boolean {
  if (path.startsWith('flow')) return false
  const index = /^steps\[(\d+)\]/.exec(path)?.[1]
  return (index === undefined ? steps : [steps[Number(index)]!]).some(({ postman }) => postman !== undefined)
}

/** Returns a test of whether a script can `require` something. */
function requirableIn(spec: TaskSpec, { path }: CodePlace): (name: string) => boolean {
  const modules = moduleCode(spec)
  const [from = ''] = [...modules].find(([, place]) => place.path === path) ?? []
  // The import has examined what Bruno's scripts require, which the adapter resolves in its own way.
  if (from !== '' && sharedCode(spec)[0]?.text.includes(BRUNO_ADAPTER) === true) return () => true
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
  const program = programOf(text)
  if (program instanceof Error) {
    // The message of the parser can quote a regular expression, and ends with the position.
    const reason = program.message.replace(/: \/.*|\s*\(\d+:\d+\)$/s, '')
    const message = msg('code.syntax', { place, line: lineAt(program.pos), problem: reason })
    return {
      found: problem(path, message, msg(isLenient ? 'code.failsEachTime' : 'code.fixSyntax')),
      isCertain: !isLenient,
    }
  }
  const required = /\brequire\b/.test(text) && !DECLARES_REQUIRE.test(text) ? requiredIn(program, true) : []
  const missing = required.find(({ name }) => !isKnown(name))
  if (missing === undefined) return null
  const message = msg('code.moduleUnknown', { place, line: lineAt(missing.start), name: missing.name })
  const hint = msg('code.modules', { names: CODE_MODULES.join(', ') })
  return { found: problem(path, message, hint), isCertain: missing.isAlways && !isLenient }
}

/** A script is the body of a function, which is async if it must be. */
function programOf(text: string): AnyNode | (Error & { pos: number }) {
  const attempt = (allowAwaitOutsideFunction: boolean): ReturnType<typeof programOf> => {
    try {
      return parse(text, {
        ecmaVersion: 'latest',
        allowReturnOutsideFunction: true,
        allowHashBang: false,
        allowAwaitOutsideFunction,
      })
    } catch (error) {
      return error as Error & { pos: number }
    }
  }
  const plain = attempt(false)
  return plain instanceof Error && /\bawait\b/.test(text) ? attempt(true) : plain
}

/** As bundles do. */
const DECLARES_REQUIRE = /\b(?:function|const|let|var)\s+require\b|[(,]\s*require\s*[,)]/
const CONDITIONAL = /Function|^(?:If|Switch)Statement$|^(?:Conditional|Logical)Expression$/

/** Code that expects a module to be missing has the call in a `try`. */
function requiredIn(node: AnyNode, isAlways: boolean): { name: string; start: number; isAlways: boolean }[] {
  if (node.type === 'TryStatement') return []
  if (node.type === 'CallExpression' && node.callee.type === 'Identifier' && node.callee.name === 'require') {
    const [first] = node.arguments
    const name = first?.type === 'Literal' && typeof first.value === 'string' ? first.value : null
    return name === null ? [] : [{ name, start: node.start, isAlways }]
  }
  return Object.values(node)
    .flat()
    .filter((part: unknown): part is AnyNode => typeof (part as Partial<AnyNode> | null)?.type === 'string')
    .flatMap((part) => requiredIn(part, isAlways && !CONDITIONAL.test(node.type)))
}
