// Makes lookups of .invalid host names fail without asking a name server. Tests import this file; programs that they
// start load it with `--import`.
import dns from 'node:dns'
import { syncBuiltinESMExports } from 'node:module'

const isInvalid = (host) => /\.invalid$/.test(host)
const unknown = (hostname) =>
  Object.assign(new Error(`getaddrinfo ENOTFOUND ${hostname}`), { code: 'ENOTFOUND', syscall: 'getaddrinfo', hostname })

const { lookup } = dns
dns.lookup = Object.assign((host, ...rest) => {
  if (isInvalid(host)) process.nextTick(rest.at(-1), unknown(host))
  else lookup(host, ...rest)
}, lookup)

const lookupPromise = dns.promises.lookup
dns.promises.lookup = async (host, options) => {
  if (isInvalid(host)) throw unknown(host)
  return lookupPromise(host, options)
}
syncBuiltinESMExports()
