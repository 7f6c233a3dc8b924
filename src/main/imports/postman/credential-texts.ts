import { record } from '../common/foreign.ts'
import type { Credential } from './declared.ts'
import type { Leaf } from './leaves.ts'
import { writtenHeaders } from './request.ts'
import { writtenPassword } from './url.ts'

const PASSWORD_FIELDS = new Set(['password', 'clientSecret', 'accessKey', 'secretKey', 'sessionToken'])
const TOKEN_FIELDS = new Set(['token', 'value'])

/** The passwords, tokens and keys with which a request logs in. */
export function credentialTexts({ item: { request }, auth }: Leaf): Credential[] {
  const { header, url = request } = record(request)
  const ofAuth = Object.entries(auth ?? {})
    .filter(([field]) => PASSWORD_FIELDS.has(field) || TOKEN_FIELDS.has(field))
    .map(([field, value]) => ({ written: String(value), isPassword: PASSWORD_FIELDS.has(field) }))
  const ofHeaders = writtenHeaders(header)
    .filter(([name]) => /^(?:proxy-)?authorization$/i.test(name))
    .map(([, written]) => ({ written, isPassword: /^\s*(?:basic|digest|ntlm)\b/i.test(written) }))
  return [...ofAuth, ...ofHeaders, { written: writtenPassword(url), isPassword: true }]
}
