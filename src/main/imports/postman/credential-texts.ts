import { record } from '../common/foreign.ts'
import type { Leaf } from './leaves.ts'
import { writtenHeaders } from './request.ts'
import { writtenPassword } from './url.ts'

const SECRET_FIELDS = new Set(['password', 'token', 'value', 'clientSecret', 'accessKey', 'secretKey', 'sessionToken'])

/** The passwords, tokens and keys with which a request logs in, as they are written. */
export function credentialTexts({ item: { request }, auth }: Leaf): string[] {
  const { header, url = request } = record(request)
  return [
    ...Object.entries(auth ?? {}).flatMap(([field, value]) => (SECRET_FIELDS.has(field) ? String(value) : [])),
    ...writtenHeaders(header).flatMap(([name, value]) => (/^(?:proxy-)?authorization$/i.test(name) ? value : [])),
    writtenPassword(url),
  ]
}
