import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { awsAuthorization, awsSignedHeaders } from '../../../../src/main/engine/request/aws-signature.ts'
import { scrubberFor } from '../../../../src/main/engine/request/scrubber.ts'
import { placeholderFor } from '../../../../src/main/engine/transport/common/upload.ts'

const sha256 = (content) => createHash('sha256').update(content).digest('hex')
const signatureIn = (authorization) => authorization.split('Signature=')[1]

/** The keys of the examples in the manuals of AWS. */
const S3 = {
  accessKeyId: 'AKIAIOSFODNN7EXAMPLE',
  secretAccessKey: 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY',
  sessionToken: '',
  region: 'us-east-1',
  service: 's3',
}
const IAM = { ...S3, secretAccessKey: 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY', service: 'iam' }

function signed(path, { headers = [], body = null, host = 'examplebucket.s3.amazonaws.com', keys = S3 } = {}) {
  const request = { method: 'GET', path, headers: [['Host', host], ...headers], body }
  return Object.fromEntries(awsSignedHeaders(request, keys, Date.UTC(2013, 4, 24)))
}

describe('the examples of AWS', () => {
  it.each([
    ['/?lifecycle', 'fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543'],
    ['/?prefix=J&max-keys=2', '34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7'],
  ])('GET %s of S3', (path, signature) => {
    expect(signed(path).Authorization).toBe(
      `AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, SignedHeaders=host;x-amz-content-sha256;x-amz-date, Signature=${signature}`,
    )
  })

  it('ListUsers of IAM', () => {
    const headers = [
      ['Host', 'iam.amazonaws.com'],
      ['Content-Type', 'application/x-www-form-urlencoded;   charset=utf-8 '],
      ['X-Amz-Date', '20150830T123600Z'],
    ]
    const request = { method: 'GET', path: '/?Version=2010-05-08&Action=ListUsers', headers }
    expect(signatureIn(awsAuthorization(request, sha256(''), IAM, '20150830T123600Z'))).toBe(
      '5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7',
    )
  })
})

describe('what a signature treats as the same', () => {
  it.each([
    ['s3', "/a(1)'*%7e%c3%a4", '/a%281%29%27%2A~%C3%A4', true],
    ['s3', '/a%2Fb', '/a/b', true],
    ['s3', '/a+b', '/a%20b', true],
    ['s3', '/a//b', '/a/b', false],
    ['s3', '/%E4', '/%F6', false],
    ['s3', '/?b=2&a-b=1&a=2&a=1&c', '/?a=1&a=2&a-b=1&b=2&c=', true],
    ['s3', '/?q=a+b/c=d&&', '/?q=a%20b%2fc%3Dd', true],
    ['s3', '/?q=100%', '/?q=100%25', true],
    ['iam', '/a//b/./c/../', '/a/b/', true],
    ['iam', '/a:b', '/a%3Ab', false],
  ])('%s: %s and %s: %s', (service, a, b, isSame) => {
    const [first, second] = [a, b].map((path) => signed(path, { keys: { ...S3, service } }).Authorization)
    expect(first === second).toBe(isSame)
  })

  it('reads a plus in a path as itself on servers other than those of Amazon', () => {
    expect(signed('/a+b', { host: 'minio.test' })).toEqual(signed('/a%2Bb', { host: 'minio.test' }))
  })
})

describe('the headers of a signature', () => {
  it('replace those of an earlier one, but keep a word for the content and a token of the request', () => {
    const old = Object.entries(signed('/', { body: Buffer.from('x') })).slice(1)
    expect(signed('/', { headers: old })).toEqual(signed('/'))
    const headers = Object.entries({ 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD', 'x-amz-security-token': 't' })
    expect(signed('/', { headers })).toMatchObject({
      'X-Amz-Content-Sha256': 'UNSIGNED-PAYLOAD',
      'X-Amz-Security-Token': 't',
      Authorization: expect.stringContaining('x-amz-date;x-amz-security-token, '),
    })
  })

  it('are left out for a presigned URL', () => {
    expect(Object.keys(signed('/a?X-Amz-Signature=1', { keys: { ...S3, sessionToken: 't' } }))).toEqual(['Host'])
  })

  it('have the hash of a large file, alone or among other parts', () => {
    const folder = mkdtempSync(join(tmpdir(), 'aws-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const [path, content] = [join(folder, 'a.bin'), 'abc'.repeat(100_000)]
    writeFileSync(path, content)
    const file = placeholderFor({ path, bytes: content.length, hash: sha256(content) })
    const hashOf = (body) => signed('/', { body })['X-Amz-Content-Sha256']
    expect(hashOf(file)).toBe(sha256(content))
    expect(hashOf(Buffer.from(`<${file}>`))).toBe(sha256(`<${content}>`))
  })
})

it('masks the signed headers that S3 sends back in hex', () => {
  expect(scrubberFor(() => [])('<CanonicalRequestBytes>47 45 54</CanonicalRequestBytes>')).not.toContain('47')
})
