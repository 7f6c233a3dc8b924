import { createHash } from 'node:crypto'

/**
 * One operation of the cluster state or the task store. Redis executes it atomically. The source is a string in a
 * module, so that tests, Node.js and the bundle can all load it.
 */
export interface Script {
  name: string
  source: string
  /** SHA-1 under which Redis caches the script. */
  sha: string
  /**
   * The same script with a flag that lets Redis 7.0 and newer run it even when memory is full. Null for scripts that
   * should fail when memory is full.
   */
  pressing: { source: string; sha: string } | null
}

/**
 * `control`: small operations that keep the cluster working, allowed even when Redis is full. `bulk`: writes data, and
 * fails when Redis is full.
 */
type ScriptKind = 'control' | 'bulk'

/**
 * Builds a script. Adds only the helpers that the source uses, because each helper slows down every call. KEYS[1] is
 * the common prefix of all keys, `{stampede:<namespace>}:`. The braces put all keys into one slot of a Redis Cluster.
 */
export function script(name: string, source: string, kind: ScriptKind = 'control'): Script {
  // Dragonfly needs the first line for keys that are built from the prefix. For Redis it is a comment.
  const whole = `--!df flags=allow-undeclared-keys\n-- stampede ${name}\nlocal P = KEYS[1]\n${helpersOf(source)}${source}`
  return { name, ...withSha(whole), pressing: kind === 'control' ? withSha(`#!lua flags=allow-oom\n${whole}`) : null }
}

/** The sources of all scripts, by SHA-1. */
const SOURCES = new Map<string, string>()

function withSha(source: string): { source: string; sha: string } {
  const sha = createHash('sha1').update(source).digest('hex')
  SOURCES.set(sha, source)
  return { source, sha }
}

/**
 * The commands that a script executes in this line, or last before it. Errors of Redis often name only the line.
 * @param sent the source or its SHA-1.
 */
export function commandsInLine(sent: string, line: number): string[] {
  const lines = (SOURCES.get(sent) ?? sent).split('\n').slice(0, line)
  const calls = lines.map((text) => text.match(/(?<=(?:redis\.p?call|transient)\(')[A-Z]+/g) ?? [])
  return [...new Set(calls.findLast((commands) => commands.length > 0))]
}

/** Searches from last to first, because helpers may use those above them. */
function helpersOf(source: string): string {
  return Object.entries(HELPERS).reduceRight(
    (used, [name, helper]) => (new RegExp(`\\b${name}\\(`).test(used + source) ? helper + used : used),
    '',
  )
}

/** The characters of an envelope, counted from 1, that identify it in a mark. They are a part of its signature. */
export const MARK_FROM = 20
export const MARK_TO = 35
/** An envelope up to this size is sent over the connection of the heartbeats. It takes 80 ms at 100 kB/s. */
const SMALL_BYTES = 8000

/** Functions that scripts share, by name. Each may use those above it. P is the common prefix of all keys. */
const HELPERS: Readonly<Record<string, string>> = {
  int: `
-- A whole number as text. Lua's own conversion keeps only 14 digits.
local function int(n) return string.format('%.0f', n) end
`,

  whole: `
-- A whole number without loss of precision; 0 for anything else.
local function whole(text)
  local n = tonumber(text or '') or 0
  return n >= 0 and n < 2 ^ 53 and n == math.floor(n) and n or 0
end
`,

  clock: `
-- The clock of Redis, ms since the epoch. Where scripts may not ask for it, the id of a new stream entry shows it.
local function clock()
  local t = redis.pcall('TIME')
  if not t.err then return t[1] * 1000 + t[2] / 1000 end
  local id = redis.call('XADD', P .. 'clock', '*', 'a', '')
  redis.call('DEL', P .. 'clock')
  return tonumber(string.match(id, '^%d+'))
end
`,

  notify: `
-- Notifies subscribers of a change. If the user may not publish, nodes still poll.
local function notify(topic) redis.pcall('PUBLISH', P .. 'ch:' .. topic, '') end
`,

  transient: `
-- Executes a command that reaches neither the append-only file nor the replicas. A snapshot still has what is in memory
-- at its moment, so expiry and deletion must be ordinary commands. Servers without set_repl execute it as usual.
local function transient(...)
  pcall(redis.set_repl, redis.REPL_NONE)
  local reply = redis.pcall(...)
  pcall(redis.set_repl, redis.REPL_ALL)
  if type(reply) == 'table' and reply.err then error(reply.err, 2) end
  return reply
end
`,

  notifyOfMaster: `
-- The master has changed: notifies sentinels and candidates.
local function notifyOfMaster()
  notify('nodes')
  notify('master')
end
`,

  begin: `
-- Gives a new data set a random name. If the name changes, data was lost.
local function begin(fresh)
  if redis.call('HSETNX', P .. 'meta', 'inc', fresh) == 1 then redis.call('HSET', P .. 'meta', 'schema', '1', 'born', int(math.floor(clock()))) end
end
`,

  holder: `
-- The master as {node, epoch, token, renews}; nil if there is none. A lock without these fields is ignored.
local function holder()
  local m = redis.call('HMGET', P .. 'master', 'node', 'epoch', 'token', 'renews')
  if m[1] and m[2] and m[3] then return { m[1], m[2], m[3], m[4] or '0' } end
  return nil
end
`,

  fenced: `
-- Guards every write of a master: nil if the caller is master, otherwise the reply that refuses the write.
local function fenced(epoch, token)
  local m = holder()
  if m and m[2] == epoch and m[3] == token then return nil end
  return { 'fenced', m and m[2] or '', m and m[1] or '' }
end
`,

  takeIntents: `
-- Returns the envelopes of all waiting users' commands, and removes them.
local function takeIntents()
  local found = {}
  for i, entry in ipairs(redis.call('XRANGE', P .. 'req', '-', '+')) do found[i] = entry[2][2] or '' end
  if #found > 0 then redis.call('DEL', P .. 'req') end
  return found
end
`,

  markOf: `
-- Identifies an envelope, so that a reader who has it does not fetch it again (stored-values.ts); '' for none.
local function markOf(raw) return raw and '#' .. #raw .. '.' .. string.sub(raw, ${MARK_FROM}, ${MARK_TO}) or '' end
`,

  offerOf: `
-- An envelope if it is small, otherwise its mark.
local function offerOf(raw) return raw and #raw <= ${SMALL_BYTES} and raw or markOf(raw) end
`,

  hasField: `
-- Whether the object in an envelope has a field that is written like this in JSON. Most envelopes need not be decoded.
local function hasField(raw, name, value, json)
  if not raw or not string.find(raw, '"' .. name .. '":' .. json, 1, true) then return false end
  local ok, object = pcall(cjson.decode, string.match(raw, '^%d+%.%x+%.[%w_-]+%.(.*)$') or '')
  return not ok or type(object) ~= 'table' or object[name] == value
end
`,

  nodeInfo: `
-- A node's last NodeInfo, from its envelope; nil if it cannot be read.
local function nodeInfo(raw)
  local json = raw and string.match(raw, '^%d+%.%x+%.[%w_-]+%.(.*)$')
  local ok, info = pcall(cjson.decode, json or '')
  return ok and type(info) == 'table' and info or nil
end
`,

  removeNode: `
-- Deletes all records of a node.
local function removeNode(id)
  redis.call('HDEL', P .. 'nodes', id)
  redis.call('HDEL', P .. 'listen', id)
  redis.call('HDEL', P .. 'heard', id)
end
`,

  addPoint: `
-- Adds a point of a run, with its time as id. An id that exists or is too low was written by an earlier attempt.
local function addPoint(key, kept, atMs, point)
  local added = redis.pcall('XADD', key, 'MAXLEN', '~', kept, atMs .. '-1', 'data', point)
  if type(added) == 'table' and added.err and not string.find(added.err, 'equal or smaller', 1, true) then error(added.err) end
end
`,

  journal: `
-- What a reader lacks of a journal (journal.ts) as {head, checkpoint | '', {change, …}}, and the journal's id; nil if
-- there is none. knownId and knownLast say what the reader has.
local function journal(key, name, knownId, knownLast)
  local head = redis.pcall('HGET', key, name .. '.head')
  local id, first, complete, last = string.match(type(head) == 'string' and head or '', '^(%x+) (%d+) (%d+) (%d+)$')
  if not id then return nil end
  first, complete, last = whole(first), whole(complete), whole(last)
  local function entries(kind, from, to)
    local found = {}
    for n = from, to do
      local entry = redis.call('HGET', key, name .. '.' .. kind .. int(n))
      if not entry then break end
      found[#found + 1] = entry
    end
    return found
  end
  local known = id == knownId and whole(knownLast) or -2
  if known >= first - 1 and known <= last then return { head, '', entries('c', known + 1, last) }, id end
  return { head, table.concat(entries('p', first, complete)), entries('c', first + 1, last) }, id
end
`,

  election: `
-- The current result of an election as {deputies by line, at, epoch, term}; nil if there is none.
-- An election in the future means that the clock was set back. It is ignored, because it would block all nodes.
local function election()
  local e = redis.call('HMGET', P .. 'elect', 'deputies', 'at', 'epoch', 'term')
  if e[1] and e[2] and whole(e[2]) <= clock() then return { e[1], e[2], e[3] or '0', e[4] or '0' } end
  return nil
end
`,

  sentinelsWithin: `
-- Number of sentinels seen within this time, ms.
local function sentinelsWithin(ms)
  local count, since = 0, clock() - ms
  for _, at in ipairs(redis.call('HVALS', P .. 'sent')) do
    if whole(at) >= since then count = count + 1 end
  end
  return count
end
`,

  opinionsOn: `
-- Number of sentinels that find the master of this epoch down.
local function opinionsOn(epoch)
  local count, now = 0, clock()
  for _, opinion in ipairs(redis.call('HVALS', P .. 'sdown')) do
    local of, untilMs = string.match(opinion, '^(%d+):(%d+)$')
    if of == epoch and whole(untilMs) > now then count = count + 1 end
  end
  return count
end
`,

  elect: `
-- Lets these nodes take the lock for a while, and stores a record of the election.
local function elect(deputies, epoch, term, lives, record)
  local at = int(math.floor(clock()))
  redis.call('DEL', P .. 'elect')
  redis.call('HSET', P .. 'elect', 'deputies', deputies, 'at', at, 'epoch', epoch, 'term', term)
  redis.call('PEXPIRE', P .. 'elect', lives)
  redis.call('XADD', P .. 'elections', 'MAXLEN', '~', '100', '*', 'at', at, 'data', record)
  notifyOfMaster()
end
`,
}
