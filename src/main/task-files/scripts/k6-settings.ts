import { AppError, problem, type Problem } from '../../../shared/errors.ts'
import { isUnknownOption, K6_OPTION_NAMES, withUsualNames } from '../../../shared/task/k6-option-names.ts'
import { isRecord } from '../../../shared/records.ts'
import type { ReadScript } from './read-script.ts'
import { lineFinder, optionProblems } from './script-options.ts'
import { K6_SETTINGS, longFlag, type K6Flags, type K6Setting } from '../sources/k6-flags.ts'
import { readBytes } from '../sources/named-files.ts'
import { savedText, type Fields } from '../sources/task-source.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { isSet } from '../../imports/formats/k6-options.ts'
import { readYaml } from '../../../shared/task-text/read-yaml.ts'

/**
 * Combines the settings of a script in the order of k6. From highest to lowest priority: flags, environment variables,
 * the options of the script, the file of `--config`.
 */

/** What flags and environment variables have set. */
export interface K6Settings {
  values: Fields
  /** The flag or variable that set each value, for messages. */
  sources: Record<string, string>
}

/** These options define the load. If the script sets any of them, none is taken from the configuration file. */
const LOAD_OPTIONS = ['duration', 'iterations', 'stages', 'scenarios']

/** Reads the flags and environment variables of k6. Throws AppError `bad-input`. */
export function k6SettingsOf(flags: K6Flags = {}, env: NodeJS.ProcessEnv, notes: Problem[]): K6Settings {
  const settings: K6Settings = { values: {}, sources: {} }
  for (const setting of K6_SETTINGS) {
    const { name, variable = '', ignored } = setting
    const texts = flags[name] ?? [env[variable]?.trim() || []].flat()
    if (texts.length === 0) continue
    const source = flags[name] === undefined ? variable : longFlag(setting.flags!)
    if (ignored === 'warning') notes.push(problem(source, msg('k6.noEffect')))
    if (ignored !== undefined) continue
    settings.values[name] = valueOf(setting, texts, source)
    settings.sources[name] = source
  }
  if (settings.values['summaryMode'] === 'disabled') settings.values['noSummary'] = true
  return settings
}

function valueOf({ name, kind }: K6Setting, texts: readonly string[], source: string): unknown {
  const text = texts.at(-1)!
  const refusal = (hint: string): AppError =>
    new AppError('bad-input', `${source}: "${text}" is not a valid value.`, { hint })
  if (name === 'httpDebug') return text === 'full' ? text : /^(false|0)$/i.test(text) ? '' : 'headers'
  switch (kind) {
    case 'switch':
      if (!/^(true|false|1|0)$/i.test(text)) throw refusal('Write true or false.')
      return /^(true|1)$/i.test(text)
    case 'number':
      if (!/^\d+$/.test(text)) throw refusal('Write a whole number.')
      return Number(text)
    case 'list':
      return texts.flatMap((one) => one.split(',')).flatMap((item) => item.trim() || [])
    case 'text':
      return text
  }
}

/** Returns the options of the run. Throws AppError `bad-input` if the configuration file or a setting is wrong. */
export async function combinedOptions(
  { options, metrics }: ReadScript,
  { values, sources }: K6Settings,
  notes: Problem[],
): Promise<Fields> {
  const path = values['config'] as string | undefined
  const text = path === undefined ? '{}' : savedText(await readBytes(path, sources['config']!), path)
  const configured = path === undefined ? {} : await configuredOptions(text, path, notes)
  const given = onlyOptions(values)
  const problems = [
    ...optionProblems(configured, lineFinder(path ?? '', text), metrics),
    ...optionProblems(given, (name) => sources[name] ?? name),
  ]
  if (problems.length > 0) throw new AppError('bad-input', 'Nothing was sent.', { problems })
  const written = withoutNulls(options)
  if (LOAD_OPTIONS.some((name) => name in written)) for (const name of LOAD_OPTIONS) delete configured[name]
  const { thresholds, ...others } = { ...configured, ...written, ...given }
  return values['noThresholds'] === true || thresholds === undefined ? others : { ...others, thresholds }
}

async function configuredOptions(text: string, path: string, notes: Problem[]): Promise<Fields> {
  const content = await readYaml(text, path)
  if (isRecord(content)) {
    const options = withUsualNames(withoutNulls(content))
    for (const [name, value] of Object.entries(options))
      if (isSet(value) && isUnknownOption(name)) notes.push(problem(name, msg('k6.noEffect')))
    return onlyOptions(options)
  }
  throw new AppError('bad-input', `${path} does not contain k6 options.`, {
    hint: 'Write them as JSON, e.g. { "vus": 10, "duration": "30s" }.',
  })
}

function onlyOptions(values: Fields): Fields {
  return Object.fromEntries(Object.entries(values).filter(([name]) => K6_OPTION_NAMES.includes(name)))
}

/** Removes nulls. `k6 inspect` writes them for unset options, and people save its output as their configuration. */
function withoutNulls(values: Fields): Fields {
  return JSON.parse(JSON.stringify(values, (_, value: unknown) => value ?? undefined)) as Fields
}
