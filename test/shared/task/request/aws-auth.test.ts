import { expect, test } from 'vitest'
import { awsScopeOf } from '../../../../src/shared/task/request/aws-auth.ts'

test.each([
  ['a1b2.execute-api.eu-west-1.amazonaws.com', 'execute-api eu-west-1'],
  ['iam.amazonaws.com', 'iam us-east-1'],
  ['my.bucket.s3.amazonaws.com', 's3 us-east-1'],
  ['bucket.s3-eu-west-1.amazonaws.com', 's3 eu-west-1'],
  ['s3.dualstack.us-gov-west-1.amazonaws.com', 's3 us-gov-west-1'],
  ['search-books.us-east-2.es.amazonaws.com', 'es us-east-2'],
  ['email.cn-north-1.amazonaws.com.cn', 'ses cn-north-1'],
  ['abc.lambda-url.eu-north-1.on.aws', 'lambda eu-north-1'],
  ['s3.eu-west-1.amazonaws.com.example', null],
])('%s names %s', (host, expected) => {
  const scope = awsScopeOf(host)
  expect(scope && `${scope.service} ${scope.region}`).toBe(expected)
})
