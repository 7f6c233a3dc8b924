import { CookieJar } from '../../../../shared/cookies.ts'
import { blocking } from '../../waiting/current-wait.ts'
import { createModule } from '../user/create-module.ts'
import type { User } from '../user/virtual-user.ts'
import { NamedUrl } from './address.ts'
import { sendBatch } from './batch.ts'
import { ScriptCookieJar } from './cookies.ts'
import { FileData } from './request-body.ts'
import type { Response } from './response.ts'
import { send, type Params } from './send.ts'
import { ExpectedStatuses, statusTestOf } from './statuses.ts'

/** Values that scripts compare with `response.tls_version` and `response.ocsp`. */
const CONSTANTS = {
  TLS_1_0: 'tls1.0',
  TLS_1_1: 'tls1.1',
  TLS_1_2: 'tls1.2',
  TLS_1_3: 'tls1.3',
  OCSP_STATUS_GOOD: 'good',
  OCSP_STATUS_REVOKED: 'revoked',
  OCSP_STATUS_SERVER_FAILED: 'server_failed',
  OCSP_STATUS_UNKNOWN: 'unknown',
  OCSP_REASON_UNSPECIFIED: 'unspecified',
  OCSP_REASON_KEY_COMPROMISE: 'key_compromise',
  OCSP_REASON_CA_COMPROMISE: 'ca_compromise',
  OCSP_REASON_AFFILIATION_CHANGED: 'affiliation_changed',
  OCSP_REASON_SUPERSEDED: 'superseded',
  OCSP_REASON_CESSATION_OF_OPERATION: 'cessation_of_operation',
  OCSP_REASON_CERTIFICATE_HOLD: 'certificate_hold',
  OCSP_REASON_REMOVE_FROM_CRL: 'remove_from_crl',
  OCSP_REASON_PRIVILEGE_WITHDRAWN: 'privilege_withdrawn',
  OCSP_REASON_AA_COMPROMISE: 'aa_compromise',
}

type SendWithoutBody = (user: User, url: unknown, params?: Params, extra?: unknown) => Promise<Response>
type SendWithBody = (user: User, url: unknown, body?: unknown, params?: Params) => Promise<Response>

function withoutBody(method: string): SendWithoutBody {
  const warning = `http.${method.toLowerCase()}() ignores its third argument. It has no body, so the parameters are the second.`
  return (user, url, params, extra) => {
    if (extra !== undefined) user.host.log('warn', warning)
    return blocking(user, send(user, true, method, url, null, params))
  }
}

function withBody(method: string): SendWithBody {
  return (user, url, body, params) => blocking(user, send(user, true, method, url, body, params))
}

/** `k6/http`. */
export const createHttp = createModule<User>(
  {
    get: withoutBody('GET'),
    head: withoutBody('HEAD'),
    post: withBody('POST'),
    put: withBody('PUT'),
    patch: withBody('PATCH'),
    query: withBody('QUERY'),
    del: withBody('DELETE'),
    options: withBody('OPTIONS'),
    request: (user, method: string, url: unknown, body?: unknown, params?: Params) =>
      blocking(user, send(user, true, method, url, body, params)),
    batch: (user, requests: unknown) =>
      blocking(
        user,
        user.block(() => sendBatch(user, requests)),
      ),
    /** Sends the request without blocking the script. */
    asyncRequest: (user, method: string, url: unknown, body?: unknown, params?: Params) =>
      user.waitFor(send(user, false, method, url, body, params)),
    url: (_, texts: readonly string[], ...values: unknown[]) => new NamedUrl(texts, values),
    file: (_, data: unknown, name?: string, contentType?: string) => new FileData(data, name, contentType),
    cookieJar: (user) => {
      if (!user.isStarted) throw new Error('http.cookieJar() can only be used within functions.')
      return new ScriptCookieJar((user.jar ??= new CookieJar()))
    },
    // Not an arrow function, because scripts call it with `new`.
    CookieJar: function () {
      return new ScriptCookieJar(new CookieJar())
    },
    expectedStatuses: (_, ...statuses: unknown[]) => new ExpectedStatuses(statuses),
    setResponseCallback: (user, callback: unknown) => {
      user.isExpected = statusTestOf(callback)
    },
  },
  CONSTANTS,
)
