import { execFileSync, spawn, type ChildProcess } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, openSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { haveTestTools } from '../../../scripts/test-tools.mjs'

/** The real JMeter, as Debian packages it, with stand-ins for newer elements and functions in `newer/`. */

const HOME = '/usr/share/jmeter'
/** The libraries that `newer/` needs, and their packages. */
const LIBRARIES = {
  '/usr/share/java/groovy-all.jar': 'groovy',
  '/usr/share/java/commons-jexl3.jar': 'libcommons-jexl3-java',
  '/usr/share/java/json-path.jar': 'libjsonpath-java',
  '/usr/share/java/json-smart.jar': 'libjson-smart-java',
  '/usr/share/java/accessors-smart.jar': 'libjson-smart-java',
  '/usr/share/java/slf4j-api.jar': 'libslf4j-java',
  '/usr/share/java/javassist.jar': 'libjavassist-java',
}
const JARS = [`${HOME}/lib/*`, `${HOME}/lib/ext/*`, `${HOME}/bin/ApacheJMeter.jar`, ...Object.keys(LIBRARIES)].join(':')
const PACKAGES = {
  javac: 'default-jdk-headless',
  [`${HOME}/bin/ApacheJMeter.jar`]: 'jmeter',
  [`${HOME}/lib/ext/ApacheJMeter_http.jar`]: 'jmeter-http',
  [`${HOME}/lib/ext/ApacheJMeter_java.jar`]: 'jmeter-java',
  ...LIBRARIES,
}
const SOURCES = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.java'))
  .map((name) => join(import.meta.dirname, name))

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
    const options = ['-Djava.awt.headless=true', `-Djmeter.home=${HOME}`, '-Dfile.encoding=UTF-8']
    const cheap = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:+DisableExplicitGC', '-XX:MetaspaceSize=512m']
    this.#process = spawn('java', [...options, ...cheap, '-cp', [compiled(), JARS, ...jars].join(':'), 'RunPlans'], {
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
function compiled(): string {
  if (!haveTestTools(PACKAGES)) throw new Error('JMeter is missing.')
  const hash = createHash('sha256').update(SOURCES.map((file) => readFileSync(file)).join(''))
  const folder = join(import.meta.dirname, '../../../node_modules/.cache', `jmeter-${hash.digest('hex').slice(0, 12)}`)
  if (existsSync(join(folder, 'org'))) return folder
  mkdirSync(folder, { recursive: true })
  execFileSync('javac', ['-nowarn', '-proc:none', '-cp', JARS, '-d', folder, ...SOURCES], { stdio: 'inherit' })
  execFileSync('java', ['-cp', `${JARS}:${folder}`, 'newer.Patches', folder], { stdio: 'inherit' })
  return folder
}
