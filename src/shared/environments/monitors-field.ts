import { z } from 'zod'
import { problem, type Problem } from '../errors.ts'
import { msg } from '../messages/en/monitor-fields.ts'
import { messageOfField } from '../messages/message.ts'
import { isRecord } from '../records.ts'
import { MASK } from '../task/masking.ts'
import type { MonitorSpec } from '../task/monitor.ts'
import { mapMonitorTexts } from '../task/monitors/filled-monitors.ts'
import { monitorProblems } from '../task/schema/monitor-problems.ts'
import { monitorList } from '../task/schema/monitor-schema.ts'
import { maskMonitor, maskMonitorRequest } from '../task/secrets/mask-monitors.ts'

/** The `monitors` of an environment. They cannot contain secrets, only name them. */
export const monitorsField = z
  .preprocess((list) => (Array.isArray(list) ? list.map(withBoolean) : list), monitorList)
  .superRefine((monitors, context) => {
    if (context.issues.length > 0) return
    for (const found of [...monitorProblems(monitors, null), ...monitors.flatMap(writtenSecrets)]) {
      const [, ...path] = found.path.match(/[^.[\]"]+/g)!.map((part) => (/^\d+$/.test(part) ? Number(part) : part))
      context.addIssue({
        code: 'custom',
        path,
        params: { message: messageOfField(found, 'message'), hint: messageOfField(found, 'hint') },
      })
    }
  })

/** All values in the file of the environments are read as text. */
function withBoolean(monitor: unknown): unknown {
  return isRecord(monitor) && (monitor['insecure'] === 'true' || monitor['insecure'] === 'false')
    ? { ...monitor, insecure: monitor['insecure'] === 'true' }
    : monitor
}

function writtenSecrets(monitor: MonitorSpec, index: number): Problem[] {
  const found: Problem[] = []
  const hint = msg('monitors.useSecret', { example: '{{env.TOKEN}}' })
  const masked = maskMonitorRequest(maskMonitor(monitor), (value) => value.includes('{{'))
  mapMonitorTexts(masked, (text, path) => {
    if (text.includes(MASK)) found.push(problem(`monitors[${index}].${path}`, msg('monitors.secretWritten'), hint))
    return text
  })
  return found
}
