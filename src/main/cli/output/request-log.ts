import { AppError } from '../../../shared/errors.ts'
import { translate } from '../../../shared/locales/translate.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { NodeLog } from '../../app/request-log/node-log.ts'
import type { RequestLogFlags } from '../../task-files/sources/run-flags.ts'
import { EXIT } from './exit-codes.ts'
import { terminalLanguage } from '../../config/language.ts'

/**
 * Executes a command with the request log that its flags ask for, and then says what the log holds. Resolves with the
 * exit code.
 * @param stays the command runs until it is stopped, so it warns as soon as lines are left out.
 */
export async function withRequestLog(
  flags: RequestLogFlags & { lang?: string; quiet?: boolean },
  command: (log: NodeLog | undefined) => Promise<number>,
  { stays = false } = {},
): Promise<number> {
  const { requestLog: file, requestLogFailed: failedOnly, requestLogFormat: format, requestLogLimit: limit } = flags
  const [first, ...further] = [
    ...(file === undefined ? [] : [{ file, failedOnly, format, limit }]),
    ...(flags.measurementLogs ?? []).map((one) => ({ ...one, limit: limit ?? null })),
  ]
  if (file === undefined && (failedOnly ?? format ?? (first === undefined ? limit : undefined)) !== undefined) {
    throw new AppError('bad-input', 'The request log has options, but no file.', {
      hint: 'Add --request-log requests.csv.',
    })
  }
  if (first === undefined) return command(undefined)
  const print = (text: Message, prefix = 'warning: '): void =>
    void process.stderr.write(`${prefix}${translate(terminalLanguage(flags.lang), text)}\n`)
  const { openRequestLog } = await import('../../app/request-log/node-log.ts')
  const log = await openRequestLog(
    first,
    { warn: (text) => stays && print(text), progress: (text) => flags.quiet !== true && print(text, '') },
    further,
  )
  const code = await command(log).catch(async (error: unknown) => {
    for (const warning of (await log.close(true)).warnings) print(warning)
    throw error
  })
  const { written, warnings, hasFailed } = await log.close(stays)
  if (flags.quiet !== true) for (const text of written) print(text, '')
  for (const warning of warnings) print(warning)
  return hasFailed && code === EXIT.passed ? EXIT.outputFailed : code
}
