import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { CACHE, Skipped } from '../programs.ts'

/** The real JMeter, from the installation that `JMETER_HOME` names. */

const VERSION = '5.6.3'
const SOURCES = ['PlanRunner.java', 'RunPlans.java'].map((name) => join(import.meta.dirname, name))
/** What JMeter's own start script opens, apart from the window's packages. */
const OPENED = ['lang', 'lang.invoke', 'lang.reflect', 'util', 'text']

export function jmeterHome(): string {
  const given = process.env['JMETER_HOME'] ?? ''
  if (given === '')
    throw new Skipped(`JMETER_HOME is not set. Unpack Apache JMeter ${VERSION}, and set it to that folder.`)
  const home = resolve(process.env['INIT_CWD'] ?? '.', given)
  const lib = join(home, 'lib')
  const jars = existsSync(lib) ? readdirSync(lib) : []
  const found = jars.map((name) => /^jorphan-(.+)\.jar$/.exec(name)?.[1]).find(Boolean)
  if (found !== VERSION)
    throw new Error(`JMETER_HOME must be JMeter ${VERSION}, but ${home} has ${found ?? 'no lib/jorphan-VERSION.jar'}.`)
  return home
}

const jarsIn = (home: string): string[] => ['lib/*', 'lib/ext/*', 'bin/ApacheJMeter.jar'].map((one) => join(home, one))

export interface Sample {
  label: string
  /** The thread group and the number of the thread: `Users 1-3`. */
  thread: string
  status: string
  isFailed: boolean
  /** The sum of a transaction controller. */
  isTransaction: boolean
  /** Failed samplers: itself, or those in a transaction with a parent sample, which are not listed. */
  failures: number
  /** What timers and Flow Control Actions have asked for since the previous sample of the thread. */
  pauseMs: number
  /** Its response time. */
  ms: number
}

/** One JVM for any number of plans, also at the same time. */
export class JMeter {
  /** The file with JMeter's own log. */
  readonly log = join(tmpdir(), `stampede-jmeter-${process.pid}.log`)
  readonly #process: ChildProcess
  readonly #running = new Map<string, PromiseWithResolvers<Sample[]>>()
  #plans = 0

  /** @param jars further libraries that the scripts of a plan need. */
  constructor(jars: string[] = []) {
    const home = jmeterHome()
    const options = [
      ...['-Djava.awt.headless=true', `-Djmeter.home=${home}`, '-Dfile.encoding=UTF-8', '-Duser.language=en'],
      ...['-Dlog4j2.level=WARN', '-Dlog4j2.disable.jmx=true', '-Dsun.net.http.allowRestrictedHeaders=true'],
      ...OPENED.map((name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`),
      ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:+DisableExplicitGC', '-XX:MetaspaceSize=512m'],
    ]
    const classes = [compiled(home), ...jarsIn(home), ...jars].join(delimiter)
    this.#process = spawn('java', [...options, '-cp', classes, 'RunPlans'], {
      stdio: ['pipe', 'pipe', openSync(this.log, 'w')],
    })
    createInterface(this.#process.stdout!).on('line', (line) => {
      const [id = '', outcome, text = ''] = line.split('\t')
      if (outcome === 'done') this.#running.get(id)?.resolve(JSON.parse(text) as Sample[])
      else this.#running.get(id)?.reject(new Error(`JMeter cannot run the plan: ${text}`))
      this.#running.delete(id)
    })
    this.#process.on('close', () => {
      for (const { reject } of this.#running.values()) reject(new Error(`JMeter has ended; see ${this.log}.`))
    })
  }

  run(file: string): Promise<Sample[]> {
    const [id, result] = [String(++this.#plans), Promise.withResolvers<Sample[]>()]
    this.#running.set(id, result)
    this.#process.stdin!.write(`${id}\t${resolve(file)}\n`)
    return result.promise
  }

  /** Also ends the plans that are still running. */
  close(): void {
    this.#process.stdin!.end()
  }
}

/** Returns the folder with the classes. */
function compiled(home: string): string {
  if (!haveTestTools({ javac: 'default-jdk-headless' })) throw new Error('A JDK is missing.')
  const hash = createHash('sha256').update(SOURCES.map((file) => readFileSync(file)).join(''))
  const folder = join(CACHE, `jmeter-${hash.digest('hex').slice(0, 12)}`)
  if (existsSync(join(folder, 'RunPlans.class'))) return folder
  mkdirSync(folder, { recursive: true })
  const classes = jarsIn(home).join(delimiter)
  execFileSync('javac', ['-nowarn', '-proc:none', '-cp', classes, '-d', folder, ...SOURCES], { stdio: 'inherit' })
  return folder
}
