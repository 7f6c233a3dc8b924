import { CURSOR_FIELD } from './results.ts'
import { script } from '../link/script.ts'

/**
 * The first command on a connection. It writes on purpose: a replica refuses writes, and so is detected at once.
 *
 * KEYS 1 prefix
 * ARGV 1 name for a new data set
 * returns {name of the data set, schema}
 */
export const open = script(
  'open',
  `
begin(ARGV[1])
local meta = redis.call('HMGET', P .. 'meta', 'inc', 'schema')
return { meta[1], meta[2] or '1' }
`,
)

/**
 * Grants a node id to a boot, unless another boot was the last to use it.
 *
 * KEYS 1 prefix
 * ARGV 1 node · 2 boot · 3 heartbeat number and 4 boot of a process that has ended, or '' ''
 * returns {} if the id is granted, otherwise {number, time and boot of the last heartbeat, clock, boot that has noted a
 *      subscription | ''}
 */
export const claim = script(
  'claim',
  `
local known, now = redis.call('HGET', P .. 'heard', ARGV[1]) or '', string.format('%.3f', clock())
local beat, boot = string.match(known, '^(%d+) [%d.]+ (.+)$')
if boot and boot ~= ARGV[2] and not (beat == ARGV[3] and boot == ARGV[4]) then
  return { known, now, redis.call('HGET', P .. 'listen', ARGV[1]) or '' }
end
redis.call('HSET', P .. 'heard', ARGV[1], '0 ' .. now .. ' ' .. ARGV[2])
return {}
`,
)

/**
 * Stores a node's heartbeat and returns in the same step everything that the node has to follow. So a node can never
 * extend its lease on a share that was just given to another.
 *
 * KEYS 1 prefix
 * ARGV 1 node · 2 boot · 3 envelope of its NodeInfo · 4 name for a new data set · 5 stamp of the manifest that it has
 *      applied, `epoch:revision:boot` · 6 '1' to notify others, otherwise '' · 7 how long a sentinel counts as
 *      alive, ms · 8 '1' to note that this boot has subscribed to its own channel · 9 its heartbeat number
 * returns {clock, name of the data set, master's node | '', epoch, renews, manifest's envelope | '=' applied already |
 *      '', {task, stop, …},
 *      {run, last sample accepted of this boot, …}, {deputies, at, epoch, term} | {}, sentinels alive, last epoch,
 *      number, time and boot of the heartbeat before | '', the only release that the master has seen | ''}
 */
export const heartbeat = script(
  'heartbeat',
  `
redis.call('HSET', P .. 'nodes', ARGV[1], ARGV[3])
if ARGV[8] == '1' then redis.call('HSET', P .. 'listen', ARGV[1], ARGV[2]) end
if ARGV[6] == '1' then notify('nodes') end

-- One read is usually enough: the data set has its name, and the last sentinel has counted all living ones.
local meta, now = redis.call('HMGET', P .. 'meta', 'inc', 'alive', 'aliveAt'), clock()
if not meta[1] then
  begin(ARGV[4])
  meta[1] = ARGV[4]
end
local alive = now - whole(meta[3]) <= tonumber(ARGV[7]) and whole(meta[2]) or 0

-- The result of an election matters only without a master.
local m, e, epoch = holder(), {}, nil
if m then
  epoch = m[2]
else
  m, e, epoch = { '', '', '', '' }, election() or {}, redis.call('GET', P .. 'epoch') or '0'
end

-- The previous heartbeat shows candidates whether data was lost, and every node whether another process uses its id.
local before = redis.call('HGET', P .. 'heard', ARGV[1]) or ''
redis.call('HSET', P .. 'heard', ARGV[1], ARGV[9] .. ' ' .. now .. ' ' .. ARGV[2])

local want = redis.call('HGET', P .. 'want', ARGV[1]) or ''
local border = string.find(want, '\\n', 1, true) or 0
if string.sub(want, 1, border - 1) == ARGV[5] then want = '=' else want = string.sub(want, border + 1) end

local accepted = {}
for _, run in ipairs(redis.call('HKEYS', P .. 'runs')) do
  local last = redis.pcall('HGET', P .. 'rseq:' .. run, ARGV[1] .. '#' .. ARGV[2])
  if type(last) == 'string' then
    accepted[#accepted + 1] = run
    accepted[#accepted + 1] = last
  end
end
return { string.format('%.3f', now), meta[1], m[1], m[2], m[4], want, redis.call('HGETALL', P .. 'stop'), accepted, e, alive, epoch, before,
  redis.call('HGET', P .. 'master', 'release') or '' }
`,
)

/**
 * Removes a boot of a node. A newer boot stays.
 *
 * KEYS 1 prefix
 * ARGV 1 node · 2 boot
 */
export const leave = script(
  'leave',
  `
local info = nodeInfo(redis.call('HGET', P .. 'nodes', ARGV[1]))
if info and info.boot == ARGV[2] then
  removeNode(ARGV[1])
end
notify('nodes')
return 'done'
`,
)

/**
 * Removes nodes that have been silent for long, unless they have sent a heartbeat since.
 *
 * KEYS 1 prefix
 * ARGV pairs: node · SHA-1 of its entry
 */
export const removeSilent = script(
  'remove-silent',
  `
for i = 1, #ARGV, 2 do
  local raw = redis.call('HGET', P .. 'nodes', ARGV[i])
  if raw and redis.sha1hex(raw) == ARGV[i + 1] then
    removeNode(ARGV[i])
  end
end
return 'done'
`,
)

/**
 * Makes a node master if there is none, and returns everything that a new master needs. The new epoch is higher than
 * the stored one, than any known to the caller, and than the clock, so it rises even after all data was lost.
 *
 * If the clock was set back, the epoch gets the milliseconds of the clock as its last digits. Otherwise, a node that
 * has missed the last epoch would get the same number again after a loss of data.
 *
 * KEYS 1 prefix
 * ARGV 1 node · 2 highest epoch known to it · 3 token · 4 time to live, ms · 5 name for a new data set
 *      6 epoch and 7 renewals of a lock that the caller has not seen renewed, or '' '' · 8 time until the next
 *      elected node may try, ms · 9 as 4 of `renew`
 * returns {'held', node, epoch, token, renews, time left in ms (-1: no limit)}
 *      or {'wait'} if other nodes were elected or go first
 *      or {'acquired', epoch, revision, {node, manifest, …}, {run, revision, cursor, state, …}, epoch before,
 *         {node, number, time and boot of its last heartbeat, …}, {run that has ended, time to live of its data, …},
 *         {run of another release, revision, …}}
 */
export const acquire = script(
  'acquire',
  `
begin(ARGV[5])
local m = holder()
if m and not (m[2] == ARGV[6] and m[4] == ARGV[7]) then
  return { 'held', m[1], m[2], m[3], m[4], int(redis.call('PTTL', P .. 'master')) }
end

local e = election()
if e then
  local rank, place = nil, 0
  for deputy in string.gmatch(e[1], '[^\\n]+') do
    if deputy == ARGV[1] then rank = place end
    place = place + 1
  end
  if not rank or clock() < whole(e[2]) + rank * ARGV[8] then return { 'wait' } end
end
redis.call('DEL', P .. 'elect')

local former = whole(redis.call('GET', P .. 'epoch'))
local now = math.floor(clock())
local ahead = math.max(0, math.max(former, tonumber(ARGV[2])) + 1 - now)
local epoch = int(now + (ahead > 1000 and math.ceil(ahead / 1000) * 1000 or ahead))
redis.call('SET', P .. 'epoch', epoch)
redis.call('DEL', P .. 'master')
redis.call('HSET', P .. 'master', 'node', ARGV[1], 'epoch', epoch, 'token', ARGV[3], 'renews', '0', 'release', ARGV[9])
redis.call('PEXPIRE', P .. 'master', ARGV[4])
notifyOfMaster()

-- The states of runs that have ended are not needed, nor those of their scenarios. They could take longer than the lease.
local function hasEnded(run)
  local summary = redis.pcall('HGET', P .. 'agg:' .. (string.match(run, '^(.+)%.%d+$') or run), 'summary')
  return type(summary) == 'string' and summary ~= ''
end

local aggregates, ended, foreign = {}, {}, {}
for _, run in ipairs(redis.call('HKEYS', P .. 'runs')) do
  local kept = redis.pcall('HMGET', P .. 'agg:' .. run, '${CURSOR_FIELD}', 'state', 'rev')
  local state = journal(P .. 'agg:' .. run, 'state') or kept[2]
  if hasEnded(run) then
    ended[#ended + 1] = run
    ended[#ended + 1] = int(redis.call('PTTL', P .. 'agg:' .. run))
  elseif not kept.err and kept[1] and state then
    aggregates[#aggregates + 1] = run
    aggregates[#aggregates + 1] = int(whole(kept[3]))
    aggregates[#aggregates + 1] = kept[1]
    aggregates[#aggregates + 1] = state
  elseif not kept.err and kept[3] and state then
    foreign[#foreign + 1] = run
    foreign[#foreign + 1] = int(whole(kept[3]))
  end
end
return { 'acquired', epoch, int(whole(redis.call('GET', P .. 'rev'))), redis.call('HGETALL', P .. 'want'), aggregates, int(former), redis.call('HGETALL', P .. 'heard'), ended, foreign }
`,
)

/**
 * Renews the lease of the master. A plain EXPIRE could extend the lease of another one.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 time to live, ms · 4 the caller's release if all nodes have it, otherwise ''
 * returns {'ok'} or {'fenced', epoch | '', node | ''}
 */
export const renew = script(
  'renew',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end
redis.call('HSET', P .. 'master', 'renews', int(whole(redis.call('HGET', P .. 'master', 'renews')) + 1), 'release', ARGV[4])
redis.call('PEXPIRE', P .. 'master', ARGV[3])
return { 'ok' }
`,
)

/**
 * Gives up the mastership, if the caller still has it.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token
 * returns {'ok'} or {'fenced', epoch | '', node | ''}
 */
export const release = script(
  'release',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end
redis.call('DEL', P .. 'master')
notifyOfMaster()
return { 'ok' }
`,
)

/**
 * Returns everything that the master needs in one step. Users' commands are returned once. A "look" command only says
 * that a task has changed; the details are in the task store. Runs without any data are removed from the list.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · then pairs: run · stream id after which to read
 * returns {'ok', clock, revision, {node, envelope, …}, {intent's envelope, …}, {run, entries, …} for all runs that are
 *      active or have just ended, {run that has more entries, …}}
 *      or {'fenced', epoch | '', node | ''}
 */
export const poll = script(
  'poll',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end

-- Whether a read position is beyond the newest sample. Then data was lost, and new samples may have any id. All are read
-- again, and the master recognises known ones by their numbers.
local function isBeyond(id, newest)
  local ms, n = string.match(id, '^(%d+)-(%d+)$')
  local newestMs, newestN = string.match(newest, '^(%d+)-(%d+)$')
  if not ms or not newestMs then return false end
  if ms ~= newestMs then return tonumber(ms) > tonumber(newestMs) end
  return tonumber(n) > tonumber(newestN)
end

local from = {}
for i = 3, #ARGV, 2 do
  if not isBeyond(ARGV[i + 1], redis.call('HGET', P .. 'runs', ARGV[i]) or '') then from[ARGV[i]] = '(' .. ARGV[i + 1] end
  -- Redis may have evicted the list of runs.
  if redis.call('EXISTS', P .. 'agg:' .. ARGV[i]) == 1 then redis.call('HSETNX', P .. 'runs', ARGV[i], '1') end
end

-- A backlog is returned in pieces that the master can count well within the timeout of a command. Each run gets its part,
-- so that a new run does not wait for the backlog of others.
local runs, nodes = redis.call('HKEYS', P .. 'runs'), redis.call('HGETALL', P .. 'nodes')
local most = math.max(200, #nodes)
local mostBytes = math.max(300000, #nodes * 5000) / math.max(1, #runs)
local results, cut = {}, {}

local function piece(run)
  local entries, bytes, start = {}, 0, from[run] or '-'
  while true do
    local page = redis.pcall('XRANGE', P .. 'res:' .. run, start, '+', 'COUNT', 10)
    if page.err then return page end
    for _, entry in ipairs(page) do
      if #entries >= most or (#entries >= 5 and bytes >= mostBytes) then
        cut[#cut + 1] = run
        return entries
      end
      entries[#entries + 1] = entry
      bytes = bytes + #entry[2][#entry[2]]
    end
    if #page < 10 then return entries end
    start = '(' .. page[#page][1]
  end
end

for _, run in ipairs(runs) do
  local entries = piece(run)
  if entries.err then -- the key has another type: only this run's samples are lost
  elseif #entries > 0 or redis.call('EXISTS', P .. 'agg:' .. run, P .. 'res:' .. run) > 0 then
    results[#results + 1] = run
    results[#results + 1] = entries
  else
    redis.call('HDEL', P .. 'runs', run)
  end
end

return { 'ok', string.format('%.3f', clock()), int(whole(redis.call('GET', P .. 'rev'))), nodes, takeIntents(), results, cut }
`,
)

/**
 * Returns the users' waiting commands to the master, each once.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token
 * returns {'ok', {intent's envelope, …}} or {'fenced', epoch | '', node | ''}
 */
export const intents = script(
  'intents',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end
return { 'ok', takeIntents() }
`,
)

/**
 * Replaces all manifests under a new revision, if the caller is master, no other master has written meanwhile, and no
 * node to remove has sent a heartbeat since.
 *
 * KEYS 1 prefix
 * ARGV 1 epoch · 2 token · 3 revision expected · 4 new revision · 5 number of nodes to remove · 6 number of manifests
 *      then per node to remove: node · boot · heartbeat number; per manifest: node · stamp and envelope; and all their
 *      tasks
 * returns {'ok', 'done' | 'conflict'}, {'ok', 'alive', node} or {'fenced', epoch | '', node | ''}
 */
export const commit = script(
  'commit',
  `
local refused = fenced(ARGV[1], ARGV[2])
if refused then return refused end

local revision = whole(redis.call('GET', P .. 'rev'))
if revision ~= tonumber(ARGV[3]) or tonumber(ARGV[4]) <= revision then return { 'ok', 'conflict' } end

local manifests = 7 + 3 * ARGV[5]
for i = 7, manifests - 1, 3 do
  local info = nodeInfo(redis.call('HGET', P .. 'nodes', ARGV[i]))
  if info and (info.boot ~= ARGV[i + 1] or info.beat ~= tonumber(ARGV[i + 2])) then return { 'ok', 'alive', ARGV[i] } end
end
for i = 7, manifests - 1, 3 do
  removeNode(ARGV[i])
end

local tasks = manifests + 2 * ARGV[6]
redis.call('DEL', P .. 'want')
for i = manifests, tasks - 1, 2 do redis.call('HSET', P .. 'want', ARGV[i], ARGV[i + 1]) end
redis.call('SET', P .. 'rev', ARGV[4])

-- A stop record is removed when no node carries its task any more.
local carried = {}
for i = tasks, #ARGV do carried[ARGV[i]] = true end
for _, task in ipairs(redis.call('HKEYS', P .. 'stop')) do
  if not carried[task] then redis.call('HDEL', P .. 'stop', task) end
end
notify('work')
return { 'ok', 'done' }
`,
)

/**
 * Adds a user's command for the master. About a thousand are kept.
 *
 * KEYS 1 prefix
 * ARGV 1 envelope of the intent
 */
export const request = script(
  'request',
  `
redis.call('XADD', P .. 'req', 'MAXLEN', '~', 1000, '*', 'data', ARGV[1])
notify('intents')
return 'done'
`,
)

/**
 * Stores a user's stop command, which every heartbeat then returns. Only the newest per task is kept.
 *
 * KEYS 1 prefix
 * ARGV 1 task · 2 order number · 3 envelope of the record
 */
export const stop = script(
  'stop',
  `
local known = redis.call('HGET', P .. 'stop', ARGV[1]) or ''
if (tonumber(string.match(known, '^%d+')) or -1) < tonumber(ARGV[2]) then redis.call('HSET', P .. 'stop', ARGV[1], ARGV[2] .. '\\n' .. ARGV[3]) end
notify('work')
return 'done'
`,
)
