import { AppError, problem } from '../../shared/errors.ts'
import { ofEach } from '../../shared/records.ts'
import { ONCE, parseTemplate } from '../../shared/task/expressions/template-text.ts'
import type { TaskSpec } from '../../shared/task/task.ts'
import { variableValue } from '../engine/request/variables.ts'

/** Replaces `{{once uuid}}` and the like in `vars`, so that all users, scenarios and nodes of a run get the same value. */
export function withRunValues(spec: TaskSpec): TaskSpec {
  const parts = [spec, ...Object.values(spec.scenarios ?? {})]
  if (parts.every(({ vars = {} }) => Object.values(vars).every((text) => text.search(ONCE) < 0))) return spec
  return { ...drawnIn(spec), ...(spec.scenarios && { scenarios: ofEach(spec.scenarios, drawnIn) }) }
}

function drawnIn<Part extends Pick<TaskSpec, 'vars'>>(part: Part): Part {
  if (part.vars === undefined) return part
  return {
    ...part,
    vars: ofEach(part.vars, (text, name) => text.replace(ONCE, (_, inner: string) => drawn(inner, name))),
  }
}

function drawn(variable: string, name: string): string {
  const parsed = parseTemplate(`{{${variable}}}`, { vars: [], env: [], data: {} })
  if (!parsed.ok)
    throw new AppError('bad-input', parsed.message, {
      problems: [problem(`vars.${name}`, parsed.message, parsed.hint)],
    })
  const sources = { vars: {}, env: {}, seed: Math.floor(Math.random() * 2 ** 32), data: new Map() }
  return parsed.parts
    .map((part) => (typeof part === 'string' ? part : variableValue(part, sources, 0).text(1)))
    .join('')
}
