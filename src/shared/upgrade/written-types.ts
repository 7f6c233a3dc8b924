import { isRecord, ofEach } from '../records.ts'
import { drawTemplates } from '../task/draw.ts'
import { isNumeric } from '../task/expressions/generated-values.ts'
import { DRAWN, parseTemplate, variablesOf, type TemplatePart } from '../task/expressions/template-text.ts'
import { isJsonText } from '../task/expressions/value-types.ts'
import { blocksIn } from '../task/steps/flow.ts'
import type { TaskSpec } from '../task/task.ts'
import { withTextsNamed } from './code-texts.ts'
import { mapTaskAndScenarios, taskAndScenarios } from '../task/parts.ts'

type Part = Pick<Partial<TaskSpec>, 'vars' | 'env' | 'draw' | 'flow' | 'steps' | 'code'>

const AS_JSON = /\{\{\s*json\s+((?:vars|env|draw|step)\.[\w-]+)\s*\}\}/g
/** The fields in which `{{json …}}` works. */
const TEMPLATES = new Set(['body', 'message', 'send', 'value'])
const UNKNOWN = '?'
/** Values of a flow can refer to each other in a circle. */
const MAX_DEPTH = 8

/**
 * In format 1, `{{json …}}` took a value of `vars`, `env`, `draw` or the flow for what it looked like, and code got it as
 * text. Now one that looked like JSON is inserted without `json`, a CSV file that it comes from has `cast`, and code has
 * `asText`.
 */
export function withFormerWrittenTypes(spec: TaskSpec): TaskSpec {
  const cast = new Set<string>()
  const changed = <T extends Part>(part: T): T => {
    const sources = sourcesOf(spec, part)
    const inserted = (written: string, name: string): string => {
      const samples = samplesOf(name, sources, cast, 0)
      return samples.every(isJsonText) ? `{{${name}}}` : written
    }
    const visit = (value: unknown, key: string): unknown => {
      if (typeof value === 'string') return TEMPLATES.has(key) ? value.replace(AS_JSON, inserted) : value
      if (Array.isArray(value)) return value.map((one) => visit(one, key))
      if (!isRecord(value)) return value
      // A first value, which a step or code replaces later, needs its own type.
      const isFirst = sources.get(`step.${String(value['set'])}`)?.includes(UNKNOWN) === true
      const literal = String(value['value'])
      return isFirst && /^[\w.-]+$/.test(literal) && isJsonText(literal)
        ? { ...value, value: `{{pick ${literal}}}` }
        : ofEach(value, visit)
    }
    return ofEach(part as Record<string, unknown>, (value, key) =>
      key === 'request' || key === 'steps' || key === 'flow' ? visit(value, key) : value,
    ) as T
  }
  const sent = mapTaskAndScenarios(spec, changed)
  const data =
    spec.data && ofEach(spec.data, (file, name) => (cast.has(name) && file.csv ? { ...file, cast: true } : file))
  return withTexts({ ...sent, ...(data && { data }) })
}

/** The templates that give a named value, by its name. */
function sourcesOf(task: Part, own: Part): Map<string, string[]> {
  const sources = new Map<string, string[]>()
  for (const { vars = {}, env = {}, draw } of [task, own])
    for (const [group, values] of Object.entries({ vars, env, draw: drawTemplates(draw) }))
      for (const [name, text] of Object.entries(values))
        sources.set(`${group}.${name}`, [group === 'vars' ? text.replace(/\{\{\s*once\s/g, '{{') : text])
  const blocks = blocksIn(own.flow)
  const puts = taskAndScenarios(task as Partial<TaskSpec>)
    .flatMap(({ flow }) => blocksIn(flow))
    .filter((one) => 'put' in one)
  const add = (name: string, text: string): void =>
    void sources.set(`step.${name}`, [...(sources.get(`step.${name}`) ?? []), text])
  const code = blocks.length === 0 ? '' : JSON.stringify([own.steps, own.flow, own.code, task.code])
  const hasOtherSource = (name: string): boolean =>
    own.steps?.some(({ extract = {} }) => name in extract) === true ||
    code.includes(`set('${name}'`) ||
    code.includes(`set(\\"${name}\\"`)
  for (const block of blocks) {
    if ('set' in block) add(block.set, block.value)
    if ('set' in block && hasOtherSource(block.set)) add(block.set, UNKNOWN)
    if ('count' in block) add(block.count, (block.digits ?? 1) > 1 ? '01' : '1')
    if ('take' in block) for (const { put, value } of puts) if (put === block.take) add(block.as, value)
  }
  return sources
}

/**
 * Texts that stand for all that a value can be. One that is not known gives a text that is no JSON.
 * @param cast receives the data files whose cell is the whole value.
 */
function samplesOf(name: string, sources: Map<string, string[]>, cast: Set<string>, depth: number): string[] {
  const templates = depth < MAX_DEPTH ? sources.get(name) : undefined
  return (templates ?? [UNKNOWN]).flatMap((template) => {
    const parsed = parseTemplate(template)
    const parts = parsed.ok ? parsed.parts : [template]
    const samplesOfPart = (part: TemplatePart): string[] => {
      if (typeof part === 'string') return [part]
      if (part.kind === 'pick') return part.values
      if (part.kind === 'digits') return ['0'.repeat(part.length), '9'.repeat(part.length)]
      if (part.kind === 'int') return [part.from, part.to].map((n) => String(n).padStart(part.digits ?? 1, '0'))
      if (part.kind === 'date' && /^yy(?:yy|MM|dd|HH|mm|ss)*$/.test(part.format))
        return ['2'.repeat(part.format.length)]
      if (part.kind === 'vars' || part.kind === 'env' || part.kind === 'step')
        return samplesOf(`${part.kind}.${part.name}`, sources, cast, depth + 1)
      if (part.kind !== 'data') return [isNumeric(part) ? '1' : UNKNOWN]
      if (part.data === DRAWN) return samplesOf(`${DRAWN}.${part.column}`, sources, cast, depth + 1)
      if (parts.length === 1) cast.add(part.data)
      return [UNKNOWN]
    }
    const all = parts.map((part) => [...new Set(samplesOfPart(part))])
    const count = Math.max(1, ...all.map(({ length }) => length))
    return Array.from({ length: count }, (_, i) => all.map((samples) => samples[i % samples.length]).join(''))
  })
}

function withTexts(spec: TaskSpec): TaskSpec {
  const parts: Part[] = taskAndScenarios(spec)
  const isOwn = (value: string): boolean => !variablesOf(value).some(({ kind }) => kind === 'step')
  const names = [
    ...parts.flatMap(({ draw = {} }) => Object.keys(draw).map((name) => `${DRAWN}.${name}`)),
    ...parts
      .flatMap(({ flow }) => blocksIn(flow))
      .flatMap((one) => ('count' in one ? one.count : 'set' in one && isOwn(one.value) ? one.set : [])),
    ...Object.values(spec.data ?? {}).flatMap(({ cast, columns = [] }) => (cast === true ? columns : [])),
  ]
  return withTextsNamed(spec, names)
}
