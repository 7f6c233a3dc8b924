import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { haveTestTools } from '../../../scripts/test-tools.mjs'
import { installProgram } from '../programs.ts'

/** The real Groovy, BeanShell and JEXL, as Debian packages them. */

const JARS = {
  '/usr/share/java/groovy-all.jar': 'groovy',
  '/usr/share/java/bsh.jar': 'libbsh-java',
  '/usr/share/java/commons-jexl3.jar': 'libcommons-jexl3-java',
  '/usr/share/java/commons-logging.jar': 'libcommons-logging-java',
  '/usr/share/java/commons-codec.jar': 'libcommons-codec-java',
  '/usr/share/java/commons-lang3.jar': 'libcommons-lang3-java',
}
/** These versions call the methods of private classes, such as those of `Arrays.asList`. */
const OPENED = ['lang', 'util', 'util.regex', 'math', 'text', 'time', 'security', 'nio.charset']

export interface Script {
  language: 'groovy' | 'beanshell' | 'jexl'
  text: string
  /** What `vars` holds at the start. */
  variables?: Record<string, string>
}

export interface Outcome {
  variables: Record<string, string | null>
  /** `String.valueOf` of the script's value. Missing after an error. */
  value?: string
  error?: string
}

/** Executes all scripts in one JVM. */
export function runRealScripts(scripts: readonly Script[]): Outcome[] {
  if (!haveTestTools(JARS)) throw new Error('Groovy or BeanShell is missing.')
  // Debian's Java 17 prints some doubles with a digit too many (JDK-4511638).
  const java = installProgram('java', ['openjdk=21'])
  const options = [
    ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Dfile.encoding=UTF-8', '-Duser.language=en'],
    ...OPENED.map((name) => `--add-opens=java.base/java.${name}=ALL-UNNAMED`),
    ...['-cp', [...Object.keys(JARS), '/usr/share/groovy/lib/*'].join(':')],
  ]
  const output = execFileSync(java, [...options, join(import.meta.dirname, 'RunScripts.java')], {
    input: JSON.stringify(scripts),
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: 2 ** 28,
  })
  return output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Outcome)
}
