import type { AwsSpec } from '../task.ts'

/** What other tools leave unsaid about an AWS signature. */

/** Services without a region in their host sign with it. */
export const DEFAULT_AWS_REGION = 'us-east-1'

const REGION = /^[a-z]{2}(?:-[a-z]+)+-\d+$/
/** Where the name in the host is not the signed one. */
const SIGNED_AS: Readonly<Record<string, string>> = { email: 'ses', 'lambda-url': 'lambda', 'appsync-api': 'appsync' }

/** Reads the settings of Postman's `awsv4`, with its defaults. */
export function awsOfPostman(settings: Readonly<Record<string, string | undefined>>): AwsSpec {
  const { accessKey = '', secretKey = '', sessionToken, region, service } = settings
  return {
    type: 'aws',
    accessKeyId: accessKey,
    secretAccessKey: secretKey,
    ...(sessionToken && { sessionToken }),
    region: region || DEFAULT_AWS_REGION,
    service: service || 'execute-api',
  }
}

/** The service and region that a host of AWS names, as in `a1b2.execute-api.eu-west-1.amazonaws.com`. Null for others. */
export function awsScopeOf(host: string): Pick<AwsSpec, 'region' | 'service'> | null {
  const labels = /^(.+)\.(?:amazonaws\.com(?:\.cn)?|on\.aws)$/.exec(host.toLowerCase())?.[1]
  if (labels === undefined) return null
  const [last = '', before = ''] = labels
    .replace(/(?<=^|\.)s3-(?=[a-z]{2}-)/, 's3.')
    .split('.')
    .filter((label) => label !== 'dualstack')
    .toReversed()
  // OpenSearch has its region first.
  const [name, region] = REGION.test(last) ? [before, last] : [last, REGION.test(before) ? before : DEFAULT_AWS_REGION]
  return name === '' ? null : { region, service: Object.hasOwn(SIGNED_AS, name) ? SIGNED_AS[name]! : name }
}
