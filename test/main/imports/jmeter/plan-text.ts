import { importText } from '../../../../src/main/imports/import-text.ts'
import type { ReadFile } from '../../../../src/main/imports/common/notes.ts'
import type { Imported, ImportInput } from '../../../../src/shared/contract/contract.ts'

/** Writes small test plans as JMeter saves them. */

type Setting = string | number | boolean | Settings | (string | string[] | Settings)[]
interface Settings {
  [name: string]: Setting
}

function escaped(text: string): string {
  return text.replace(/&/g, '&amp;').replace(/</g, '&lt;').replace(/"/g, '&quot;')
}

function written(name: string, value: Setting): string {
  const at = `name="${escaped(name)}"`
  if (typeof value === 'string') return `<stringProp ${at}>${escaped(value)}</stringProp>`
  if (typeof value === 'number') return `<intProp ${at}>${value}</intProp>`
  if (typeof value === 'boolean') return `<boolProp ${at}>${value}</boolProp>`
  if (!Array.isArray(value)) return `<elementProp ${at} elementType="X">${settingsText(value)}</elementProp>`
  const items = value.map((one, i) =>
    Array.isArray(one)
      ? `<collectionProp name="${i}">${one.map((cell, k) => written(String(k), cell)).join('')}</collectionProp>`
      : written(typeof one === 'string' ? String(i) : '', one),
  )
  return `<collectionProp ${at}>${items.join('')}</collectionProp>`
}

function settingsText(settings: Settings): string {
  return Object.entries(settings)
    .map(([name, value]) => written(name, value))
    .join('')
}

/** An element and its children. */
export function element(type: string, name: string, settings: Settings = {}, ...children: string[]): string {
  return `<${type} guiclass="${type}Gui" testclass="${type}" testname="${escaped(name)}" enabled="true">${settingsText(settings)}</${type}><hashTree>${children.join('')}</hashTree>`
}

export function disabled(text: string): string {
  return text.replace('enabled="true"', 'enabled="false"')
}

export function argumentsOf(values: Record<string, string>, encoded = true): Settings {
  return {
    'Arguments.arguments': Object.entries(values).map(([name, value]) => ({
      'HTTPArgument.always_encode': encoded,
      'Argument.name': name,
      'Argument.value': value,
      'Argument.metadata': '=',
    })),
  }
}

/** `GET /orders`, with further settings of the sampler. */
export function http(name: string, line: string, settings: Settings = {}, ...children: string[]): string {
  const [method = '', path = ''] = line.split(' ')
  return element(
    'HTTPSamplerProxy',
    name,
    {
      'HTTPSampler.method': method,
      'HTTPSampler.path': path,
      'HTTPSampler.follow_redirects': true,
      'HTTPSampler.use_keepalive': true,
      ...settings,
    },
    ...children,
  )
}

export function rawBody(text: string): Settings {
  return { 'HTTPSampler.postBodyRaw': true, 'HTTPsampler.Arguments': argumentsOf({ '': text }, false) }
}

export function headers(values: Record<string, string>): string {
  return element('HeaderManager', 'Headers', {
    'HeaderManager.headers': Object.entries(values).map(([name, value]) => ({
      'Header.name': name,
      'Header.value': value,
    })),
  })
}

interface Users {
  users?: number | string
  loops?: number | string
  ramp?: number | string
  seconds?: number | string
  name?: string
}

export function group(
  { users = 1, loops = 1, ramp = 0, seconds, name = 'Users' }: Users,
  ...children: string[]
): string {
  return element(
    'ThreadGroup',
    name,
    {
      'ThreadGroup.on_sample_error': 'continue',
      'ThreadGroup.main_controller': { 'LoopController.loops': String(loops) },
      'ThreadGroup.num_threads': String(users),
      'ThreadGroup.ramp_time': String(ramp),
      ...(seconds === undefined ? {} : { 'ThreadGroup.scheduler': true, 'ThreadGroup.duration': String(seconds) }),
    },
    ...children,
  )
}

/** All requests of these plans go to http://shop.test:8080 unless they say otherwise. */
export function plan(variables: Record<string, string>, ...children: string[]): string {
  const defaults = element('ConfigTestElement', 'Defaults', {
    'HTTPSampler.domain': 'shop.test',
    'HTTPSampler.port': '8080',
  })
  const top = element(
    'TestPlan',
    'Shop',
    { 'TestPlan.user_defined_variables': argumentsOf(variables) },
    defaults,
    ...children,
  )
  return `<?xml version="1.0" encoding="UTF-8"?>\n<jmeterTestPlan version="1.2"><hashTree>${top}</hashTree></jmeterTestPlan>`
}

export function importPlan(text: string, options: Partial<ImportInput> = {}, readFile?: ReadFile): Promise<Imported> {
  return importText({ format: 'auto', text, ...options }, readFile)
}

/** Imports requests of a single virtual user. */
export function importGroup(...children: string[]): Promise<Imported> {
  return importPlan(plan({}, group({}, ...children)))
}

export function readerOf(files: Record<string, string>): ReadFile {
  return (path) => {
    if (!Object.hasOwn(files, path)) throw new Error('there is no such file', { cause: { code: 'ENOENT' } })
    return Buffer.from(files[path]!)
  }
}
