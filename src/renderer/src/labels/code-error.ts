import { codePlaces, type WithCode } from '../../../shared/task/code.ts'
import { hasScenarios, namedScenarios } from '../../../shared/task/parts.ts'

/** An error in a script, with what the editor needs to show its line. */
export interface CodeError {
  scenario?: string
  /** The name of the step, for one of its own scripts. Its index in `path` counts only the enabled steps. */
  step?: string
  /** As in `CodePlace`. */
  path: string
  line: number
  message: string
}

/**
 * Finds the script that the English message of an error names as `LABEL:LINE`.
 * @param preferred the scenario to look at first, because steps of several scenarios can have one name.
 */
export function codeErrorOf(spec: WithCode, message: string, preferred?: string): CodeError | null {
  const scenarios: [string | undefined, WithCode][] = hasScenarios(spec) ? namedScenarios(spec) : [[undefined, spec]]
  const found = scenarios.flatMap(([scenario, { code, steps = [], flow }]) =>
    codePlaces({ code: { ...spec.code, ...code }, steps, flow }).flatMap(({ path, label }) => {
      const at = `: ${message}`.indexOf(`: ${label}:`)
      const [, line, problem] =
        at < 0 ? [] : (/^(\d+)(?::\d+)?:?\s*(.*)/s.exec(message.slice(at + label.length + 1)) ?? [])
      if (line === undefined) return []
      const step = steps[Number(/^steps\[(\d+)\]/.exec(path)?.[1])]?.name
      const isPreferred = scenario === preferred || message.startsWith(`${scenario}: `)
      const error = {
        ...(scenario && { scenario }),
        ...(step && { step }),
        path,
        line: Number(line),
        message: problem!,
      }
      return [{ at, isPreferred, error }]
    }),
  )
  return found.sort((a, b) => a.at - b.at || Number(b.isPreferred) - Number(a.isPreferred))[0]?.error ?? null
}

/** The query of a link to the editor. */
export function codeErrorQuery({ path, ...error }: CodeError): Record<string, string | number> {
  return { code: path, ...error }
}

export function codeErrorInQuery({ code, line, message, scenario, step }: Record<string, unknown>): CodeError | null {
  if (typeof code !== 'string') return null
  return {
    ...(typeof scenario === 'string' && { scenario }),
    ...(typeof step === 'string' && { step }),
    path: code,
    line: Number(line) || 1,
    message: typeof message === 'string' ? message : '',
  }
}
