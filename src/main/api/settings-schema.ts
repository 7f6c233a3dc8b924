import { msg } from '../../shared/messages/en/api.ts'
import { MIN_DURATION_MS, MOST } from '../../shared/contract/default-settings.ts'
import type { Text } from '../../shared/messages/message.ts'
import { z } from 'zod'
import { NAMESPACE, holdsPassword } from '../../shared/cluster/redis-address.ts'
import { field, readCount, readRate, type Refuse } from '../../shared/task/schema/parts/task-fields.ts'

/** Validates changes of the settings. */

const MAX_LINES = 1000
/** Shorter secrets could be found by brute force. */
const MIN_SECRET = 16
const lines = z.array(z.string().max(500)).max(MAX_LINES)

/** From 0 (never master) to 100. */
export const priority = field((value, refuse) => readCount(0, 100)(value, refuse), {
  type: 'integer',
  minimum: 0,
  maximum: 100,
  description: 'Preference as master, from 0 (never) to 100.',
})

const maxRate = field((value, refuse) => readRate(value, refuse), {
  type: ['number', 'string'],
  description: 'Highest rate of this node, in requests per second.',
})
const limits = z.strictObject({
  maxRate: maxRate.nullable().optional(),
  maxDurationMs: z.int().min(MIN_DURATION_MS).nullable().optional(),
  maxInFlight: z.int().min(1).max(MOST.maxInFlight).nullable().optional(),
  stopAtErrors: z.number().min(0).max(1).nullable().optional(),
  threads: z.int().min(1).max(MOST.threads).nullable().optional(),
})

const address = field(readAddress, { type: 'string', description: 'Address of Redis, without user and password.' })
const namespace = field(
  readMatching(NAMESPACE, (value) => msg('settings.namespaceInvalid', { value }), msg('namespace.example')),
  { type: 'string' },
)
const username = z.string().max(MOST.username)
const ca = field(
  readMatching(
    /^$|-----BEGIN CERTIFICATE-----/,
    (value) => msg('settings.certificateInvalid', { value }),
    msg('settings.certificateExample'),
    65_536,
  ),
  { type: 'string' },
)
const nodeName = field(
  readMatching(
    /^[^\p{Cc}]{0,64}$/u,
    (value) => msg('settings.nodeNameInvalid', { value }),
    msg('settings.nodeNameLength'),
  ),
  { type: 'string' },
)
const password = z.string().min(1).max(MOST.password)
export const clusterSecret = field(
  readMatching(
    new RegExp(`^.{${MIN_SECRET},1024}$`, 's'),
    () => msg('settings.secretInvalid'),
    msg('settings.secretLength', { least: MIN_SECRET }),
    1024,
  ),
  { type: 'string', minLength: MIN_SECRET },
)

const redis = {
  address: address.optional(),
  namespace: namespace.optional(),
  username: username.optional(),
  ca: ca.optional(),
}

export const redisTest = (): z.ZodObject =>
  z.strictObject({ ...redis, password: password.optional(), secret: clusterSecret.optional() })

export const settingsChange = (): z.ZodObject =>
  z.strictObject({
    theme: z.enum(['system', 'dark', 'light']).optional(),
    language: z.enum(['system', 'en', 'zh-CN']).optional(),
    notifications: z.boolean().optional(),
    keepAwake: z.boolean().optional(),
    sharesLoad: z.boolean().optional(),
    dismissedHints: lines.optional(),
    allowedHosts: lines.optional(),
    limits: limits.optional(),
    retention: z
      .strictObject({
        runs: z.int().min(1).max(MOST.runs).nullable().optional(),
        days: z.int().min(1).max(MOST.days).nullable().optional(),
        megabytes: z.int().min(1).max(MOST.megabytes).nullable().optional(),
      })
      .optional(),
    cluster: z
      .strictObject({
        ...redis,
        mode: z.enum(['local', 'redis']).optional(),
        nodeName: nodeName.optional(),
        priority: priority.optional(),
        password: password.nullable().optional(),
        secret: clusterSecret.nullable().optional(),
      })
      .optional(),
  })

/**
 * Checks only the syntax; the connection test finds out whether Redis can be reached. Credentials are refused, because
 * the address is stored unencrypted.
 */
function readAddress(value: unknown, refuse: Refuse): string | undefined {
  const text = typeof value === 'string' ? value.trim() : ''
  if (value === '') return ''
  if (/^rediss?(\+(sentinel|cluster))?:\/\/[^@]*@/.test(text))
    return refuse(msg('redisAddress.loginSeparate'), msg('redisAddress.loginFields'))
  if (holdsPassword(text))
    return refuse(msg('redisAddress.sentinelPasswordSeparate'), msg('redisAddress.sentinelPasswordVariable'))
  if (/^rediss?(\+(sentinel|cluster))?:\/\/[^\s/]{1,500}(\/\S{0,200})?$/.test(text)) return text
  return refuse(msg('redisAddress.invalid'), msg('redisAddress.shortExample'))
}

function readMatching(form: RegExp, invalid: (value: Text) => Text, hint: Text, max = 1024) {
  return (value: unknown, refuse: Refuse): string | undefined => {
    if (typeof value === 'string' && value.length <= max && form.test(value)) return value
    return refuse(
      invalid(typeof value === 'string' && value.length <= 64 ? JSON.stringify(value) : msg('value.this')),
      hint,
    )
  }
}
