import { MAX_SILENT, TURN_TIMES, type GivenTurns, type TurnRequest } from '../../../../shared/cluster/limit-turns.ts'
import { script } from '../link/script.ts'
import { replyList, replyText, type RedisSpace } from '../link/space.ts'

/**
 * Gives a node the next turns of a rate limit. Redis need not keep the counter: a new one begins at the present.
 *
 * KEYS 1 prefix
 * ARGV the fields of `TurnRequest`: 1 key · 2 boot · 3 size · 4 count · 5 originMs · 6 from · 7 step · 8 maxStep
 */
const turns = script(
  'turns',
  `
local key, seen, now, count = P .. 'turns:' .. ARGV[1], P .. 'turns-seen:' .. ARGV[1], clock(), tonumber(ARGV[4])
local function exact(n) return string.format('%.17g', n) end
local known = redis.call('HMGET', key, 'origin', 'next')
local origin, silent = known[1] or ARGV[5], 0
transient('ZADD', seen, int(now), ARGV[2])
transient('HSET', key, 'size ' .. ARGV[2], ARGV[3])
if redis.call('PTTL', seen) < ${TURN_TIMES.keptMs / 2} then
  redis.call('PEXPIRE', key, ${TURN_TIMES.keptMs})
  redis.call('PEXPIRE', seen, ${TURN_TIMES.keptMs})
end
for _, boot in ipairs(redis.call('ZREVRANGEBYSCORE', seen, int(now - ${TURN_TIMES.silentMs}), int(now - ${TURN_TIMES.lostMs}))) do
  silent = silent + (tonumber(redis.call('HGET', key, 'size ' .. boot)) or 0)
end
if count == 0 or origin ~= ARGV[5] or silent > ${MAX_SILENT} then return { origin, '0', '0', ARGV[7] } end
local first = math.max(tonumber(known[2]) or 0, tonumber(ARGV[6]))
local step = math.min(tonumber(ARGV[8]), tonumber(ARGV[7]) / (1 - silent))
transient('HSET', key, 'origin', origin, 'next', exact(first + count * step))
return { origin, ARGV[4], exact(first), exact(step) }
`,
)

export async function takeTurns(space: RedisSpace, request: TurnRequest): Promise<GivenTurns> {
  const { key, boot, size, count, originMs, from, step, maxStep } = request
  const reply = await space.run(turns, [key, boot, size, count, originMs, from, step, maxStep])
  const [origin = NaN, given = 0, first = 0, distance = step] = replyList(reply).map((one) => Number(replyText(one)))
  // The counter is not signed. Whatever it holds, a node gets no more than the whole limit.
  const isValid = first >= from && distance >= step && Number.isFinite(first + distance)
  return { originMs: origin, count: isValid ? given : 0, first, step: distance }
}
