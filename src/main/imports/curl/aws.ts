import type { AwsSpec } from '../../../shared/task/task.ts'
import type { ImportHeaders } from '../common/headers.ts'
import type { ImportNotes } from '../common/notes.ts'
import type { CurlFlag } from './flags.ts'

const TOKEN = 'x-amz-security-token'

/** Reads `--aws-sigv4 provider1[:provider2[:region[:service]]]`, and takes the session token out of the headers. */
export function curlAwsAuth(
  { written, value }: CurlFlag,
  url: string,
  [accessKeyId, secretAccessKey]: [string, string],
  headers: ImportHeaders,
  notes: ImportNotes,
): AwsSpec | null {
  const [algorithm = '', prefix = algorithm, givenRegion, givenService] = value.split(':')
  // Other providers change the names of the algorithm and of the headers.
  if (`${algorithm}:${prefix}`.toLowerCase() !== 'aws:amz') {
    notes.skip(`${written} ${value}`, 'auth-kind')
    return null
  }
  // Like curl, which reads the host as SERVICE.REGION.DOMAIN.
  const labels = (URL.parse(url)?.hostname ?? '').split('.').slice(0, -1)
  const [service, region] = [givenService || labels[0], givenRegion || labels[1]]
  if (service === undefined || region === undefined) {
    notes.skip(`${written} ${value}`, 'aws-scope')
    return null
  }
  const sessionToken = headers.get(TOKEN)
  headers.drop(TOKEN)
  notes.take('auth-kind', { kind: 'aws' })
  return { type: 'aws', accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }), region, service }
}
