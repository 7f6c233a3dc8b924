import { script, type Script } from '../link/script.ts'

/**
 * The mailbox for the request log of a run (`log-mailbox.ts`) is one hash, `log:<run>`. Only the reader creates it and
 * renews its time to live. Its fields:
 * - `order`: the reader's envelope. `senders`: their names, with spaces. `held`: bytes of all pieces.
 * - `at:<sender>`: the last piece that is confirmed, taken and stored, and the bytes of those that are not taken.
 * - `report:<sender>` and `piece:<sender>:<number>`, until they are taken. Pieces are not appended to the file of Redis.
 */

/** Redis holds at most this much of one log, and one piece. */
export const MAX_STORED_BYTES: number = 4 * 2 ** 20

const POSITION = `
local key = P .. 'log:' .. ARGV[1]
local function position(sender)
  local a, b, c, d = string.match(redis.call('HGET', key, 'at:' .. sender) or '', '^(%d+) (%d+) (%d+) (%d+)$')
  return { confirmed = whole(a), taken = whole(b), stored = whole(c), bytes = whole(d), isNew = not a }
end
local function save(sender, at)
  redis.call('HSET', key, 'at:' .. sender, table.concat({ int(at.confirmed), int(at.taken), int(at.stored), int(at.bytes) }, ' '))
end
local function pieceOf(sender, n) return 'piece:' .. sender .. ':' .. int(n) end
`

/** ARGV: run, sender, report, number of the first piece, pieces… Returns {order, confirmed, stored, free, room}. */
const SEND = `${POSITION}
local sender = ARGV[2]
local box = redis.call('HMGET', key, 'order', 'senders', 'held')
if not box[1] then return {} end
local senders, held, at = box[2] or '', whole(box[3]), position(sender)
if at.isNew then senders = senders .. ' ' .. sender end
local _, count = string.gsub(senders, '%w+', '')

-- With a limit of memory, the log gets at most 2 % of it, and nothing of the last 10 %.
local room = ${MAX_STORED_BYTES}
local _, info = pcall(redis.pcall, 'INFO', 'memory')
if type(info) == 'string' then
  local used, most = whole(string.match(info, '\\nused_memory:(%d+)')), whole(string.match(info, '\\nmaxmemory:(%d+)'))
  if most > 0 then room = math.max(0, math.min(room, most / 50, most * 0.9 - used + held)) end
end
local function free() return math.max(0, math.ceil(math.min(room - held, room / math.max(1, count) - at.bytes))) end

redis.call('HSET', key, 'report:' .. sender, ARGV[3], 'senders', senders)
for i = 5, #ARGV do
  if whole(ARGV[4]) + i - 5 ~= at.stored + 1 or free() == 0 then break end
  at.stored, at.bytes, held = at.stored + 1, at.bytes + #ARGV[i], held + #ARGV[i]
  transient('HSET', key, pieceOf(sender, at.stored), ARGV[i])
end
save(sender, at)
redis.call('HSET', key, 'held', int(held))
return { box[1], int(at.confirmed), int(at.stored), int(free()), int(room) }
`

export const sendLogPieces: Script = script('send-log-pieces', SEND, 'bulk')
/** Without pieces. The reader must learn what is dropped, also while Redis is full. */
export const sendLogReport: Script = script('send-log-report', SEND)

/**
 * ARGV: run, order, time to live, most bytes, turn, (sender, confirmed)… Returns {{sender, report, …},
 * {sender, number, piece, …}, {sender with more pieces, …}}.
 */
export const takeLog: Script = script(
  'take-log',
  `${POSITION}
local senders, confirmed = {}, {}
for i = 6, #ARGV, 2 do
  senders[#senders + 1], confirmed[ARGV[i]] = ARGV[i], whole(ARGV[i + 1])
end
for sender in string.gmatch(redis.call('HGET', key, 'senders') or '', '%w+') do
  if not confirmed[sender] then senders[#senders + 1], confirmed[sender] = sender, 0 end
end
redis.call('HSET', key, 'order', ARGV[2], 'senders', table.concat(senders, ' '))
redis.call('PEXPIRE', key, ARGV[3])

local reports, pieces, waiting, positions, left = {}, {}, {}, {}, whole(ARGV[4])
local function remove(field)
  local value = redis.call('HGET', key, field)
  if value then redis.call('HDEL', key, field) end
  return value
end
for i, sender in ipairs(senders) do
  local at, report, last = position(sender), remove('report:' .. sender), confirmed[sender]
  if report then reports[#reports + 1], reports[#reports + 2] = sender, report end
  -- A reply was lost, a piece was refused, or Redis has other data than before: the sender continues where the reader is.
  if at.taken ~= last then
    for n = at.taken + 1, at.stored do
      if not remove(pieceOf(sender, n)) then break end
    end
    at.taken, at.stored, at.bytes = last, last, 0
  end
  at.confirmed, positions[i] = last, at
end

-- One piece of each sender in turn.
local hasMore = true
while hasMore and left > 0 do
  hasMore = false
  for turn = 1, #senders do
    local i = (turn + whole(ARGV[5])) % #senders + 1
    local sender, at = senders[i], positions[i]
    if left > 0 and at.taken < at.stored then
      local piece = remove(pieceOf(sender, at.taken + 1))
      if piece then
        at.taken, at.bytes, left, hasMore = at.taken + 1, math.max(0, at.bytes - #piece), left - #piece, true
        pieces[#pieces + 1], pieces[#pieces + 2], pieces[#pieces + 3] = sender, int(at.taken), piece
      else
        at.stored, at.bytes = at.taken, 0
      end
    end
  end
end

local held = 0
for i, at in ipairs(positions) do
  save(senders[i], at)
  held = held + at.bytes
  if at.taken < at.stored then waiting[#waiting + 1] = senders[i] end
end
redis.call('HSET', key, 'held', int(held))
return { reports, pieces, waiting }
`,
)

/** ARGV: run, order, time to live. Leaves only the order, which tells the senders to stop. */
export const endLog: Script = script(
  'end-log',
  `
local key = P .. 'log:' .. ARGV[1]
redis.call('DEL', key)
redis.call('HSET', key, 'order', ARGV[2])
redis.call('PEXPIRE', key, ARGV[3])
return {}
`,
)
