/** All that Stampede sends to Redis, also from its scripts. Administrators have copied this list from the manual. */
const COMMANDS = (
  'eval evalsha subscribe unsubscribe publish info ping pubsub|numsub select client|setname time get set del exists ' +
  'pexpire pttl hget hmget hgetall hset hsetnx hdel hexists hkeys hvals hlen xadd xrange xrevrange xtrim zadd zrem ' +
  'zrevrangebyscore'
).split(' ')

/** The ACL rules of a Redis user that can use one namespace and nothing else. */
export function accessRules(namespace: string): string[] {
  const pattern = `{stampede:${namespace}}:*`
  return ['resetkeys', `~${pattern}`, 'resetchannels', `&${pattern}`, '-@all', ...COMMANDS.map((name) => `+${name}`)]
}
