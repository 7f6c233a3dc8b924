import { globalsOfElement, type ScriptKind } from '../../../java/jmeter-names.ts'
import { textParts } from '../../../java/jmeter-text.ts'
import type { PlanElement } from '../document/plan.ts'
import { languageNamed } from './source.ts'
import { CodeWriter } from './text-code.ts'
import {
  arrowFunction,
  keyOf,
  quoted,
  refusal,
  UnknownCode,
  type CodeOptions,
  type WrittenCode,
} from './written-code.ts'

const KINDS = new Map<string | undefined, ScriptKind>([
  ['PreProcessor', 'pre'],
  ['PostProcessor', 'post'],
  ['Assertion', 'assertion'],
  ['Sampler', 'sampler'],
  ['Timer', 'timer'],
  ['Listener', 'listener'],
])

/** The functions of the adapter that execute them. */
const WRAPPERS: Record<ScriptKind, string> = {
  pre: 'preProcessor',
  post: 'postProcessor',
  assertion: 'assertion',
  sampler: 'scriptSampler',
  timer: 'timer',
  listener: 'listener',
}

export function scriptKindOf({ type }: PlanElement): ScriptKind | null {
  return KINDS.get(/^(?:JSR223|BeanShell|BSF)(\w+)$/.exec(type)?.[1]) ?? null
}

/** One statement that executes a script element. For a timer it is an expression, which gives milliseconds. */
export function codeOfElement(element: PlanElement, options: CodeOptions = {}): WrittenCode {
  const kind = scriptKindOf(element)
  const settings = scriptSettingsOf(element)
  const writer = new CodeWriter({ ...options, key: keyOf(element) })
  let { text } = settings
  try {
    if (kind === null) throw new UnknownCode(element.type)
    const isFile = settings.file !== ''
    if (isFile) text = fileText(settings.file, options)
    const language = languageNamed(settings.language)
    if (language === undefined) throw new UnknownCode(settings.language || 'scriptLanguage')
    const globals = globalsOfElement(kind, element.type.startsWith('BeanShell'))
    const as = kind === 'sampler' || kind === 'timer' ? 'body' : 'statements'
    const parameters =
      settings.parameters && `${writer.name('script')}.Parameters = ${writer.text(textParts(settings.parameters))};\n`
    const isCached = settings.isCached && language !== 'beanshell'
    const code = writer.script(isFile ? [text] : textParts(text), { language, as, globals }, isCached)
    refuseInexact(element, code, text)
    const wrapper = element.type === 'BeanShellSampler' ? 'beanShellSampler' : WRAPPERS[kind]
    const body = arrowFunction(samplerName(writer, code, options) + parameters + code)
    const call = writer.call(wrapper, quoted(element.name), writer.waits ? `async ${body}` : body)
    return { ...writer.finish(writer.waits ? `await ${call}` : call), original: text }
  } catch (error) {
    return refusal(error, text)
  }
}

interface Settings {
  text: string
  file: string
  parameters: string
  language: string
  isCached: boolean
}

export function scriptSettingsOf({ type, properties }: PlanElement): Settings {
  const setting = (name: string, older = name): string => properties.text(name) || properties.text(`${type}.${older}`)
  const isJsr223 = type.startsWith('JSR223')
  // The translation refuses a name that only an earlier execution could have set.
  setting('resetInterpreter')
  const language = setting('scriptLanguage', 'language').trim() || (isJsr223 ? 'groovy' : '')
  return {
    text: setting('script', 'query'),
    file: setting('filename').trim(),
    parameters: setting('parameters'),
    language: type.startsWith('BeanShell') ? 'beanshell' : language,
    isCached: setting('cacheKey') !== 'false' && isJsr223,
  }
}

function fileText(written: string, options: CodeOptions): string {
  const text = options.file?.(written)
  if (text == null) throw new UnknownCode(written, 0)
  return text.replace(/^\uFEFF/, '')
}

/** The step may have another name than its sampler. */
function samplerName(writer: CodeWriter, code: string, { sampler }: CodeOptions): string {
  if (sampler === undefined || !/sampleLabel|sampler\W+(?:get)?name/i.test(code)) return ''
  return `${writer.name('script')}.SampleLabel = ${writer.text(textParts(sampler))};\n`
}

/** Some methods have their effect only in certain places. */
function refuseInexact(element: PlanElement, code: string, text: string): void {
  const statements = code.replace(/^\s*\/\/.*$|^\s*\/\*[^]*?\*\//gm, '')
  const refuse = (pattern: RegExp): void => {
    const [name] = pattern.exec(statements) ?? []
    if (name !== undefined)
      throw new UnknownCode(name, text.split('\n').findIndex((line) => pattern.test(line)) + 1 || 1)
  }
  const kind = scriptKindOf(element)
  const isOfScript = [element, element.parent].some((one) => one !== null && scriptKindOf(one) === 'sampler')
  // A request always counts.
  if (!isOfScript) refuse(/\bsetIgnore\b/)
  if (kind !== 'pre' || !changesOneRequest(element, statements)) refuse(/\b(?:getH|h)eaderManager\b/)
}

/**
 * JMeter merges several header managers into a copy. A change of a single one lasts, which makes no difference only if the
 * script replaces its header before each request of that manager.
 */
function changesOneRequest({ parent }: PlanElement, code: string): boolean {
  const managersIn = ({ children }: PlanElement): number =>
    children.filter(({ type, isEnabled }) => isEnabled && type === 'HeaderManager').length
  let all = 0
  for (let one = parent; one !== null; one = one.parent) all += managersIn(one)
  return all > 1 || (parent !== null && managersIn(parent) === 1 && code.includes('removeHeaderNamed'))
}
