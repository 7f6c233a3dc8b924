import type { CookieJar } from '../../../../shared/cookies.ts'
import { methods } from '../../../java/runtime/dispatch.ts'
import { Unsupported } from '../../../java/runtime/errors.ts'
import { jmeterClass } from './java-object.ts'
import type { Thread } from './thread.ts'

const { Cookie: cookieOf } = methods({
  'Cookie(String, String?, String, String, boolean, long)'(name, value, domain, path, isSecure, expires) {
    if (domain === '' || `${name}${value}`.includes(';'))
      throw new Unsupported('a cookie with a semicolon or without a domain')
    // JMeter removes a cookie without a value, and does not let one with the time 0 or less expire.
    const seconds = !value ? 0n : expires > 0n ? expires - BigInt(Date.now()) / 1000n : null
    const attributes = [
      `Domain=${domain}`,
      `Path=${path || '/'}`,
      isSecure && 'Secure',
      seconds !== null && `Max-Age=${seconds}`,
    ]
    return [[`${name}=${value}`, ...attributes.filter(Boolean)].join('; '), domain.replace(/^\./, '').toLowerCase()]
  },
})

export class Cookie {
  /** As in `Set-Cookie`. */
  readonly text: string
  readonly host: string

  constructor(...given: unknown[]) {
    ;[this.text, this.host] = cookieOf!(...given) as [string, string]
  }
}

const managerObject = jmeterClass<'CookieManager', CookieJar>('CookieManager', {
  add(jar, cookie: unknown) {
    if (!(cookie instanceof Cookie)) throw new Unsupported('CookieManager.add without a Cookie')
    jar.set(cookie.text, { secure: true, host: cookie.host, path: '/' })
  },
})

export function cookieManagerOf({ user }: Thread): object | null {
  const { jar } = user.variables.flight
  return jar && managerObject(jar)
}
