import { withLogPipes } from '../../system/log-pipe.ts'
import { K6_SETTINGS } from '../../task-files/sources/k6-flags.ts'
import type { RunFlags } from '../../task-files/sources/run-flags.ts'
import { EXIT } from './exit-codes.ts'
import { ScriptLog } from './script-log.ts'
import { terminalLanguage } from '../../config/language.ts'

/**
 * Executes a command, and writes the logs of the scripts that it runs. Resolves with the exit code.
 */
export async function withScriptLog(flags: RunFlags, command: () => Promise<number>): Promise<number> {
  const valueOf = (name: string): string | undefined => {
    const { variable = '' } = K6_SETTINGS.find((setting) => setting.name === name)!
    return (flags.k6?.[name]?.at(-1) ?? process.env[variable]?.trim()) || undefined
  }
  const options = {
    consoleOutput: valueOf('consoleOutput'),
    logFormat: valueOf('logFormat'),
    logOutput: valueOf('logOutput'),
    verbose: valueOf('verbose') === 'true',
  }
  const log = new ScriptLog(options, terminalLanguage(flags.lang))
  const wantsAll = options.verbose || options.consoleOutput !== undefined || /^file=/.test(options.logOutput ?? '')
  try {
    const code = await withLogPipes((entry) => log.write(entry), command, wantsAll)
    return log.hasFailed && code === EXIT.passed ? EXIT.outputFailed : code
  } finally {
    log.close()
  }
}
