// Finds the files of other tools in a folder, and knows how each tool runs one, and how Stampede runs the same.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { parse, stringify } from 'yaml'
import { isArtillery } from '../../../src/main/imports/artillery/script.ts'
import { record } from '../../../src/main/imports/common/foreign.ts'
import { isCollection } from '../../../src/main/imports/postman/postman.ts'
import { isPostmanEnvironmentText } from '../../../src/shared/imports/postman-environment.ts'
import { runArtillery } from '../artillery/artillery.ts'
import { bruCommand } from '../bruno/compare.ts'
import { forHttpyac, httpyacCommand } from '../http/compare.ts'
import { JMeter } from '../jmeter/jmeter.ts'
import { runNewman } from '../postman/newman.ts'
import { installPackages, runIn, STAMPEDE, TIME_LIMIT_MS } from '../programs.ts'

export type ToolName = 'JMeter' | 'newman' | 'bru' | 'httpyac' | 'Artillery'

export interface PublicFile {
  /** From the given folder. For Bruno, the folder of the collection. */
  path: string
  tool: ToolName
}

/** Which tool a file belongs to. Null for data, environments and everything else. */
export function toolOf(name: string, read: () => string): ToolName | null {
  if (name.endsWith('.jmx')) return 'JMeter'
  if (/\.(?:http|rest)$/.test(name)) return 'httpyac'
  if (!/\.(?:json|ya?ml)$/.test(name)) return null
  try {
    const isJson = name.endsWith('.json')
    const text = read().replace(/^\uFEFF/, '')
    const document = record(isJson ? JSON.parse(text) : parse(text, { logLevel: 'error' }))
    return isArtillery(document) ? 'Artillery' : isJson && isCollection(document) ? 'newman' : null
  } catch {
    // A broken collection must be listed, with what its tool says about it.
    return name.includes('postman_collection') ? 'newman' : null
  }
}

export function filesIn(folder: string, below = '.'): PublicFile[] {
  const entries = readdirSync(join(folder, below), { withFileTypes: true })
  if (entries.some(({ name }) => name === 'bruno.json' || name === 'opencollection.yml'))
    return [{ path: below, tool: 'bru' }]
  return entries
    .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
    .sort((a, b) => a.name.localeCompare(b.name, 'en'))
    .flatMap((entry) => {
      const path = join(below, entry.name)
      if (entry.isDirectory()) return filesIn(folder, path)
      const tool = entry.isFile() ? toolOf(entry.name, () => readFileSync(join(folder, path), 'utf8')) : null
      return tool === null ? [] : [{ path, tool }]
    })
}

/** The name of the first Postman environment beside a collection. */
function postmanEnvironmentOf(collection: string): string | undefined {
  const folder = dirname(collection)
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isFile() && entry.name.endsWith('.json'))
    .map(({ name }) => name)
    .sort()
    .find((name) => isPostmanEnvironmentText(readFileSync(join(folder, name), 'utf8')))
}

/** The name of the first environment of a Bruno collection. */
function brunoEnvironmentOf(collection: string): string | undefined {
  const folder = join(collection, 'environments')
  const names = existsSync(folder) ? readdirSync(folder).sort() : []
  return names.find((name) => /\.(?:bru|yml)$/.test(name))?.replace(/\.\w+$/, '')
}

function withProperty(xml: string, name: string, value: string | number): string {
  const property = new RegExp(`<(\\w+Prop) name="${name.replaceAll('.', '\\.')}"(?:/>|>[^<]*</\\1>)`, 'g')
  return xml.replace(property, `<stringProp name="${name}">${value}</stringProp>`)
}

/** Turns the thread groups that have a schedule of users into ordinary ones, with the same action after an error. */
function withPlainGroups(xml: string): string {
  const scheduled = /<([\w.]+\.(?:Ultimate|Stepping|Concurrency)ThreadGroup)\s([^>]*)>([^]*?)<\/\1>/g
  return xml.replace(scheduled, (_, __, attributes: string, inner: string) => {
    const kept = attributes.match(/\b(?:testname|enabled)="[^"]*"/g) ?? []
    const onError = /<stringProp name="ThreadGroup\.on_sample_error">[^<]*<\/stringProp>/.exec(inner)?.[0] ?? ''
    return `<ThreadGroup guiclass="ThreadGroupGui" testclass="ThreadGroup" ${kept.join(' ')}>${onError}
      <stringProp name="ThreadGroup.num_threads"/>
      <elementProp name="ThreadGroup.main_controller" elementType="LoopController">
        <boolProp name="LoopController.continue_forever">false</boolProp><stringProp name="LoopController.loops"/>
      </elementProp></ThreadGroup>`
  })
}

/**
 * Gives each thread group one user, who starts at once. Groups for setUp and tearDown make one iteration. Backend Listeners
 * are disabled, because their requests only report results.
 */
export function smallPlan(xml: string, iterations: number): string {
  const quiet = xml.replace(/<BackendListener\s[^>]*>/g, (tag) =>
    tag.replace(/\senabled="\w*"/, '').replace(/\s/, ' enabled="false" '),
  )
  return withPlainGroups(quiet).replace(
    /<(ThreadGroup|SetupThreadGroup|PostThreadGroup)\s[^]*?<\/\1>/g,
    (group, kind) => {
      const properties = {
        'ThreadGroup.num_threads': 1,
        'ThreadGroup.ramp_time': 0,
        'LoopController.loops': kind === 'ThreadGroup' ? iterations : 1,
      }
      return Object.entries(properties)
        .reduce((text, [name, value]) => withProperty(text, name, value), group)
        .replace(/(?<=name="ThreadGroup\.scheduler">)true/, 'false')
    },
  )
}

/** Lets one user arrive each second. Artillery chooses scenarios by chance, so only the first stays. */
export function smallScript(text: string, iterations: number): string {
  const script = parse(text, { logLevel: 'error' })
  const config = { ...script.config, phases: [{ duration: iterations, arrivalRate: 1 }] }
  const small = { ...script, config, scenarios: script.scenarios?.slice(0, 1) }
  return /^\s*\{/.test(text) ? JSON.stringify(small) : stringify(small)
}

export interface Ending {
  /** Whether a request or a test has failed. Null if the tool does not tell. */
  hasFailed: boolean | null
  output: string
}

/** Its functions get the absolute path of a copy, which they may change. */
interface Tool {
  /** Needs the network, so it is called before the isolation. */
  install: () => unknown
  /** Returns the text of a file that has a load of its own, with a small one. */
  scaledDown?: (text: string, iterations: number) => string
  /** Whether several users of the scaled-down file send at the same time, so that the order is left to chance. */
  hasSeveralUsers?: (text: string) => boolean
  theirs: (path: string, iterations: number) => Promise<Ending>
  ours: (path: string, iterations: number) => ReturnType<typeof runIn>
}

/** The recording server has one certificate for all hosts, and stands for public addresses too. */
const OURS = [...STAMPEDE, '--insecure', '--allow-host', '*', '--threshold', 'failures < 1']

const oneUser = (iterations: number): string[] => ['--users', '1', '-n', String(iterations)]
const flag = (name: string, value: string | undefined): string[] => (value === undefined ? [] : [name, value])
const byExitCode = ({ code, output }: { code: number; output: string }): Ending => ({ hasFailed: code !== 0, output })

function inStampede(path: string, ...flags: string[]): ReturnType<typeof runIn> {
  return runIn(dirname(path), [...OURS, path, ...flags])
}

/** Each plan gets its own JVM, because its scripts can change anything there. */
async function inJMeter(path: string): Promise<Ending> {
  const jmeter = new JMeter()
  const limit = setTimeout(() => jmeter.close(), TIME_LIMIT_MS)
  try {
    const samples = await jmeter.run(path)
    return { hasFailed: samples.some(({ isFailed }) => isFailed), output: readFileSync(jmeter.log, 'utf8') }
  } catch (error) {
    return { hasFailed: null, output: (error as Error).message }
  } finally {
    clearTimeout(limit)
    jmeter.close()
  }
}

export const TOOLS: Record<ToolName, Tool> = {
  JMeter: {
    install: () => new JMeter().close(),
    scaledDown: smallPlan,
    hasSeveralUsers: (xml) => (xml.match(/<ThreadGroup\s(?![^>]*enabled="false")/g) ?? []).length > 1,
    theirs: inJMeter,
    ours: (path) => inStampede(path),
  },
  newman: {
    install: () => installPackages(join(import.meta.dirname, '../postman/newman')),
    async theirs(path, iterations) {
      const flags = ['--insecure', '-n', String(iterations), ...flag('-e', postmanEnvironmentOf(path))]
      return byExitCode(await runNewman(dirname(path), [path, ...flags]))
    },
    ours: (path, iterations) => inStampede(path, ...oneUser(iterations), ...flag('--env', postmanEnvironmentOf(path))),
  },
  bru: {
    install: bruCommand,
    async theirs(path, iterations) {
      const flags = ['--insecure', '--iteration-count', String(iterations), ...flag('--env', brunoEnvironmentOf(path))]
      return byExitCode(await runIn(path, [...bruCommand(), 'run', '--noproxy', ...flags]))
    },
    ours: (path, iterations) => inStampede(path, ...oneUser(iterations), ...flag('--env', brunoEnvironmentOf(path))),
  },
  // It cannot repeat a file as a whole.
  httpyac: {
    install: httpyacCommand,
    async theirs(path) {
      writeFileSync(path, forHttpyac(readFileSync(path, 'utf8')))
      const send = ['send', '--all', '--insecure', '-o', 'short', basename(path)]
      return byExitCode(await runIn(dirname(path), [...httpyacCommand(), ...send]))
    },
    ours: (path) => inStampede(path, ...oneUser(1)),
  },
  Artillery: {
    install: () => installPackages(join(import.meta.dirname, '../artillery/artillery')),
    scaledDown: smallScript,
    hasSeveralUsers: () => true,
    // Its exit code ignores failed requests.
    theirs: async (path) => ({ ...(await runArtillery(dirname(path), ['--insecure', path])), hasFailed: null }),
    ours: (path) => inStampede(path),
  },
}
